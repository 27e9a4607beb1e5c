package api_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// Preempt skips nodes by their pods' priorities and costs. The top priority is that of the first
// listed pod, which a custom Compare or a group's priority can make any of the victims.
func TestCostAfterATopPriorityThatIsNotTheHighest(t *testing.T) {
	for seed := range uint64(400) {
		r := rand.New(rand.NewPCG(seed, 1))
		e := &preemption.Evaluator{Orders: []preemption.Order{preemption.LowestHighestPriority, preemption.LowestCost}}
		grouped := seed%2 == 0
		if !grouped {
			e.Compare = func(a, b *preemption.Victim) int { return preemption.CompareImportance(b, a) }
		}
		s := preemption.ClusterState{Release: preemption.Release137}
		for i := range 12 {
			p := podOnGPUs(fmt.Sprint("p", i), fmt.Sprint("n", i/3), r.Int32N(5), 1)
			p.Cost = r.Int64N(9)
			if i%3 == 0 {
				s.Nodes = append(s.Nodes, gpuNode(p.NodeName, 3))
			}
			if grouped && r.IntN(2) == 0 {
				p.Group = p.Name
				s.PodGroups = append(s.PodGroups, &preemption.PodGroup{Name: p.Group, Priority: r.Int32N(5), DisruptionMode: preemption.DisruptAll})
			}
			s.Pods = append(s.Pods, p)
		}
		mustPreempt(t, e, fixture.NewCluster(t, s), podOnGPUs("new", "", 9, 2)) // compares with Examine
	}
}
