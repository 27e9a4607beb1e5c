package relocate

import (
	"fmt"
	"testing"

	"example.com/preemption"
)

// Each member needs a node of its own, whose pod has to move. The free room adds up to enough for all, but half of the
// pods may not move. So every round places many members before it fails.
func TestJobHasOneAllowance(t *testing.T) {
	gpus := func(n int64) preemption.Resources { return preemption.Resources{"gpu": n, preemption.PodCount: 110} }
	var state preemption.ClusterState
	job := &preemption.Gang{Name: "job"}
	for i := range 200 {
		name := fmt.Sprint(i)
		state.Nodes = append(state.Nodes, &preemption.Node{Name: name, Allocatable: gpus(8)})
		state.Pods = append(state.Pods, &preemption.Pod{Name: name, NodeName: name, Priority: int32(i % 2), Requests: preemption.Resources{"gpu": 1}})
		if i <= 100 {
			job.Members = append(job.Members, &preemption.Pod{Name: "member-" + name, Requests: preemption.Resources{"gpu": 8}})
		}
	}
	c, err := preemption.NewCluster(state)
	if err != nil {
		t.Fatal(err)
	}
	workWithin := func(allowance int) int {
		d, err := newDraft(t.Context(), &Mover{Movable: func(p *preemption.Pod) bool { return p.Priority == 0 }}, c, job)
		if err != nil {
			t.Fatal(err)
		}
		s := newSearch(d)
		s.allowance = min(s.allowance, allowance)
		if plan, err := s.run(); plan != nil || err != nil {
			t.Fatalf("the plan is %v and the error %v, want neither", plan, err)
		}
		return s.work
	}
	all := workWithin(1 << 30)
	if work := workWithin(all / 10); work > all/5 {
		t.Errorf("the search took %d steps with an allowance of %d, and %d without one", work, all/10, all)
	}
}

func TestTriesRaiseTheAllowance(t *testing.T) {
	c, err := preemption.NewCluster(preemption.ClusterState{Nodes: []*preemption.Node{{Name: "a"}}})
	if err != nil {
		t.Fatal(err)
	}
	allowanceWith := func(tries int) int {
		mover := &Mover{Tries: tries, Movable: func(*preemption.Pod) bool { return true }}
		d, err := newDraft(t.Context(), mover, c, &preemption.Gang{Members: []*preemption.Pod{{Name: "member"}}})
		if err != nil {
			t.Fatal(err)
		}
		return newSearch(d).allowance
	}
	if got, want := allowanceWith(3*defaultTries), 3*allowanceWith(0); got != want {
		t.Errorf("three times the tries allow %d steps, want %d", got, want)
	}
}

// Preparing the filters for a pod that counts others reads every node, and the other such pods. Node affinity reads neither.
func TestOnlyCountingPodsCostsSteps(t *testing.T) {
	term := []preemption.PodAffinityTerm{{TopologyKey: "rack", Selector: &preemption.Selector{}}}
	spread := []preemption.TopologySpreadConstraint{{TopologyKey: "rack", MaxSkew: 1, Selector: &preemption.Selector{}}}
	inARack := []preemption.NodeSelectorTerm{{MatchExpressions: []preemption.Requirement{{Key: "rack", Operator: preemption.SelectorExists}}}}
	stepsFor := func(member, running preemption.Constraints) int {
		c, err := preemption.NewCluster(preemption.ClusterState{
			Nodes: []*preemption.Node{{Name: "a"}}, Pods: []*preemption.Pod{{Name: "running", NodeName: "a", Constraints: &running}},
		})
		if err != nil {
			t.Fatal(err)
		}
		job := &preemption.Gang{Members: []*preemption.Pod{{Name: "member", Constraints: &member}}}
		d, err := newDraft(t.Context(), &Mover{Movable: func(*preemption.Pod) bool { return true }}, c, job)
		if err != nil {
			t.Fatal(err)
		}
		before := d.work
		d.prepareAll(d.job.members[0])
		return d.work - before
	}
	byNode := preemption.Constraints{NodeAffinity: inARack}
	if got := stepsFor(byNode, byNode); got != dryRunSteps {
		t.Errorf("node affinity takes %d steps, want the %d of any pod", got, dryRunSteps)
	}
	for name, counting := range map[string]preemption.Constraints{
		"affinity": {PodAffinity: term}, "anti-affinity": {PodAntiAffinity: term}, "a spread": {TopologySpread: spread},
	} {
		alone, beside := stepsFor(counting, byNode), stepsFor(counting, counting)
		if alone <= dryRunSteps || beside <= alone {
			t.Errorf("%s takes %d steps, and %d beside another such pod, want more than %d and more again", name, alone, beside, dryRunSteps)
		}
	}
}

// No other pod can make a node feasible for node affinity or anti-affinity, so such a member needs no further steps.
func TestOnlyAMemberThatDependsOnOthersRaisesTheAllowance(t *testing.T) {
	allowanceFor := func(constraints *preemption.Constraints) int {
		c, err := preemption.NewCluster(preemption.ClusterState{Nodes: []*preemption.Node{{Name: "a"}}})
		if err != nil {
			t.Fatal(err)
		}
		job := &preemption.Gang{Members: []*preemption.Pod{{Name: "member", Constraints: constraints}}}
		d, err := newDraft(t.Context(), &Mover{Movable: func(*preemption.Pod) bool { return true }}, c, job)
		if err != nil {
			t.Fatal(err)
		}
		_, allowance := effortFor(d)
		return allowance
	}
	term := []preemption.PodAffinityTerm{{TopologyKey: "rack", Selector: &preemption.Selector{}}}
	spread := []preemption.TopologySpreadConstraint{{TopologyKey: "rack", MaxSkew: 1, Selector: &preemption.Selector{}}}
	inARack := []preemption.NodeSelectorTerm{{MatchExpressions: []preemption.Requirement{{Key: "rack", Operator: preemption.SelectorExists}}}}
	for name, k := range map[string]struct {
		constraints preemption.Constraints
		raises      bool
	}{
		"node affinity": {preemption.Constraints{NodeAffinity: inARack}, false},
		"anti-affinity": {preemption.Constraints{PodAntiAffinity: term}, false},
		"affinity":      {preemption.Constraints{PodAffinity: term}, true},
		"a spread":      {preemption.Constraints{TopologySpread: spread}, true},
	} {
		if raises := allowanceFor(&k.constraints) > allowanceFor(nil); raises != k.raises {
			t.Errorf("%s raises the allowance: %t, want %t", name, raises, k.raises)
		}
	}
}
