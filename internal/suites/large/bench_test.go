package large

import (
	"fmt"
	"testing"
	"time"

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

// BenchmarkLargeJobs decides beside four jobs that fill the cluster, with small pods on their nodes. A gang needs a
// fifth of the nodes. NewCluster is the yardstick.
func BenchmarkLargeJobs(b *testing.B) {
	stuck := preemption.SpareStuck(time.Unix(1_900_000_000, 0), time.Minute)
	once := func(p *preemption.Pod, v *preemption.Victim, n *preemption.Node) bool {
		return n != v.Nodes[0] || stuck(p, v, n)
	}
	for _, nodes := range []int{5000, 50_000} {
		s := site.Training{Seed: 1, Nodes: nodes, Width: nodes / 4, Beside: true}
		state, g := s.State(), s.Gang(site.Equal, nodes/5, 8)
		c := fixture.NewCluster(b, state)
		b.Run(fmt.Sprint(nodes, "/NewCluster"), func(b *testing.B) {
			for b.Loop() {
				fixture.NewCluster(b, state)
			}
		})
		run := func(name, setting string, e preemption.Evaluator) {
			b.Run(fmt.Sprint(nodes, "/", name, "/", setting), func(b *testing.B) {
				for b.Loop() {
					b.ReportMetric(float64(len(questions[name](b, &e, c, g))), "victims")
				}
			})
		}
		run("pod", "default", preemption.Evaluator{})
		run("pod", "stuck", preemption.Evaluator{Eligible: stuck})
		run("pod", "stuck-once", preemption.Evaluator{Eligible: once})
		run("pod", "filter", evaluatorWith("filter"))
		run("gang", "default", preemption.Evaluator{})
		run("best", "default", preemption.Evaluator{})
		if nodes == 5000 { // it is quadratic
			run("examine", "default", preemption.Evaluator{})
		}
	}
}
