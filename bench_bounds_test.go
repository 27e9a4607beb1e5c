package preemption

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
)

// BenchmarkShortcuts has a case for each shortcut that gains little on ordinary clusters. Before you delete
// one of these shortcuts, run its case with and without it.
func BenchmarkShortcuts(b *testing.B) {
	SkipUnlessLarge(b)
	pods := []*Pod{asking(4, 8), asking(16, 32), asking(48, 96)}
	everyPod := func(*Pod, *Victim, *Node) bool { return true }

	b.Run("prices", func(b *testing.B) {
		s := workload{nodes: 200, pods: 110}.state(benchSeed)
		e := &Evaluator{Victims: VictimsBest}
		preemptInTurn(b, e, gpuCluster(b, s), []*Pod{asking(80, 160)}, nil)
	})
	b.Run("borrowedEnough", func(b *testing.B) {
		preemptInTurn(b, &Evaluator{}, gpuCluster(b, smallLoans(1000)), inLender(gpuPreemptors(0)[:1]), nil)
	})
	b.Run("worseFrom", func(b *testing.B) {
		preemptInTurn(b, &Evaluator{Eligible: everyPod}, gpuCluster(b, spentBudgets(1000, 50, 0)), []*Pod{asking(8, 16)}, nil)
	})
	b.Run("leastCost", func(b *testing.B) {
		s := adapted(2000, 50, func(_ *rand.Rand, p *Pod) { p.Cost = p.Requests[CPU] })
		e := &Evaluator{Eligible: everyPod, Orders: slices.Insert(DefaultOrders(), 1, LowestCost)}
		preemptInTurn(b, e, gpuCluster(b, s), pods, nil)
	})

	// Before each decision, a PDB with pods on most nodes allows its last eviction, or gets it back.
	b.Run("refreshes", func(b *testing.B) {
		s := spentBudgets(2000, 50, 0)
		s.DisruptionBudgets = s.DisruptionBudgets[:1]
		c, pdb := gpuCluster(b, s), *s.DisruptionBudgets[0]
		preemptInTurn(b, &Evaluator{}, c, pods, func() {
			pdb.Allowed = 1 - pdb.Allowed
			changed := pdb
			if err := c.SetBudget(&changed); err != nil {
				b.Fatal(err)
			}
		})
	})
}

// smallLoans gives each node to a queue that borrows one GPU. Only the last queue borrows two.
func smallLoans(nodes int) ClusterState {
	s := gpuState(nodes, 0, false)
	for _, p := range s.Pods {
		p.Queue = p.NodeName
	}
	for i := range nodes {
		s.Queues = append(s.Queues, &Queue{Name: fmt.Sprint("n", i), Guarantee: Resources{benchGPU: 7}})
	}
	s.Queues[nodes-1].Guarantee[benchGPU] = 6
	s.Queues = append(s.Queues, &Queue{Name: lender, Guarantee: Resources{benchGPU: int64(nodes)}})
	return s
}
