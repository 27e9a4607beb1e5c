package preemption

import (
	"fmt"
	"testing"
)

// BenchmarkGangShapes times the constraints of training jobs beside a plain gang, on 5,000 nodes.
func BenchmarkGangShapes(b *testing.B) {
	s := gpuState(5000, 0, false)
	for i, n := range s.Nodes {
		n.Labels = map[string]string{"host": n.Name, "rack": fmt.Sprint(i / nodesPerRack), "zone": fmt.Sprint(i / nodesPerRack % 3)}
	}
	c, job := gpuCluster(b, s), &Selector{MatchLabels: map[string]string{"job": "train"}}
	for _, planner := range []Planner{BestPlacement{}, GivenPlacement{}} {
		for _, shape := range []struct {
			name        string
			constraints *Constraints
		}{
			{"plain", nil},
			{"one-to-a-host", &Constraints{PodAntiAffinity: []PodAffinityTerm{{TopologyKey: "host", Selector: job}}}},
			{"one-rack", &Constraints{PodAffinity: []PodAffinityTerm{{TopologyKey: "rack", Selector: job}}}},
			{"spread", &Constraints{TopologySpread: []TopologySpreadConstraint{{TopologyKey: "zone", MaxSkew: 1, Selector: job}}}},
		} {
			g := gpuGang(false)
			for _, m := range g.Members {
				m.Labels, m.Constraints = job.MatchLabels, shape.constraints
			}
			b.Run(fmt.Sprintf("%T/%s", planner, shape.name), func(b *testing.B) { preemptGang(b, &Evaluator{}, c, g, planner) })
		}
	}
}

// BenchmarkGangScale times the search over sets of victims on ever more nodes, with queues.
func BenchmarkGangScale(b *testing.B) {
	for _, nodes := range []int{500, 5000} {
		b.Run(fmt.Sprint("nodes=", nodes), func(b *testing.B) {
			c, g := gpuCluster(b, tenantState(nodes, 0.3)), gpuGang(false)
			inLender(g.Members)
			b.ReportAllocs()
			preemptGang(b, &Evaluator{}, c, g, BestPlacement{})
		})
	}
}
