package gangs

import (
	"math/rand/v2"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/size"
)

// Zone 1 has no room, so each other zone may have one pod that the spread selects. A member needs half of n0, where
// web is such a pod. The spread does not count old-web while it terminates, so its end does not make up for web.
func TestGangEvictsNobodyInVainBesideATerminatingPod(t *testing.T) {
	for termination, want := range map[preemption.Termination][]string{
		preemption.TerminatingOther:        {"web"},
		preemption.TerminatingByPreemption: {"web"},
		preemption.NotTerminating:          {"web", "old-web"},
	} {
		x := spreadWithoutNodes(2, 1)
		gpus := func(n int64) preemption.Resources { return preemption.Resources{"gpu": n} }
		for zone := range 3 {
			x.addNode(zone, 0, 0, 0).Allocatable["gpu"] = 8
		}
		for _, m := range x.gang.Members {
			m.Requests = gpus(4)
		}
		selected := jobSelector().MatchLabels
		x.Pods = []*preemption.Pod{
			{Name: "web", NodeName: "n0", Requests: gpus(4), Priority: 2, Labels: selected},
			{Name: "batch", NodeName: "n0", Requests: gpus(3), Priority: 1},
			{Name: "old-web", NodeName: "n0", Requests: gpus(1), Labels: selected, Termination: termination},
			{Name: "db", NodeName: "n1", Requests: gpus(8), Priority: 2000},
		}
		for _, x.Release = range []preemption.Release{preemption.Release137, preemption.Release138} {
			for range 2 { // in both orders of the placement
				slices.Reverse(x.Nodes)
				for _, planner := range []preemption.Planner{nil, preemption.BestPlacement{}} {
					r := legalPlan(t, t.Context(), preemption.Evaluator{}, fixture.NewCluster(t, x.ClusterState), x.gang, planner)
					if !slices.Equal(names(r.Delete), want) {
						t.Errorf("%v, old-web %v, planner %T: want %v evicted:\n%s", x.Release, termination, planner, want, r.Explain())
					}
				}
			}
		}
	}
}

// A spread counts no terminating pod, so it makes no difference to a gang whether the spread selects it.
func TestLabelsOfTerminatingPodsDoNotMatterToAGangsSpread(t *testing.T) {
	t.Parallel()
	for seed := range uint64(size.Of(300, 5000)) {
		plan := func(labels map[string]string) *preemption.GangResult {
			r := rand.New(rand.NewPCG(seed, 0))
			x := newSpreadCase(r)
			x.Release = oneOf(r, preemption.Release137, preemption.Release138)
			x.addMatching(r)
			for _, p := range x.addMatching(r) {
				p.Termination, p.Labels = preemption.TerminatingOther, labels
			}
			return legalPlan(t, t.Context(), preemption.Evaluator{}, fixture.NewCluster(t, x.ClusterState), x.gang, nil)
		}
		got, want := plan(jobSelector().MatchLabels), plan(nil)
		if got.Outcome != want.Outcome || !slices.Equal(names(got.Delete), names(want.Delete)) {
			t.Fatalf("seed %d: got\n%s\nwant\n%s", seed, got.Explain(), want.Explain())
		}
	}
}
