package judge

import (
	"testing"

	"example.com/preemption/internal/testkit/golden"
	"example.com/preemption/internal/testkit/workload"
)

// BenchmarkDenseNodes makes the comparison of BenchmarkProductionPods on nodes with many pods of unequal requests.
// A series has ten decisions of the zero Evaluator. Run it with -benchtime 1x.
func BenchmarkDenseNodes(b *testing.B) {
	const decisions = 10 // in an op
	for _, row := range []struct {
		name        string
		nodes       workload.Dense
		percent     int64
		avoidsBatch bool
	}{
		{name: "one-priority", nodes: workload.Dense{Nodes: 1000, LeastPods: 60, MostPods: 110, Flat: true}, percent: 25},
		{name: "anti-affinity", nodes: workload.Dense{Nodes: 1000, LeastPods: 60, MostPods: 110}, percent: 12, avoidsBatch: true},
		{name: "pdbs", nodes: workload.Dense{Nodes: 1000, LeastPods: 60, MostPods: 110, PDBs: true}, percent: 50},
		{name: "packed", nodes: workload.Dense{Nodes: 100, LeastPods: 200, MostPods: 250, Storage: true}, percent: 25},
		{name: "ten-nodes", nodes: workload.Dense{Nodes: 10, LeastPods: 60, MostPods: 110, Storage: true}, percent: 25},
	} {
		c := row.nodes.Case(row.percent, seed)
		if row.avoidsBatch {
			batch := &golden.Selector{MatchLabels: map[string]string{"batch": "true"}}
			term := golden.PodTerm{TopologyKey: "kubernetes.io/hostname", Selector: batch, NamespaceSelector: &golden.Selector{}}
			c.Preemptor.Affinity = &golden.Affinity{AntiPod: &golden.PodAffinity{Required: []golden.PodTerm{term}}}
			seen := make(map[string]bool)
			for _, p := range c.Pods {
				if !seen[p.Namespace] {
					seen[p.Namespace], c.Namespaces = true, append(c.Namespaces, golden.Namespace{Name: p.Namespace})
				}
			}
		}
		kind := &comparison{name: row.name, cluster: &c, needsVictims: true, replica: func(i int) *golden.Pod { return replica(c.Preemptor, i) }}
		kind.runRows(b, stateWithOwners(b, &c), decisions, zeroRow)
	}
}
