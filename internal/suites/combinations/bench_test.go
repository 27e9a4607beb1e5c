package combinations

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// These benchmarks report ratios of two decisions that are timed in the same run.

// compare reports the least time of one decision as a multiple of the least time of another.
func compare(b *testing.B, unit string, decision, yardstick func() error) {
	least := []time.Duration{math.MaxInt64, math.MaxInt64}
	for b.Loop() {
		for i, f := range list(decision, yardstick) {
			began := time.Now()
			if err := f(); err != nil {
				b.Fatal(err)
			}
			least[i] = min(least[i], time.Since(began))
		}
	}
	b.ReportMetric(least[0].Seconds()*1000, "ms")
	b.ReportMetric(float64(least[0])/float64(least[1]), unit)
}

func deciding(b *testing.B, e preemption.Evaluator, c *preemption.Cluster, p *preemption.Pod) func() error {
	return func() error {
		_, err := e.Preempt(b.Context(), c, p)
		return err
	}
}

func planning(b *testing.B, e preemption.Evaluator, c *preemption.Cluster, g *preemption.Gang,
	planner preemption.Planner) func() error {
	return func() error {
		_, err := e.PreemptGroup(b.Context(), c, g, planner)
		return err
	}
}

// A refusal is held against that of one member. If one member alone gets a place, it is held against the largest
// gang that gets a plan.
func BenchmarkRefusal(b *testing.B) {
	for _, h := range hopelessGangs(700) {
		b.Run(h.name, func(b *testing.B) {
			c, job := fixture.NewCluster(b, h.state), h.gang(h.workers)
			refusal := planning(b, h.evaluator, c, job, nil)
			if h.workers == 16 {
				compare(b, "x-member", refusal, deciding(b, h.evaluator, c, job.Members[0]))
			} else {
				compare(b, "x-plan", refusal, planning(b, h.evaluator, c, h.gang(h.workers-1), nil))
			}
		})
	}
}

// A gang whose second role has a quarter as many members as the first is held against one with a single server.
func BenchmarkSecondRole(b *testing.B) {
	for _, nodes := range list(600, 2000) {
		c := fixture.NewCluster(b, lentOut(manyMachines(nodes, 16), int64(4*nodes), int64(4*nodes), 1))
		job := func(servers int) *preemption.Gang {
			return gang("job", 0, append(role(servers, "server", gpus(4), nil),
				role(nodes/4, "worker", gpus(8), nil)...)...)
		}
		for _, planner := range bothPlanners {
			b.Run(fmt.Sprintf("%d/%T", nodes, planner), func(b *testing.B) {
				compare(b, "x-one-server", planning(b, byDefault, c, job(nodes/16), planner),
					planning(b, byDefault, c, job(1), planner))
			})
		}
	}
}

// The best victims by cost are held against the default, on 200 nodes. Small pods of the preemptor's
// team, or of its sibling, use the whole guarantee of their parent.
func BenchmarkBestVictimsByCost(b *testing.B) {
	for _, guarantees := range []struct {
		name, small           string
		parent, team, sibling int64
	}{
		{"its own guarantee", "lab", 400, 100, 300},
		{"a parent that caps", "lab", 400, 100, 350},
		{"its parent's guarantee", "ads", 400, 4, 396},
	} {
		s := state{Nodes: manyMachines(200, 1), Queues: list(queue("ml", gpus(guarantees.parent)),
			below("ml", queue("ads", gpus(guarantees.team))),
			below("ml", queue("lab", gpus(guarantees.sibling))), queue("web", nil))}
		s.Pods = slices.Concat(onEach(s.Nodes, 2, guarantees.small, 0, gpus(1)), onEach(s.Nodes, 3, "web", 0, gpus(2)))
		for i, p := range s.Pods {
			p.Cost = p.Requests[gpu] * int64(120+i*7919%3600)
		}
		b.Run(guarantees.name, func(b *testing.B) {
			c, p, best := fixture.NewCluster(b, s), pod("train", "ads", "", 1, gpus(8)), byCost
			best.Victims = preemption.VictimsBest
			compare(b, "x-default", deciding(b, best, c, p), deciding(b, byDefault, c, p))
		})
	}
}

// Waiting for moves is held against a gang of a quarter of the size. Each member waits for three moves, which are
// marked for all its gang's nodes. A ratio near 4 is linear.
func BenchmarkWaitingForMoves(b *testing.B) {
	waiting := func(members int) func() error {
		s := state{Nodes: manyMachines(members, members)}
		var all []string
		var job []*preemption.Pod
		for _, n := range s.Nodes {
			all, job = append(all, n.Name), append(job, nominee("job-"+n.Name, "", n.Name, 0, gpus(8)))
		}
		for _, p := range onEach(s.Nodes, 3, "", 0, gpus(1)) {
			p.AwaitedOn = all
			s.Pods = append(s.Pods, evicted(p))
		}
		s.Pods = append(s.Pods, job...)
		return planning(b, byDefault, fixture.NewCluster(b, s), gang("job", 0, job...), nil)
	}
	compare(b, "x-quarter", waiting(1000), waiting(250))
}
