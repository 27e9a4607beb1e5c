package gangs

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/size"
)

// fullRacks has racks of 20 nodes, which each run 60 pods of one GPU.
func fullRacks(t testing.TB, racks int) *preemption.Cluster {
	r := rand.New(rand.NewPCG(1, 11))
	var state preemption.ClusterState
	for i := range 20 * racks {
		n := &preemption.Node{Name: fmt.Sprint("n", i), Allocatable: preemption.Resources{"gpu": 60, preemption.PodCount: 110}}
		n.Labels = map[string]string{"host": n.Name, "rack": fmt.Sprint(i / 20)}
		state.Nodes = append(state.Nodes, n)
		for range 60 {
			name := fmt.Sprint("p", len(state.Pods))
			state.Pods = append(state.Pods, &preemption.Pod{
				Name: name, UID: name, NodeName: n.Name, Priority: r.Int32N(4), Requests: preemption.Resources{"gpu": 1},
			})
		}
	}
	return fixture.NewCluster(t, state)
}

// avoidingOthers returns a gang of 128 that fills most of a rack, and avoids all other pods of its namespace by rack.
func avoidingOthers(variant string) *preemption.Gang {
	g := workers(128, 8)
	others := &preemption.Selector{MatchExpressions: []preemption.Requirement{{Key: "job", Operator: preemption.SelectorNotIn, Values: []string{"train"}}}}
	rules := &preemption.Constraints{PodAntiAffinity: []preemption.PodAffinityTerm{{TopologyKey: "rack", Selector: others}}}
	switch variant {
	case "affinity":
		rules.PodAffinity = towardsJob("rack")
	case "within":
		g.Within = "rack"
	case "own namespace":
		for _, m := range g.Members {
			m.Namespace = "own"
		}
	}
	constrain(g, rules)
	return g
}

// A countingContext counts how often it is checked, which the reprieve does for each victim and each affected member.
type countingContext struct {
	context.Context
	checks int
}

func (c *countingContext) Err() error {
	c.checks++
	return c.Context.Err()
}

// Kept together, the gang clears one rack, and no other pod is put to the test. In a namespace of its own it avoids
// nobody, so only the pods of its 19 nodes are.
func TestRepelledPodsMatterOnlyInTheirDomain(t *testing.T) {
	c := fullRacks(t, 5)
	for variant, want := range map[string]struct{ evicted, tested, checksEach int }{
		"affinity": {1200, 1200, 150}, "within": {1200, 5 * 1200, 150}, "own namespace": {128 * 8, 19 * 60, 15},
	} {
		ctx := &countingContext{Context: t.Context()}
		r, err := new(preemption.Evaluator).PreemptGroup(ctx, c, avoidingOthers(variant), nil)
		if err != nil {
			t.Fatal(err)
		}
		if len(r.Delete) != want.evicted || ctx.checks > want.tested*want.checksEach {
			t.Errorf("%s: %d pods are evicted after %d checks, want %+v", variant, len(r.Delete), ctx.checks, want)
		}
	}
}

// Beside a filter that may read any node, each dry run hears of every victim. Half of the clusters have the default rules.
// BestPlacement searches in another way beside such a filter, so it may find another plan.
func TestFarVictimsChangeNoPlanOfKubeSchedulersMethod(t *testing.T) {
	for seed := range uint64(size.Of(1000, 10000)) {
		r := rand.New(rand.NewPCG(seed, 12))
		x := newSmallCase(r, 4+r.IntN(6))
		x.addConstraints(r)
		if x.state.Queues != nil || x.evaluator.Budgets == preemption.BudgetsRespected {
			continue // other attempts have a say there
		}
		c := x.cluster(t)
		got := x.decide(t, c, preemption.GivenPlacement{})
		x.addFilter(opaque{idleFilter})
		want := x.decide(t, c, preemption.GivenPlacement{})
		if !slices.Equal(slices.Sorted(slices.Values(names(got.Delete))), slices.Sorted(slices.Values(names(want.Delete)))) {
			t.Errorf("seed %d: %v is evicted, want %v", seed, got.Delete, want.Delete)
		}
	}
}

func BenchmarkGangsThatAvoidOthers(b *testing.B) {
	c := fullRacks(b, 50)
	for _, variant := range []string{"apart", "affinity", "within", "own namespace"} {
		for _, planner := range bothPlanners {
			b.Run(fmt.Sprintf("%s/%T", variant, planner), func(b *testing.B) {
				for g := avoidingOthers(variant); b.Loop(); {
					r, err := new(preemption.Evaluator).PreemptGroup(b.Context(), c, g, planner)
					if err != nil {
						b.Fatal(err)
					}
					b.ReportMetric(float64(len(r.Delete)), "victims")
				}
			})
		}
	}
}
