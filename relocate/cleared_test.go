package relocate_test

import (
	"errors"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/relocate"
)

// The notebook has moved from node a, but the job has not started yet. A small pod of a higher priority fits on a and on c.
func TestASmallPodLeavesTheClearedNodeToTheJob(t *testing.T) {
	gpus := func(n int64) preemption.Resources { return preemption.Resources{"gpu": n} }
	node := func(name string, n int64) *preemption.Node {
		return &preemption.Node{Name: name, Allocatable: preemption.Resources{"gpu": n, preemption.PodCount: 110}}
	}
	for asKubeScheduler, want := range map[bool]string{false: "c", true: "a"} {
		c := fixture.NewCluster(t, preemption.ClusterState{
			AsKubeScheduler: asKubeScheduler,
			Nodes:           []*preemption.Node{node("a", 8), node("b", 8), node("c", 1)},
			Pods: []*preemption.Pod{
				{Name: "notebook", NodeName: "a", Requests: gpus(4)}, {Name: "tuning", NodeName: "b", Requests: gpus(4), Cost: 100},
			},
		})
		job := &preemption.Gang{Members: []*preemption.Pod{{Name: "training", Requests: gpus(8)}}}
		plan, err := (&relocate.Mover{Movable: func(*preemption.Pod) bool { return true }}).Plan(t.Context(), c, job)
		if err != nil || plan == nil {
			t.Fatalf("no plan: %v", err)
		}
		if err := errors.Join(plan.Commit(t.Context(), c), c.RemovePod("", "notebook")); err != nil {
			t.Fatal(err)
		}
		r, err := new(preemption.Evaluator).Preempt(t.Context(), c, &preemption.Pod{Name: "small", Priority: 10, Requests: gpus(1)})
		if err != nil || r.Outcome != preemption.OutcomeFits || r.Node.Name != want {
			t.Errorf("with AsKubeScheduler %t: got %+v, %v; want a fit on node %s", asKubeScheduler, r, err, want)
		}
	}
}
