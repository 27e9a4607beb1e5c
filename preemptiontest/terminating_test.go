package preemptiontest_test

import (
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/preemptiontest"
)

// The cluster does not know the time, but two pods started an hour after the terminating ones were due. The result waits for a.
func TestCheckResultKnowsWhenAClockMayBeWrong(t *testing.T) {
	const evicted, deleted, stuck = preemption.TerminatingByPreemption, preemption.TerminatingOther, "may go, in this order, []"
	due := time.Unix(10_000, 0)
	for name, x := range map[string]struct {
		a, b, c preemption.Termination
		aIsDue  time.Time
		want    string
	}{
		"a victim on one node":                 {a: evicted, aIsDue: due, want: stuck},
		"victims on two nodes":                 {a: evicted, b: evicted, aIsDue: due},
		"deleted pods on two nodes":            {a: deleted, b: deleted, aIsDue: due, want: stuck},
		"a victim that later ones prove stuck": {a: evicted, b: evicted, c: evicted, aIsDue: due.Add(-time.Hour), want: stuck},
	} {
		t.Run(name, func(t *testing.T) {
			state := fullNodes(t, "a 0 2", "b 0 2", "c 0 2", "d 100 2", "e 100 2")
			for i, termination := range []preemption.Termination{x.a, x.b, x.c} {
				if termination != preemption.NotTerminating {
					state.Pods[i].Termination, state.Pods[i].TerminatesAt = termination, due
				}
			}
			state.Pods[0].TerminatesAt, state.Pods[3].Start, state.Pods[4].Start = x.aIsDue, due.Add(time.Hour), due.Add(time.Hour)
			n := state.Nodes[0]
			r := &preemption.Result{Outcome: preemption.OutcomePreempt, Node: n, Victims: []*preemption.Victim{preemption.NewPodVictim(state.Pods[0], n)}}
			wantVerdict(t, preemptiontest.CheckResult(fixture.NewCluster(t, state), nil, urgent(), r, preemptiontest.Settings{}), x.want)
		})
	}
}

// A pod of priority 50 waits for a, whose room a nominee needs too.
func TestChecksLetAWaitDisplaceOnlyALowerNominee(t *testing.T) {
	const clears = "it only waits, but clears the nominations of [/nominee]"
	for name, x := range map[string]struct {
		priority                 int32
		cleared, asKubeScheduler bool
		want                     string
	}{
		"a lower nominee":                   {49, true, false, ""},
		"a lower nominee that is not named": {49, false, false, "is not enough"},
		"an equal nominee":                  {50, true, false, clears},
		"a lower nominee as kube-scheduler": {49, true, true, clears},
	} {
		t.Run(name, func(t *testing.T) {
			state, p, nominee := fullNodes(t, "a 0 2"), urgent(), urgent()
			nominee.Name, nominee.Priority, nominee.NominatedNode = "nominee", x.priority, "n0"
			n, a := state.Nodes[0], state.Pods[0]
			a.Termination, state.Pods, state.AsKubeScheduler = preemption.TerminatingOther, append(state.Pods, nominee), x.asKubeScheduler
			r := &preemption.Result{
				Outcome: preemption.OutcomePreempt, Node: n, Victims: []*preemption.Victim{preemption.NewPodVictim(a, n)}, Waiting: []*preemption.Pod{a},
			}
			if x.cleared {
				r.ClearNominations = []*preemption.Pod{nominee}
			}
			c := fixture.NewCluster(t, state)
			s := preemptiontest.Settings{Evaluator: preemption.Evaluator{WaitFor: preemption.EndingWithin(time.Unix(1, 0), time.Minute)}}
			wantVerdict(t, preemptiontest.CheckResult(c, nil, p, r, s), x.want)
			wantVerdict(t, preemptiontest.CheckGang(c, &preemption.GangResult{
				Gang: &preemption.Gang{Priority: p.Priority, Members: []*preemption.Pod{p}}, Assignments: []preemption.Assignment{{Pod: p, Node: n}},
				Outcome: r.Outcome, Victims: r.Victims, Waiting: r.Waiting, ClearNominations: r.ClearNominations,
			}, s), x.want)
		})
	}
}

// With tenants, the plan that waits for two pods is the best only while a burst is shared.
func TestCheckResultPrefersFewerPodsToWaitFor(t *testing.T) {
	for termination, want := range map[preemption.Termination]string{
		preemption.TerminatingOther: "by evicting [/c] is better", preemption.TerminatingByPreemption: "",
	} {
		state := fullNodes(t, "a 0 1, b 0 1", "c 0 2")
		state.Queues = []*preemption.Queue{{Name: "team"}}
		for _, p := range state.Pods {
			p.Termination, p.Owner = termination, preemption.Owner{Kind: "ReplicaSet", Name: "web"}
		}
		c, n := fixture.NewCluster(t, state), state.Nodes[0]
		r := &preemption.Result{Outcome: preemption.OutcomePreempt, Node: n, Victims: c.Release().Victims(n, c, c.Groups()), Exact: true}
		wantVerdict(t, preemptiontest.CheckResult(c, nil, urgent(), r, preemptiontest.Settings{Most: 3}), want)
	}
}

// Three pods hang, and the pod "runs" could make room. The preemptor may evict it unless all three were its own victims.
func TestChecksKnowWhenAPreemptorEvictsNobodyMore(t *testing.T) {
	now := time.Unix(10_000, 0)
	for _, queues := range [][]*preemption.Queue{nil, {{Name: "team"}}} {
		for _, ownDecisions := range []int{2, 3} {
			state := fullNodes(t, "a 0 2", "b 1 2", "c 2 2", "runs 3 2")
			state.Now, state.Queues = now, queues
			preemptor := urgent()
			for _, p := range append(state.Pods, preemptor) {
				if queues != nil {
					p.Queue = "team"
				}
			}
			c, e, settings := fixture.NewCluster(t, state), preemption.Evaluator{}, preemptiontest.Settings{Most: 4}
			for i, name := range []string{"a", "b", "c"} {
				if i < ownDecisions {
					r, err := e.Preempt(t.Context(), c, preemptor)
					if err != nil || c.Commit(r) != nil {
						t.Fatal("the decision against", name, "has failed:", err)
					}
				}
				hanging := c.Pod("", name).Clone()
				hanging.Termination, hanging.TerminatesAt = preemption.TerminatingByPreemption, now.Add(-time.Hour)
				if err := c.UpdatePod(hanging); err != nil {
					t.Fatal(err)
				}
			}

			runs, n := c.Pod("", "runs"), c.Node("n3")
			eviction := &preemption.Result{
				Outcome: preemption.OutcomePreempt, Node: n, Victims: []*preemption.Victim{preemption.NewPodVictim(runs, n)}, Delete: []*preemption.Pod{runs},
			}
			refusal := &preemption.Result{Outcome: preemption.OutcomeUnhelpful, Exact: true}
			right, wrong := eviction, refusal
			if ownDecisions == 3 {
				right, wrong = refusal, eviction
			}
			if err := preemptiontest.CheckResult(c, nil, preemptor, right, settings); err != nil {
				t.Errorf("%d queues, %d decisions: the check refuses the right answer: %v", len(queues), ownDecisions, err)
			}
			if preemptiontest.CheckResult(c, nil, preemptor, wrong, settings) == nil {
				t.Errorf("%d queues, %d decisions: the check accepts the outcome %v", len(queues), ownDecisions, wrong.Outcome)
			}
		}
	}
}
