package preemptiontest_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/preemptiontest"
)

// fullNodes returns a cluster of 1.36 with a node for each list of pods. A pod is written as its name, priority and CPUs.
func fullNodes(t *testing.T, nodes ...string) (s preemption.ClusterState) {
	s.Release = preemption.Release136
	for i, list := range nodes {
		n := &preemption.Node{Name: fmt.Sprint("n", i), Allocatable: preemption.Resources{preemption.PodCount: 10}}
		for text := range strings.SplitSeq(list, ",") {
			p, cpus := &preemption.Pod{NodeName: n.Name}, int64(0)
			if _, err := fmt.Sscan(text, &p.Name, &p.Priority, &cpus); err != nil {
				t.Fatal(err)
			}
			p.UID, p.Requests, p.Labels = p.Name, preemption.Resources{preemption.CPU: cpus}, map[string]string{"name": p.Name}
			n.Allocatable[preemption.CPU] += cpus
			s.Pods = append(s.Pods, p)
		}
		s.Nodes = append(s.Nodes, n)
	}
	return s
}

// In each situation the two sets of rules decide differently. Each answer passes in its own cluster, and kube-scheduler's is
// wrong by the library's rules.
func TestCheckResultKnowsTheRulesOfTheCluster(t *testing.T) {
	named := &preemption.Selector{MatchExpressions: []preemption.Requirement{{Key: "name", Operator: preemption.SelectorExists}}}
	for _, x := range []struct {
		name   string
		nodes  []string
		change func(*preemption.ClusterState, *preemption.Evaluator)
		want   string
	}{
		{"an atomic group", []string{"a 0 2", "b 0 1"}, func(s *preemption.ClusterState, _ *preemption.Evaluator) {
			s.PodGroups = []*preemption.PodGroup{{Name: "job", DisruptionMode: preemption.DisruptAll}}
			s.Pods[0].Group, s.Pods[1].Group = "job", "job"
		}, "may go, in this order, [PodGroup /job]"},
		{"a parent's priority", []string{"a 0 2"}, func(s *preemption.ClusterState, _ *preemption.Evaluator) {
			s.PodGroups, s.Pods[0].Group = []*preemption.PodGroup{{Name: "job", Parent: "set"}}, "job"
			s.CompositePodGroups = []*preemption.CompositePodGroup{{Name: "set", Priority: 100}}
		}, "may go, in this order, []"},
		{"an empty selector", []string{"a 0 2"}, func(s *preemption.ClusterState, _ *preemption.Evaluator) {
			s.DisruptionBudgets = []*preemption.PodDisruptionBudget{{Name: "all", Selector: &preemption.Selector{}}}
		}, "0 violations, want 1"},
		{"a needless violation", []string{"a 10 1, b 20 2, c 30 1"}, func(s *preemption.ClusterState, _ *preemption.Evaluator) {
			s.DisruptionBudgets = []*preemption.PodDisruptionBudget{{Name: "all", Selector: named, Allowed: 1}}
		}, "a PDB is violated, but evicting [/b] from node n0 keeps all"},
		{"a spared pod that is charged", []string{"a 10 2, b 20 1"}, func(s *preemption.ClusterState, _ *preemption.Evaluator) {
			s.DisruptionBudgets = []*preemption.PodDisruptionBudget{{Name: "all", Selector: named, Allowed: 1}}
		}, "1 violations, want 0"},
		{"a pod that needlessly stays pending", []string{"a 10 1, b 20 2"}, func(s *preemption.ClusterState, e *preemption.Evaluator) {
			s.DisruptionBudgets, e.Budgets = []*preemption.PodDisruptionBudget{{Name: "all", Selector: named, Allowed: 1}}, preemption.BudgetsRespected
		}, "it stays pending, but evicting [/b] from node n0 would start it"},
		{"a stuck pod", []string{"a 0 2", "b 1 2", "c 1 2"}, func(s *preemption.ClusterState, _ *preemption.Evaluator) {
			overdueBy(2*time.Minute+time.Second, s)
		}, "of [/a] on node n0 may go, in this order, []"},
	} {
		t.Run(x.name, func(t *testing.T) {
			state, e := fullNodes(t, x.nodes...), preemption.Evaluator{}
			x.change(&state, &e)
			decideAndCheck(t, state, e, urgent())
			own := fixture.NewCluster(t, state)
			state.AsKubeScheduler = true
			stock := decideAndCheck(t, state, e, urgent())
			stock.CutShort = false
			wantError(t, preemptiontest.CheckResult(own, state.DisruptionBudgets, urgent(), stock, preemptiontest.Settings{Evaluator: e, Most: 4}), x.want)
		})
	}
}

// overdueBy lets the first pod terminate, and starts the others some time after it should have ended.
func overdueBy(d time.Duration, s *preemption.ClusterState) {
	s.Pods[0].Termination, s.Pods[0].TerminatesAt = preemption.TerminatingOther, time.Unix(1000, 0)
	for _, p := range s.Pods[1:] {
		p.Start = s.Pods[0].TerminatesAt.Add(d)
	}
}

func TestCheckResultTakesNoPodForStuckWithoutProof(t *testing.T) {
	for name, change := range map[string]func(*preemption.ClusterState, *preemption.Evaluator){
		"just two minutes": func(s *preemption.ClusterState, _ *preemption.Evaluator) { overdueBy(2*time.Minute, s) },
		"one node's clock": func(s *preemption.ClusterState, _ *preemption.Evaluator) { s.Pods[2].Start = time.Unix(1, 0) },
		"a real clock": func(_ *preemption.ClusterState, e *preemption.Evaluator) {
			e.Eligible = preemption.SpareStuck(time.Unix(1001, 0), time.Minute)
		},
	} {
		state, e := fullNodes(t, "a 0 2", "b 1 2", "c 1 2"), preemption.Evaluator{}
		overdueBy(time.Hour, &state)
		change(&state, &e)
		if r := decideAndCheck(t, state, e, urgent()); len(r.Terminating) != 1 {
			t.Errorf("%s: %v are evicted, want a wait for the terminating pod", name, r.Delete)
		}
	}
}

func TestCheckResultReadsARespectedPDBAsTheEvictionAPI(t *testing.T) {
	state := fullNodes(t, "a 0 2")
	state.AsKubeScheduler, state.DisruptionBudgets = true, []*preemption.PodDisruptionBudget{{Name: "all", Selector: &preemption.Selector{}}}
	s := preemptiontest.Settings{Evaluator: preemption.Evaluator{Budgets: preemption.BudgetsRespected}, Release: state.Release}
	decideAndCheck(t, state, s.Evaluator, urgent())
	evicting := decideAndCheck(t, state, preemption.Evaluator{}, urgent())
	wantError(t, preemptiontest.CheckResult(fixture.NewCluster(t, state), state.DisruptionBudgets, urgent(), evicting, s), "violates budgets")
}

// The node n0 has room, but its zone already has a nominated replica. Once the one on n1 has started too, the pod fits there.
func TestCheckResultAllowsAWaitWithoutANominationOnlyBesideFreeRoom(t *testing.T) {
	state, web := fullNodes(t, "db 1000 1", "old 0 2", "batch 0 2"), map[string]string{"app": "web"}
	state.Nodes[0].Allocatable[preemption.CPU], state.Pods[1].Termination = 5, preemption.TerminatingByPreemption
	replica := func(name, nominatedTo string) *preemption.Pod {
		p := urgent()
		spread := preemption.TopologySpreadConstraint{TopologyKey: "zone", MaxSkew: 1, Selector: &preemption.Selector{MatchLabels: web}}
		p.Name, p.UID, p.NominatedNode, p.Labels = name, name, nominatedTo, web
		p.Constraints = &preemption.Constraints{TopologySpread: []preemption.TopologySpreadConstraint{spread}}
		return p
	}
	for i, zone := range []string{"a", "b", "a"} {
		state.Nodes[i].Labels = map[string]string{"zone": zone}
	}
	state.Pods[1].Priority, state.Pods = 50, append(state.Pods, replica("first", "n0"), replica("second", "n1"))
	p := replica("third", "")
	wait := decideAndCheck(t, state, preemption.Evaluator{}, p)
	if len(wait.Waiting) != 2 || wait.Nomination != preemption.ClearNomination || wait.Node.Name != "n0" {
		t.Fatalf("got %+v, want a wait on n0 without a nomination", wait)
	}

	c := fixture.NewCluster(t, state)
	check := func(r preemption.Result) error {
		return preemptiontest.CheckResult(c, nil, p, &r, preemptiontest.Settings{})
	}
	elsewhere, nominated, forOne := *wait, *wait, *wait
	elsewhere.Node, nominated.Nomination, forOne.Waiting = state.Nodes[2], preemption.SetNomination, wait.Waiting[:1]
	wantError(t, check(elsewhere), "it does not fit on node n2")
	wantError(t, check(nominated), "it does not fit on node n0")
	wantError(t, check(forOne), "but the counted nominees are")
	wantError(t, check(preemption.Result{
		Outcome: preemption.OutcomePreempt, Node: state.Nodes[2], Delete: state.Pods[2:3],
		Victims: []*preemption.Victim{preemption.NewPodVictim(state.Pods[2], state.Nodes[2])},
	}), "it evicts [/batch], but fits on node n0")
}

func urgent() *preemption.Pod {
	return &preemption.Pod{Name: "urgent", Priority: 50, Requests: preemption.Resources{preemption.CPU: 2}}
}

// decideAndCheck returns the library's decision, which has to pass.
func decideAndCheck(t *testing.T, state preemption.ClusterState, e preemption.Evaluator, p *preemption.Pod) *preemption.Result {
	t.Helper()
	c := fixture.NewCluster(t, state)
	r, err := e.Preempt(t.Context(), c, p)
	if err == nil {
		s := preemptiontest.Settings{Evaluator: e, Release: state.Release, Groups: c.Groups(), Most: 4}
		err = preemptiontest.CheckResult(c, state.DisruptionBudgets, p, r, s)
	}
	if err != nil {
		t.Fatalf("with AsKubeScheduler %t: %v", state.AsKubeScheduler, err)
	}
	return r
}

func wantError(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("the check says %v, want %q", err, want)
	}
}

func TestChecksReadAMissingPodLimitAsTheClusterDoes(t *testing.T) {
	for _, asKubeScheduler := range []bool{false, true} {
		state := fullNodes(t, "a 0 2")
		state.Release, state.AsKubeScheduler = preemption.ReleaseNewest, asKubeScheduler
		delete(state.Nodes[0].Allocatable, preemption.PodCount)
		c, p := fixture.NewCluster(t, state), urgent()
		g := &preemption.Gang{Name: "gang", Priority: p.Priority, Members: []*preemption.Pod{p}}
		r, err := new(preemption.Evaluator).PreemptGroup(t.Context(), c, g, preemption.BestPlacement{})
		if err == nil {
			err = preemptiontest.CheckGang(c, r, preemptiontest.Settings{Most: 4})
		}
		if err != nil || (r.Outcome == preemption.OutcomeUnhelpful) != asKubeScheduler {
			t.Errorf("with AsKubeScheduler %t: %+v, %v", asKubeScheduler, r, err)
		}
	}
}
