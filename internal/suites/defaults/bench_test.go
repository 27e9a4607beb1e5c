package defaults

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/world"
)

// BenchmarkBesideKubeSchedulersRules reports how many times as long the default rules take as AsKubeScheduler does. The
// nodes have 60 to 110 pods, and the preemptors need an eighth to half of one. No decision is carried out.
func BenchmarkBesideKubeSchedulersRules(b *testing.B) {
	// The library cannot know this limit from the requests, so it often has to try other victims.
	fewPerNode := preemption.PodsFilter("FewPerNode", true, func(_ *preemption.Pod, _ *preemption.Node, others []*preemption.Pod) preemption.Status {
		if len(others) > 95 {
			return preemption.Status{Code: preemption.Unschedulable}
		}
		return preemption.Status{}
	})
	lenient := preemption.PodsFilter("Lenient", true, func(*preemption.Pod, *preemption.Node, []*preemption.Pod) (ok preemption.Status) { return ok })
	ways := []struct {
		name      string
		evaluator preemption.Evaluator
		examines  bool
	}{
		{name: "Preempt"},
		{name: "Examine", examines: true},
		{name: "lenient-filter", evaluator: preemption.Evaluator{Filters: append(preemption.DefaultFilters(), lenient)}},
		{name: "strict-filter", evaluator: preemption.Evaluator{Filters: append(preemption.DefaultFilters(), fewPerNode)}},
		{name: "sample", evaluator: preemption.Evaluator{Sampling: preemption.DefaultSampling(rand.New(rand.NewPCG(1, 1)).IntN)}},
	}
	for _, nodes := range []int{20, 1000} {
		for _, d := range []world.Dense{{PDBs: 0}, {PDBs: 33}, {PDBs: 100}, {PDBs: 100, Frozen: true}} {
			d.Seed, d.Nodes = 1, nodes
			state, _ := d.Build()
			for _, way := range ways {
				b.Run(fmt.Sprintf("nodes=%d/pdbs=%d/frozen=%t/%s", nodes, d.PDBs, d.Frozen, way.name), func(b *testing.B) {
					compareRules(b, state, func(c *preemption.Cluster) {
						for eighths := range int64(4) {
							p := &preemption.Pod{
								Name: "urgent", Priority: 1000, Requests: preemption.Resources{"cpu": (eighths + 1) * 3500, "memory": (eighths + 1) * 13 << 30},
							}
							var err error
							if way.examines {
								_, err = way.evaluator.Examine(b.Context(), c, p)
							} else {
								_, err = way.evaluator.Preempt(b.Context(), c, p)
							}
							check(b, err)
						}
					})
				})
			}
		}
	}
}

// compareRules times some decisions under both sets of rules. The first ones build indexes, and are not timed.
func compareRules(b *testing.B, state preemption.ClusterState, decide func(*preemption.Cluster)) {
	ours := build(b, state)
	state.AsKubeScheduler = true
	clusters := []*preemption.Cluster{ours, build(b, state)}
	for _, c := range clusters {
		decide(c)
	}
	var took [2]time.Duration
	for b.Loop() {
		for i, c := range clusters {
			start := time.Now()
			decide(c)
			took[i] += time.Since(start)
		}
	}
	b.ReportMetric(float64(took[0])/float64(b.N), "ns/op")
	b.ReportMetric(float64(took[0])/float64(took[1]), "times-as-long")
}
