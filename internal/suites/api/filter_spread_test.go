package api_test

import (
	"fmt"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// spreadCase returns two zones of one node each, of which b is cordoned, and a noisy preemptor that is spread over them.
func spreadCase(selector *preemption.Selector, pods ...*preemption.Pod) (preemption.ClusterState, *preemption.Gang) {
	s := preemption.ClusterState{Release: preemption.Release137, Pods: pods, Nodes: []*preemption.Node{zonedNode("a", "a", 1), zonedNode("b", "b", 1)}}
	s.Nodes[1].Unschedulable = true
	g := gangOfGPUs(1)
	g.Members[0].Labels = map[string]string{"app": "noisy"}
	g.Members[0].Constraints = &preemption.Constraints{TopologySpread: []preemption.TopologySpreadConstraint{{TopologyKey: "zone", MaxSkew: 1, Selector: selector}}}
	return s, g
}

// A group can bring pods back to the emptiest zone, and so turn a refusal into a fit.
func TestASpreadOverAGroupIsNotMonotone(t *testing.T) {
	member, single := noisyPod("a", 1), noisyPod("a", 1)
	member.Name, member.UID, member.Group = "member", "member", "job"
	s, g := spreadCase(antiAffinityTo("noisy").Selector, member, single)
	prepared, err := preemption.PodTopologySpread().Prepare(g.Members[0], bareView{fixture.NewCluster(t, s)})
	if err != nil || prepared.(preemption.MonotoneFilter).Monotone() {
		t.Errorf("the filter promises to be monotone, or fails: %v", err)
	}
}

// The terminating pod would be the cheaper victim, but the spread has never counted it.
func TestAWrappedSpreadSubtractsNoTerminatingPod(t *testing.T) {
	leaving := noisyPod("a", 0)
	leaving.Name, leaving.UID, leaving.Termination = "leaving", "leaving", preemption.TerminatingOther
	s, g := spreadCase(antiAffinityTo("noisy").Selector, leaving, noisyPod("a", 1))
	e := &preemption.Evaluator{Victims: preemption.VictimsBest, Filters: calls{}.of(preemption.DefaultFilters()...)}
	if r := mustPreempt(t, e, fixture.NewCluster(t, s), g.Members[0]); fmt.Sprint(r.Delete) != "[/noisy]" {
		t.Errorf("the victims are %v, want the running pod", r.Delete)
	}
}

func TestAGangsEmptySpreadSelectorCountsAnotherNominee(t *testing.T) {
	s, g := spreadCase(&preemption.Selector{}, &preemption.Pod{Name: "nominee", Priority: 200, NominatedNode: "a"})
	if r := planGang(t, new(preemption.Evaluator), fixture.NewCluster(t, s), g, nil); r.Outcome != preemption.OutcomeUnhelpful {
		t.Errorf("want no node for the member:\n%s", r.Explain())
	}
}
