package simulate

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"example.com/preemption"
)

// BenchmarkFewestStranded times the order first and last, beside Examine, on 5,000 nodes of 30
// pods whose GPUs are all taken.
func BenchmarkFewestStranded(b *testing.B) {
	const gpu = "example.com/gpu"
	r := rand.New(rand.NewPCG(1, 1))
	var s preemption.ClusterState
	for i := range 5000 {
		n := &preemption.Node{Name: fmt.Sprint("n", i), Allocatable: preemption.Resources{preemption.CPU: 96000, gpu: 8, preemption.PodCount: 110}}
		s.Nodes = append(s.Nodes, n)
		for j := range 30 {
			p := &preemption.Pod{Name: fmt.Sprint(i, "-", j), NodeName: n.Name, Priority: 100 * r.Int32N(8), Start: time.Unix(r.Int64N(1e6), 0),
				Requests: preemption.Resources{preemption.CPU: 2900 + 100*r.Int64N(4)}}
			if j < 8 {
				p.Requests[gpu] = 1
			}
			s.Pods = append(s.Pods, p)
		}
	}
	c, err := preemption.NewCluster(s)
	if err != nil {
		b.Fatal(err)
	}
	p := &preemption.Pod{Name: "new", Priority: 1000, Requests: preemption.Resources{preemption.CPU: 16000, gpu: 4}}
	for _, x := range []struct {
		name   string
		orders []preemption.Order
	}{
		{"first", append([]preemption.Order{FewestStranded(c)}, preemption.DefaultOrders()...)},
		{"last", append(preemption.DefaultOrders(), FewestStranded(c))},
	} {
		b.Run(x.name, func(b *testing.B) {
			for b.Loop() {
				if _, err := (&preemption.Evaluator{Orders: x.orders}).Preempt(b.Context(), c, p); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
	b.Run("Examine", func(b *testing.B) {
		for b.Loop() {
			if _, err := new(preemption.Evaluator).Examine(b.Context(), c, p); err != nil {
				b.Fatal(err)
			}
		}
	})
}
