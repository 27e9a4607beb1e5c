package main

import (
	"math/rand/v2"
	"os"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/trace"
)

// BenchmarkSingleGPUs times the decisions for 1,000 urgent pods, on all nodes and on a sample of a tenth. Each way
// has its own cluster, and both follow the decisions on all nodes. OPENB_DIR names the folder of the real trace.
func BenchmarkSingleGPUs(b *testing.B) {
	const pods = 1000
	must := func(err error) {
		if err != nil {
			b.Fatal(err)
		}
	}
	var onAll, onSample time.Duration
	for b.Loop() {
		random := rand.New(rand.NewPCG(1, 0))
		all, sample := evaluator(false), evaluator(false)
		sample.Sampling = preemption.DefaultSampling(rand.New(rand.NewPCG(2, 0)).IntN)
		w, err := newWorld(trace.Source(os.Getenv("OPENB_DIR")), traceNodes)
		must(err)
		twin, err := newWorld(trace.Source(os.Getenv("OPENB_DIR")), traceNodes)
		must(err)
		for range pods {
			size := &w.pods[random.IntN(len(w.pods))]
			pending, same := w.arrive(size), twin.arrive(size)

			started := time.Now()
			decision, err := all.Preempt(b.Context(), w.cluster, pending)
			onAll += time.Since(started)
			must(err)

			started = time.Now()
			_, err = sample.Preempt(b.Context(), twin.cluster, same)
			onSample += time.Since(started)
			must(err)

			if decision.Node != nil {
				must(w.apply(pending, decision))
				must(twin.apply(same, decision))
			}
		}
	}
	b.ReportMetric(float64(onAll.Microseconds())/float64(pods*b.N), "µs/decision")
	b.ReportMetric(float64(onSample)/float64(onAll), "times-faster")
}
