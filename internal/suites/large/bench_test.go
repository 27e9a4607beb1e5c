package large

import (
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/site"
)

// BenchmarkLimitForEachOwner lets each service lose three pods to an elastic gang of 512. The steps do not count the
// work of Accept, so it compares that hook with PDBs that say the same.
func BenchmarkLimitForEachOwner(b *testing.B) {
	const limit = 3
	s := site.Site{Seed: 1, Nodes: 500, NodesPerRack: 16, WithPDB: 100}
	state, g := s.State(), s.Gang(site.Equal, 512, 4)
	g.MinCount = 64
	for _, pdb := range state.DisruptionBudgets {
		pdb.Allowed = limit
	}
	for _, way := range []string{"PDBs", "Accept"} {
		e := preemption.Evaluator{Budgets: preemption.BudgetsRespected}
		if way == "Accept" {
			state.DisruptionBudgets = nil
			e = preemption.Evaluator{Accept: preemption.VictimsPerOwner(func(string, preemption.Owner) int { return limit })}
		}
		c := fixture.NewCluster(b, state)
		b.Run(way, func(b *testing.B) {
			for b.Loop() {
				r, err := e.PreemptGroup(b.Context(), c, g, nil)
				if err != nil {
					b.Fatal(err)
				}
				b.ReportMetric(float64(countPlaced(r.Assignments)), "members")
			}
		})
	}
}
