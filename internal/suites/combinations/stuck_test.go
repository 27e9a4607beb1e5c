package combinations

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

var sparingStuck = preemption.Evaluator{Eligible: preemption.SpareStuck(noon, 2*time.Minute)}

// deleted marks a pod as deleted by its owner. Its grace period ends so long after noon.
func deleted(left time.Duration, p *preemption.Pod) *preemption.Pod {
	p.Termination, p.TerminatesAt = preemption.TerminatingOther, noon.Add(left)
	return p
}

// jobWithAStuckPod fills three nodes with an atomic group. Its pod on a3 is stuck.
func jobWithAStuckPod(queue string) state {
	return state{
		Nodes: machines("a1", "a2", "a3"), PodGroups: list(group("old", 0)),
		Pods: inGroup("old", pod("old0", queue, "a1", 0, gpus(8)), pod("old1", queue, "a2", 0, gpus(8)),
			deleted(-time.Hour, pod("stuck", queue, "a3", 0, gpus(8)))),
	}
}

// everyKindOfCluster returns a state with kube-scheduler's rules, with the default ones and with queues, by the queue
// that a preemptor is in.
func everyKindOfCluster(of func(queue string) state) map[string][]state {
	older, shared := asKubeScheduler(of("")), of("lab")
	older.Release = preemption.Release137
	shared.Queues = list(queue("ads", gpus(24)), queue("lab", nil))
	return map[string][]state{"": {asKubeScheduler(of("")), older, of("")}, "ads": {shared, asKubeScheduler(shared), padded("lab", shared)}}
}

func TestStuckPodDoesNotShieldItsGroup(t *testing.T) {
	for home, states := range everyKindOfCluster(jobWithAStuckPod) {
		for _, s := range states {
			c := cluster(t, s)
			wantDeleted(t, askEveryWay(t, sparingStuck, c, pod("train", home, "", 100, gpus(8))), "old0", "old1")
			wantDeleted(t, askPlanners(t, sparingStuck, c, gang("job", 100, pods(2, "job", home, "", 100, gpus(8))...)), "old0", "old1")
			// The stuck pod's room stays taken.
			wantNoPlan(t, askPlanners(t, sparingStuck, c, gang("job", 100, pods(3, "job", home, "", 100, gpus(8))...)))
		}
	}
}

func TestProtectedRunningPodStillShieldsItsGroup(t *testing.T) {
	for home, states := range everyKindOfCluster(jobWithAStuckPod) {
		for _, s := range states {
			s.Pods[1].Labels = map[string]string{"keep": "yes"}
			e := preemption.Evaluator{
				Eligible: preemption.EligibleIfAll(sparingStuck.Eligible, preemption.SpareSelected(selecting(s.Pods[1]))),
			}
			wantNoPlan(t, askEveryWay(t, e, cluster(t, s), pod("train", home, "", 100, gpus(8))))
		}
	}
}

func TestComposedFunctionsSetAStuckPodApart(t *testing.T) {
	c, train := cluster(t, jobWithAStuckPod("")), pod("train", "", "", 100, gpus(8))
	filters, err := preemption.All(preemption.DefaultFilters()...).Prepare(train, c)
	if err != nil {
		t.Fatal(err)
	}
	for node, victims := range map[string]string{"a1": "[old0 old1]", "a3": "[]"} {
		nodeCase, err := c.NodeCase(train, c.Node(node), filters)
		if err != nil {
			t.Fatal(err)
		}
		nodeCase.Eligible = sparingStuck.Eligible
		s, err := preemption.SelectVictimsOnNode(nodeCase)
		if err != nil {
			t.Fatal(err)
		}
		want(t, "victims on "+node, fmt.Sprint(names((&preemption.Candidate{Victims: s.Victims}).Pods())), victims)
		want(t, "feasible on "+node, s.Status.Fits(), node == "a1")
	}
}

// The rule spares pods of a low priority that have a TerminatesAt, even running ones. The case has no Node, as for a rack.
func TestOnlyARefusedTerminatingPodIsSetApart(t *testing.T) {
	rule := func(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
		return !slices.ContainsFunc(v.Pods, func(p *preemption.Pod) bool { return p.Priority < 5 && !p.TerminatesAt.IsZero() })
	}
	n, first, train := machines("a1")[0], deleted(0, pod("first", "", "a1", 5, gpus(8))), pod("train", "", "", 100, gpus(8))
	refused, accepted, running := deleted(0, pod("refused", "", "a1", 0, nil)), deleted(0, pod("accepted", "", "a1", 5, nil)), pod("running", "", "a1", 0, nil)
	running.TerminatesAt = noon
	for second, victims := range map[*preemption.Pod]string{refused: "[first]", accepted: "[accepted first]", running: "[]"} {
		job := preemption.NewGroupVictim("job", list(first, second), list(n, n))
		prepared, err := preemption.NodeResources().Prepare(train, fixture.OneNode{Node: n, Pods: job.Pods})
		want(t, "Prepare", err, nil)
		run, err := prepared.Begin(n)
		want(t, "Begin", err, nil)
		s, err := preemption.SelectVictimsOnNode(preemption.NodeCase{Preemptor: train, DryRun: run, Victims: list(job), Eligible: rule})
		want(t, "the error", err, nil)
		want(t, "victims beside "+second.Name, fmt.Sprint(names((&preemption.Candidate{Victims: s.Victims}).Pods())), victims)
		want(t, "the caller's own victim is selected", slices.Contains(s.Victims, job), second == accepted)
	}
}

func TestRestartedJobWaitsForItsOldPods(t *testing.T) {
	old := inGroup("job", deleted(20*time.Second, pod("old0", "ads", "a1", 100, gpus(8))),
		deleted(20*time.Second, pod("old1", "ads", "a2", 100, gpus(8))))
	s := state{
		Nodes: machines("a1", "a2", "a3", "a4"), PodGroups: list(group("job", 0)),
		Queues: list(queue("ads", gpus(16)), queue("lab", nil)),
		Pods:   append(old, pod("guest0", "lab", "a3", 0, gpus(8)), pod("guest1", "lab", "a4", 0, gpus(8))),
	}
	for _, s := range list(s, padded("lab", s)) {
		c, job := cluster(t, s), gang("job", 100, pods(2, "new", "ads", "", 100, gpus(8))...)
		for range 3 { // it keeps its nodes from one cycle to the next
			wantDeleted(t, askPlanners(t, sparingStuck, c, job))
			r := askGang(t, sparingStuck, c, job, nil)
			want(t, "nodes", sortedNodes(r.Assignments), "a1 a2")
			commitGang(t, c, r)
		}
	}
}

func TestWaitingForOnePodOfAGroupDoesNotEndTheRest(t *testing.T) {
	s := jobWithAStuckPod("lab")
	s.Queues = list(queue("ads", gpus(8)), queue("lab", nil))
	c := cluster(t, s)
	running := s.Pods[2].Clone()
	running.Termination = preemption.NotTerminating
	for _, step := range []struct {
		version *preemption.Pod
		victims []string
	}{{running, list("old0", "old1", "stuck")}, {deleted(time.Minute, running.Clone()), nil}} {
		if err := c.UpdatePod(step.version); err != nil {
			t.Fatal(err)
		}
		wantDeleted(t, askEveryWay(t, sparingStuck, c, pod("train", "ads", "", 100, gpus(8))), step.victims...)
	}

	// Without tenants the group is one victim again, as in kube-scheduler.
	plain := jobWithAStuckPod("")
	deleted(time.Minute, plain.Pods[2])
	plain.Queues = list(queue("unused", nil))
	c = cluster(t, plain)
	if err := c.RemoveQueue("unused"); err != nil {
		t.Fatal(err)
	}
	wantDeleted(t, askEveryWay(t, sparingStuck, c, pod("train", "", "", 100, gpus(8))), "old0", "old1")
}

// The other protections refuse the moved pod from the start, which must neither end the wait nor hide that it is stuck.
func TestOnlyAStuckPodEndsTheWaitForAMove(t *testing.T) {
	labels := map[string]string{"keep": "yes"}
	protections := list(preemption.PriorityGap(50), preemption.SpareSelected(&preemption.Selector{MatchLabels: labels}),
		preemption.MinRunTime(noon, time.Hour))
	for _, queues := range list(nil, list(queue("unused", nil))) {
		for count := range len(protections) + 1 {
			e := preemption.Evaluator{Eligible: preemption.EligibleIfAll(append(slices.Clone(protections[:count]), sparingStuck.Eligible)...)}
			for left, outcome := range map[time.Duration]preemption.Outcome{time.Minute: preemption.OutcomeWaiting, -time.Hour: preemption.OutcomeFits} {
				moved := evicted(deleted(left, pod("moved", "", "a1", 0, gpus(4))))
				moved.AwaitedOn, moved.Labels, moved.Start = list("a1"), labels, noon
				job := nominee("job", "", "a1", 0, gpus(8))
				c := cluster(t, state{Nodes: machines("a1", "a2"), Queues: queues, Pods: list(moved, job)})
				for _, a := range askEveryWay(t, e, c, job) {
					want(t, fmt.Sprint(a.by, " with ", count, " protections and ", left, " left"), a.outcome, outcome)
				}
			}
		}
	}
}

// A small pod arrives while a1 is being cleared. It fits there first, but also on a2.
func TestSmallPodLeavesTheClearedNodeAlone(t *testing.T) {
	moved := evicted(pod("moved", "", "a1", 5, gpus(4)))
	moved.AwaitedOn = list("a1")
	c := cluster(t, state{Nodes: machines("a1", "a2"), Pods: list(moved, nominee("job", "", "a1", 0, gpus(8)))})
	want(t, "its node", placeEveryWay(t, byDefault, c, pod("small", "", "", 5, gpus(1))), "a2")
}

func TestRefusalBetweenTenantsNamesTheStuckPod(t *testing.T) {
	s := jobWithAStuckPod("lab")
	s.Nodes, s.Pods, s.Queues = s.Nodes[2:], s.Pods[2:], list(queue("ads", gpus(8)), queue("lab", nil))
	x, err := sparingStuck.Examine(t.Context(), cluster(t, s), pod("urgent", "ads", "", 100, gpus(8)))
	if err != nil {
		t.Fatal(err)
	}
	if text := x.Explain(); !strings.Contains(text, "A pod of queue lab is stuck") || strings.Contains(text, "Priority rule") {
		t.Errorf("the explanation should blame the stuck pod and no priority:\n%s", text)
	}
}

func TestRefusalCallsAPodStuckOnlyIfItIs(t *testing.T) {
	e := preemption.Evaluator{Eligible: preemption.EligibleIfAll(sparingStuck.Eligible, preemption.PriorityGap(50))}
	for left, stuck := range map[time.Duration]bool{20 * time.Second: false, -time.Hour: true} {
		c := cluster(t, state{
			Nodes: machines("a"), Queues: list(queue("ads", gpus(8)), queue("lab", nil)),
			Pods: list(deleted(left, pod("old", "lab", "a", 90, gpus(8)))),
		})
		x, err := e.Examine(t.Context(), c, pod("train", "ads", "", 100, gpus(8)))
		if err != nil {
			t.Fatal(err)
		}
		if text := x.Message(); x.Outcome != preemption.OutcomeUnhelpful || strings.Contains(text, "stuck") != stuck {
			t.Errorf("with %v of grace left, the outcome is %s: %s", left, x.Outcome, text)
		}
	}
}

// Waiting for the deleted pod would cost less, so the plan that evicts the running one is not the best.
func TestAPlanThatAvoidsADeletedPodIsNotExact(t *testing.T) {
	leaving := whole("leaving", "a", 0)
	leaving.Termination = preemption.TerminatingOther
	c := cluster(t, state{Nodes: machines("a", "b"), Pods: list(leaving, whole("batch", "b", 0))})
	for _, x := range []struct {
		planner preemption.Planner
		deleted string
		exact   bool
	}{{nil, "batch", false}, {preemption.BestPlacement{}, "", true}} {
		r := askGang(t, byDefault, c, gang("job", 50, whole("worker", "", 50)), x.planner)
		want(t, "victims", listed(r.Delete), x.deleted)
		want(t, "Exact", r.Exact, x.exact)
	}
}
