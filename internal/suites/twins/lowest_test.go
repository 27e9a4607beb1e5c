package twins

import (
	"fmt"
	"math"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/size"
	"example.com/preemption/internal/testkit/world"
)

// The bound on a node's sum of priorities relies on that node's lowest pod. Here the preemptor needs several victims, the
// nodes have different lowest priorities, and groups reach across nodes, some with members below their own priority.
func TestTheLowestPodOfANodeHidesNoBetterNode(t *testing.T) {
	t.Parallel()
	var seen tally
	for seed := range uint64(size.Of(300, 5000)) {
		w := world.New(world.Seeded(seed, 19))
		c := fixture.NewCluster(t, unevenlyLow(w))
		e := &preemption.Evaluator{Eligible: preemption.SpareSelected(&preemption.Selector{MatchLabels: map[string]string{"app": "kept"}})}
		e.Budgets = world.Pick(w, preemption.BudgetsAsUpstream, preemption.BudgetsExact, preemption.BudgetsRespected)
		for cpus := int64(2); cpus <= 4; cpus++ {
			p := &preemption.Pod{Name: "urgent", Priority: 1000, Requests: preemption.Resources{preemption.CPU: cpus}}
			seen.count(compareTwins(seeded{t, seed}, e, c, p))
		}
	}
	seen.want(t, seen.fast, 0.75, "are made by the engine")
}

func unevenlyLow(w *world.World) preemption.ClusterState {
	priorities := world.Pick(w, []int32{math.MinInt32, -1000, -1, 0}, []int32{-2, -1, 0, 1}, []int32{5, 10, 11, 100})
	state := preemption.ClusterState{Release: world.Pick(w, preemption.Release137, preemption.Release138), AsKubeScheduler: w.OneIn(2)}
	selector := &preemption.Selector{MatchLabels: map[string]string{"app": "db"}}
	state.DisruptionBudgets = []*preemption.PodDisruptionBudget{{Name: "db", Selector: selector, Allowed: int32(w.Choose(2))}}
	for i := range 8 {
		mode := world.Pick(w, preemption.DisruptAll, preemption.DisruptAll, preemption.DisruptSingle)
		state.PodGroups = append(state.PodGroups, &preemption.PodGroup{Name: fmt.Sprint("job", i), Priority: world.Pick(w, priorities...), DisruptionMode: mode})
	}
	for n := range world.Pick(w, 12, 12, 70) {
		node := &preemption.Node{Name: fmt.Sprint("n", n), Allocatable: preemption.Resources{preemption.CPU: 4, preemption.PodCount: 110}}
		state.Nodes = append(state.Nodes, node)
		own := priorities[w.Choose(len(priorities)):]
		for i := range 4 {
			p := &preemption.Pod{
				Name: fmt.Sprint(n, "-", i), NodeName: node.Name, Priority: world.Pick(w, own...), Start: time.Unix(1e9+int64(w.Choose(50)), 0),
				Requests: preemption.Resources{preemption.CPU: 1}, Labels: map[string]string{"app": world.Pick(w, "web", "web", "web", "web", "db", "kept")},
			}
			if g := world.Pick(w, state.PodGroups...); w.OneIn(6) {
				p.Group, p.Priority = g.Name, world.Pick(w, g.Priority, g.Priority, g.Priority, priorities[0])
			}
			p.UID = p.Name
			state.Pods = append(state.Pods, p)
		}
	}
	return state
}
