package main

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"example.com/preemption/internal/testkit/cputime"
)

// BenchmarkPass times the first pass over 10,000 pending pods of 100 services. Each of the 5,000 nodes has 32 cores, and runs
// ten pods of three cores. In the last row, only the highest 500 pending pods outrank those.
func BenchmarkPass(b *testing.B) {
	for _, row := range []struct {
		name           string
		cpus           func(*rand.Rand) int64
		higher         int
		bound, evicted int
	}{
		{name: "equal refused pods", cpus: func(*rand.Rand) int64 { return 4 }},
		{name: "refused pods of random sizes", cpus: func(rng *rand.Rand) int64 { return 3 + rng.Int64N(28) }},
		{name: "all fit", cpus: func(*rand.Rand) int64 { return 1 }, bound: 10_000},
		{name: "500 preempt", cpus: func(*rand.Rand) int64 { return 4 }, higher: 500, evicted: 500},
	} {
		b.Run(row.name, func(b *testing.B) {
			var spent cputime.Sum
			for range b.N {
				h, rng := newHarness(5000, 32), rand.New(rand.NewPCG(1, 1))
				for i := range 50_000 {
					h.run(withCPUs(3, pod(fmt.Sprint("s", i/50), i, 100)), i%5000)
				}
				for i := range 10_000 {
					p := withCPUs(row.cpus(rng), pod(fmt.Sprint("new", i/100), i, 10))
					if i < row.higher {
						p.Priority = 1000
					}
					h.create(p)
				}
				spent.Add(b, func() { h.step() })
				if len(h.bound) != row.bound || len(h.evicted) != row.evicted {
					b.Fatalf("%d pods are bound, and %d evicted", len(h.bound), len(h.evicted))
				}
			}
			spent.Report(b)
		})
	}
}
