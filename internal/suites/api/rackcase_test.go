package api_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"example.com/preemption"
)

// These tests are about a NodeCase that stands for a whole rack.

type removedPods map[*preemption.Pod]bool

// dryRunByRemovedPods returns a dry run whose answer depends on the pods that are removed, wherever they run.
func dryRunByRemovedPods(fits func(removedPods) bool) preemption.DryRun {
	removed := removedPods{}
	add := func(p *preemption.Pod, _ *preemption.Node) error {
		delete(removed, p)
		return nil
	}
	remove := func(p *preemption.Pod, _ *preemption.Node) error {
		removed[p] = true
		return nil
	}
	return preemption.NewDryRun(add, remove, func() (preemption.Status, error) {
		if fits(removed) {
			return preemption.Status{}, nil
		}
		return preemption.Status{Code: preemption.Unschedulable}, nil
	})
}

// Two of 100 pods have to go, and each runs on its own node.
func TestMonotoneCoversAllNodesOfACaseWithoutANode(t *testing.T) {
	var victims []*preemption.Victim
	for i := range 100 {
		victims = append(victims, preemption.NewPodVictim(&preemption.Pod{}, &preemption.Node{Name: fmt.Sprint(i)}))
	}
	for name, row := range map[string]struct {
		c        preemption.NodeCase
		min, max int
	}{
		"without a node":      {preemption.NodeCase{Monotone: true}, 1, 4},
		"with a node":         {preemption.NodeCase{Monotone: true, Node: victims[0].Nodes[0]}, 101, 101},
		"with a trace":        {preemption.NodeCase{Monotone: true, Trace: new(preemption.Trace)}, 101, 101},
		"without the promise": {preemption.NodeCase{}, 101, 101},
	} {
		c, tests := row.c, 0
		c.Preemptor, c.Victims = &preemption.Pod{Priority: 1}, victims
		c.DryRun = dryRunByRemovedPods(func(removed removedPods) bool {
			tests++
			return len(removed) >= 2
		})
		s, err := preemption.SelectVictimsOnNode(c)
		if err != nil || !slices.Equal(s.Victims, victims[98:]) || tests < row.min || tests > row.max {
			t.Errorf("%s: %d victims after %d fit tests, with error %v; want the last two after %d to %d",
				name, len(s.Victims), tests, err, row.min, row.max)
		}
	}
}

// The dry run answers at random, so the promise depends on no property of the placement.
func TestLastSuccessfulFitTestIsOfTheSelection(t *testing.T) {
	rng := rand.New(rand.NewPCG(14, 2))
	feasible := 0
	for i := range 4000 {
		c := randomFullNode(rng).NodeCase
		c.Node, c.Nominated, c.Monotone = nil, nil, i%2 == 0
		var last removedPods
		chance := rng.Float64()
		c.DryRun = dryRunByRemovedPods(func(removed removedPods) bool {
			fits := rng.Float64() < chance
			if fits {
				last = maps.Clone(removed)
			}
			return fits
		})
		s, err := preemption.SelectVictimsOnNode(c)
		if err != nil {
			t.Fatal(err)
		}
		if !s.Status.Fits() {
			continue
		}
		feasible++
		selected := removedPods{}
		for _, p := range (&preemption.Candidate{Victims: s.Victims}).Pods() {
			selected[p] = true
		}
		if last == nil || !maps.Equal(last, selected) {
			t.Fatalf("case %d: the last successful fit test was without %v, but the selection is %v", i, last, selected)
		}
	}
	if feasible < 1000 {
		t.Errorf("%d cases are feasible: too few to show anything", feasible)
	}
}
