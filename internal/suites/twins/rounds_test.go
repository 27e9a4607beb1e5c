package twins

import (
	"cmp"
	"fmt"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/size"
	"example.com/preemption/internal/testkit/world"
)

// Preempt gives each node a few steps first, and more in later rounds, whereas Examine searches a node once. On these nodes
// the first round is too short, and the set that it has found by then must not become the answer.
func TestEarlyRoundsLeaveNoTrace(t *testing.T) {
	bySize := func(a, b *preemption.Victim) int {
		return cmp.Compare(a.Pods[0].Requests[preemption.CPU], b.Pods[0].Requests[preemption.CPU])
	}
	indifferent := preemption.Order{Name: "indifferent", Compare: func(_, _ *preemption.Candidate) int { return 0 }}
	for name, e := range map[string]*preemption.Evaluator{
		"Compare":                      {Compare: bySize},
		"Compare with violations last": {Compare: bySize, Orders: []preemption.Order{preemption.FewestPods, preemption.FewestViolations}},
		"a custom order last":          {Orders: append(preemption.DefaultOrders(), indifferent)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for seed := range uint64(size.Of(400, 4000)) {
				c, p := nodesOfSeveralRounds(t, world.New(world.Seeded(seed, 43)))
				got := world.Decision(e.Preempt(t.Context(), c, p))
				want := world.Decision(fixture.BothWays(e)["Examine"](t.Context(), c, p))
				if got != want {
					t.Fatalf("seed %d:\nPreempt: %s\nExamine: %s", seed, got, want)
				}
			}
		})
	}
}

// nodesOfSeveralRounds returns two full nodes of 20 pods under tight PDBs, and a pod that needs about a third of a node.
func nodesOfSeveralRounds(t *testing.T, w *world.World) (*preemption.Cluster, *preemption.Pod) {
	const apps = 4
	var state preemption.ClusterState
	for _, name := range []string{"n0", "n1"} {
		n := &preemption.Node{Name: name, Allocatable: preemption.Resources{preemption.PodCount: 110}}
		state.Nodes = append(state.Nodes, n)
		for i := range 20 {
			app := fmt.Sprint("app", w.Choose(apps+1))
			p := &preemption.Pod{
				Name: fmt.Sprint(name, "-", i), NodeName: name, Labels: map[string]string{"app": app},
				Owner: preemption.Owner{Kind: "ReplicaSet", Name: app}, Start: time.Unix(1000, 0),
				Requests: preemption.Resources{preemption.CPU: int64(1 + w.Choose(9)), preemption.Memory: int64(1 + w.Choose(9))},
			}
			n.Allocatable[preemption.CPU] += p.Requests[preemption.CPU]
			n.Allocatable[preemption.Memory] += p.Requests[preemption.Memory]
			state.Pods = append(state.Pods, p)
		}
	}
	for i := range apps {
		app := fmt.Sprint("app", i)
		state.DisruptionBudgets = append(state.DisruptionBudgets, &preemption.PodDisruptionBudget{
			Name: app, Allowed: int32(w.Choose(3)), Selector: &preemption.Selector{MatchLabels: map[string]string{"app": app}},
		})
	}
	requests := preemption.Resources{preemption.CPU: int64(25 + w.Choose(30)), preemption.Memory: int64(25 + w.Choose(30))}
	return fixture.NewCluster(t, state), &preemption.Pod{Name: "urgent", Priority: 10, Requests: requests}
}
