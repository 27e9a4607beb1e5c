package preemption

import (
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"
)

// costlyCluster has 5,000 full GPU nodes. A pod costs its GPU minutes since the last checkpoint,
// or a few minutes if it has no GPU.
func costlyCluster(b *testing.B) *Cluster {
	s, r := gpuState(5000, 0, false), rand.New(rand.NewPCG(benchSeed, 1))
	for _, p := range s.Pods {
		p.Cost = 1 + r.Int64N(10) + p.Requests[benchGPU]*r.Int64N(600)
	}
	return gpuCluster(b, s)
}

func benchmarkSettings(b *testing.B, c *Cluster, pods []*Pod, settings []cliffSetting) {
	for _, x := range settings {
		b.Run(x.name, func(b *testing.B) {
			runtime.GC()
			preemptInTurn(b, &x.evaluator, c, pods, nil)
		})
	}
}

// BenchmarkLowestCost compares the built-in order with the same as a custom one, which should take
// at least 10 times as long.
func BenchmarkLowestCost(b *testing.B) {
	custom := Order{"custom cost", func(x, y *Candidate) int { return LowestCost.Compare(x, y) }}
	at := func(i int, o Order) Evaluator { return Evaluator{Orders: slices.Insert(DefaultOrders(), i, o)} }
	benchmarkSettings(b, costlyCluster(b), gpuPreemptors(0), []cliffSetting{
		{"first/built-in", at(0, LowestCost)},
		{"first/custom", at(0, custom)},
		{"after-top-priority/built-in", at(2, LowestCost)},
		{"after-top-priority/custom", at(2, custom)},
	})
}

// BenchmarkAnyPriority compares an Eligible with and without AnyPriority, which should at most
// double the time. The preemptors' priority is in the middle of the running pods'.
func BenchmarkAnyPriority(b *testing.B) {
	pods := gpuPreemptors(0)
	for _, p := range pods {
		p.Priority = 400
	}
	var settings []cliffSetting
	add := func(name string, eligible func(*Pod, *Victim, *Node) bool) {
		settings = append(settings, cliffSetting{name + "/without", Evaluator{Eligible: eligible}},
			cliffSetting{name + "/with", Evaluator{Eligible: eligible, AnyPriority: true}})
	}
	add("all", func(*Pod, *Victim, *Node) bool { return true })
	add("lower-or-equal", func(p *Pod, v *Victim, _ *Node) bool { return v.Pods[0].Priority <= p.Priority })
	add("half", func(_ *Pod, v *Victim, _ *Node) bool { return v.Start().Unix()%2 == 0 })
	add("fifth", func(_ *Pod, v *Victim, _ *Node) bool { return v.Start().Unix()%5 == 0 })
	benchmarkSettings(b, gpuCluster(b, gpuState(5000, 0, false)), pods, settings)
}
