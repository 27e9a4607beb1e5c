package preemption_test

import (
	"fmt"
	"runtime"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/replay"
	"example.com/preemption/internal/testkit/workload"
)

// BenchmarkProductionScale shows how decisions for pods with affinity and topology spread grow
// with the cluster. conformance/v137 compares the same pods with kube-scheduler.
func BenchmarkProductionScale(b *testing.B) {
	for _, nodes := range []int{500, 5000} {
		c := workload.Production(nodes, 1)
		state, err := replay.State(&c, preemption.Release137)
		if err != nil {
			b.Fatal(err)
		}
		cluster, err := preemption.NewCluster(state)
		if err != nil {
			b.Fatal(err)
		}
		for _, p := range workload.ProductionPods() {
			b.Run(fmt.Sprintf("%s/nodes=%d", p.Name, nodes), func(b *testing.B) {
				preemptor, err := replay.Pod(&p)
				if err != nil {
					b.Fatal(err)
				}
				decide := func() {
					preemptor = preemptor.Clone()
					preemptor.Requests[preemption.CPU] ^= 1
					if _, err := new(preemption.Evaluator).Preempt(b.Context(), cluster, preemptor); err != nil {
						b.Fatal(err)
					}
				}
				decide() // the first use of a label key indexes it
				runtime.GC()
				b.ReportAllocs()
				for b.Loop() {
					decide()
				}
			})
		}
	}
}
