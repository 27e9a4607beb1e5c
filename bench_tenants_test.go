package preemption

import (
	"fmt"
	"math/rand"
	"testing"
)

// lender is the queue that the benchmarks' preemptors are in.
const lender = "leaf-1"

// tenantState is gpuState with 200 queues: 4 roots, 16 below them and 180 leaves. A tenth of the
// leaves borrow half of what they use, and the lender is guaranteed all that. The other leaves use
// their guarantee. Pods have a queue in runs of four; the borrowers have that share of the runs.
func tenantState(nodes int, borrowersShare float64) ClusterState {
	s, r := gpuState(nodes, 0, false), rand.New(rand.NewSource(3))
	for i := range 20 {
		s.Queues = append(s.Queues, &Queue{Name: fmt.Sprint("inner-", i)})
		if i >= 4 {
			s.Queues[i].Parent = fmt.Sprint("inner-", i%4)
		}
	}
	for i := range 180 {
		s.Queues = append(s.Queues, &Queue{Name: fmt.Sprint("leaf-", i), Parent: fmt.Sprint("inner-", 4+i%16), Guarantee: Resources{benchGPU: 0}})
	}
	leaves, leaf := s.Queues[20:], 0
	for i, p := range s.Pods {
		if i%30%4 == 0 {
			if leaf = 10 * r.Intn(18); r.Float64() >= borrowersShare {
				leaf += 1 + r.Intn(9)
			}
		}
		p.Queue = leaves[leaf].Name
		leaves[leaf].Guarantee[benchGPU] += p.Requests[benchGPU]
	}
	for i := 0; i < len(leaves); i += 10 {
		borrowed := leaves[i].Guarantee[benchGPU] / 2
		leaves[i].Guarantee[benchGPU] -= borrowed
		leaves[1].Guarantee[benchGPU] += borrowed
	}
	return s
}

func inLender(pods []*Pod) []*Pod {
	for _, p := range pods {
		p.Queue, p.Priority = lender, 0
	}
	return pods
}

// BenchmarkTenants times decisions and updates with queues on 5,000 nodes of 30 pods, in 125 racks,
// and reclaim on a tenth and ten times of that.
func BenchmarkTenants(b *testing.B) {
	s := tenantState(5000, 0.3)
	c, pods := gpuCluster(b, s), inLender(gpuPreemptors(0))
	b.Run("reclaim/Preempt", func(b *testing.B) { preemptInTurn(b, &Evaluator{}, c, pods, nil) })
	b.Run("reclaim/Examine", func(b *testing.B) { examineInTurn(b, &Evaluator{}, c, pods) })
	b.Run("reclaim/Preempt-best", func(b *testing.B) { preemptInTurn(b, &Evaluator{Victims: VictimsBest}, c, pods, nil) })
	b.Run("reclaim/Examine-best", func(b *testing.B) { examineInTurn(b, &Evaluator{Victims: VictimsBest}, c, pods) })
	b.Run("reclaim-few-borrowed/Preempt", func(b *testing.B) { preemptInTurn(b, &Evaluator{}, gpuCluster(b, tenantState(5000, 0.1)), pods, nil) })
	b.Run("reclaim-few-borrowed/Examine", func(b *testing.B) { examineInTurn(b, &Evaluator{}, gpuCluster(b, tenantState(5000, 0.1)), pods) })

	// A borrower has no claim, and evicts in its own queue.
	own := gpuPreemptors(0)
	for _, p := range own {
		p.Queue = "leaf-0"
	}
	b.Run("own-queue/Preempt", func(b *testing.B) { preemptInTurn(b, &Evaluator{}, c, own, nil) })
	b.Run("own-queue/Examine", func(b *testing.B) { examineInTurn(b, &Evaluator{}, c, own) })

	borrowers := gpuGang(false)
	for _, m := range borrowers.Members {
		m.Queue = "leaf-0"
	}
	lenders := gpuGang(false)
	inLender(lenders.Members)
	b.Run("default-planner/lender", func(b *testing.B) { preemptGang(b, &Evaluator{}, c, lenders, nil) })
	b.Run("default-planner/borrower", func(b *testing.B) { preemptGang(b, &Evaluator{}, c, borrowers, nil) })

	plain := gpuState(5000, 0, false)
	for _, x := range []struct {
		name  string
		state ClusterState
	}{{"queues", s}, {"no-queues", plain}} {
		c, r := gpuCluster(b, x.state), rand.New(rand.NewSource(2))
		g, confined := gpuGang(false), gpuGang(false)
		if confined.Within = "rack"; x.state.Queues != nil {
			inLender(g.Members)
			inLender(confined.Members)
		}
		b.Run(x.name+"/gang", func(b *testing.B) { preemptGang(b, &Evaluator{}, c, g, BestPlacement{}) })
		b.Run(x.name+"/gang-within-rack", func(b *testing.B) { preemptGang(b, &Evaluator{}, c, confined, BestPlacement{}) })
		b.Run(x.name+"/pod-replaced", func(b *testing.B) {
			for b.Loop() {
				replacePod(b, c, x.state.Pods[r.Intn(len(x.state.Pods))])
			}
		})
	}
	for _, nodes := range []int{500, 5000, 50_000} {
		b.Run(fmt.Sprint("nodes=", nodes), func(b *testing.B) {
			c, size := measured(b, tenantState(nodes, 0.3))
			b.ReportAllocs()
			preemptInTurn(b, &Evaluator{}, c, pods, nil)
			b.ReportMetric(float64(size)/1e6, "cluster-MB")
		})
	}
}
