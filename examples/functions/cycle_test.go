package main

import (
	"context"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/podcycle"
	"example.com/preemption/internal/testkit/size"
)

// The README's fits knows only resources, so choose is asked in the clusters where those decide. It is only for a pod that
// may preempt, and says nothing of nominations, so Preempt takes the other steps.
func TestChooseFollowsTheWholeCycle(t *testing.T) {
	podcycle.ForEachRecording(t, "../../", compareChoose)
}

func compareChoose(t *testing.T, records []podcycle.Record) {
	printed := release
	defer func() { release = printed }()
	release = records[0].Release // as its comment asks
	needsOtherFilters := func(r podcycle.Record) bool { return !r.World().Plain }
	records = slices.DeleteFunc(size.Some(records), needsOtherFilters)
	choices := 0
	podcycle.Compare(t, records, func(ctx context.Context, c *preemption.Cluster, pod *preemption.Pod) (*preemption.Result, error) {
		r, err := new(preemption.Evaluator).Preempt(ctx, c, pod)
		if err != nil || r.Outcome != preemption.OutcomePreempt && r.Outcome != preemption.OutcomeUnhelpful {
			return r, err
		}
		best, err := chooseFirstOfTies(pod, admittingNodes(t, c, pod), c.DisruptionBudgets())
		if best == nil {
			return &preemption.Result{Preemptor: pod, Outcome: preemption.OutcomeUnhelpful, Nomination: preemption.ClearNomination}, err
		}
		choices++
		r.Outcome, r.Nomination, r.Node, r.Victims = preemption.OutcomePreempt, preemption.SetNomination, best.Node, best.Victims
		return r, err
	})
	if choices < size.Least(500) {
		t.Errorf("choose has found victims only %d times", choices)
	}
}

// chooseFirstOfTies undoes the random offset of the sample. Nodes tie if they run the pods of one group.
func chooseFirstOfTies(pod *preemption.Pod, nodes []node, pdbs []*preemption.PodDisruptionBudget) (*preemption.Candidate, error) {
	best, err := choose(pod, nodes, pdbs)
	if best == nil {
		return nil, err
	}
	isBetter := func(a, b *preemption.Candidate) bool {
		winner, _ := preemption.PickOneNode([]*preemption.Candidate{b, a}) // the first wins a tie
		return winner == a
	}
	for i := 0; nodes[i].Node != best.Node; i++ {
		earlier, err := choose(pod, nodes[i:i+1], pdbs)
		if err != nil || earlier != nil && !isBetter(best, earlier) && !isBetter(earlier, best) {
			return earlier, err
		}
	}
	return best, nil
}

// admittingNodes leaves out the nodes on which no eviction helps, as the README asks.
func admittingNodes(t *testing.T, c *preemption.Cluster, pod *preemption.Pod) (nodes []node) {
	filters, err := preemption.All(preemption.DefaultFilters()...).Prepare(pod, c)
	if err != nil {
		t.Fatal(err)
	}
	for _, n := range c.Nodes() {
		k, err := c.NodeCase(pod, n, filters)
		if err != nil {
			t.Fatal(err)
		}
		asIs, err := k.DryRun.Fits()
		if err != nil {
			t.Fatal(err)
		}
		if asIs.Code != preemption.Unresolvable {
			nodes = append(nodes, node{Node: n, pods: c.PodsOn(n), victims: k.Victims, nominated: k.Nominated})
		}
	}
	return nodes
}
