package judge

import (
	"context"
	"math/rand/v2"
	"runtime"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"

	"example.com/preemption"
	"example.com/preemption/conformance/objects"
	"example.com/preemption/internal/testkit/replay"
	"example.com/preemption/internal/testkit/workload"
)

// BenchmarkProductionPods times Preempt, with the preparation of its filters, beside the dry run
// and choice of DefaultPreemption with its default sample. Upstream's PreFilter and Filter phases
// are not timed. An op is one decision of the library.
func BenchmarkProductionPods(b *testing.B) {
	ctx := klog.NewContext(b.Context(), logr.Discard())
	c := workload.Production(5000, seed)
	state, err := replay.State(&c, replay.Releases[Release])
	check(b, err)
	cluster, err := preemption.NewCluster(state)
	check(b, err)
	s, err := newScheduler(ctx, &c, false)
	check(b, err)

	for _, p := range workload.ProductionPods() {
		b.Run(p.Name, func(b *testing.B) {
			s.preemptor = objects.Pod(&p)
			upstream, found := s.timeSampled(ctx, b)
			preemptor, err := replay.Pod(&p)
			check(b, err)
			decide := func() {
				r, err := new(preemption.Evaluator).Preempt(ctx, cluster, preemptor)
				check(b, err)
				if (r.Outcome == preemption.OutcomePreempt) != found {
					b.Fatalf("outcome %v, but upstream finds a node: %v", r.Outcome, found)
				}
			}
			decide() // the first use of a label key indexes it
			runtime.GC()
			for b.Loop() {
				// Another request each time, so that no remembered answer serves.
				preemptor = preemptor.Clone()
				preemptor.Requests[preemption.CPU] ^= 1
				decide()
			}
			b.ReportMetric(upstream.Seconds()*1000, "upstream-ms")
			b.ReportMetric(float64(upstream)*float64(b.N)/float64(b.Elapsed()), "times-faster")
		})
	}
}

// timeSampled returns the fastest of three searches by the scheduler, and whether it finds a node.
func (s *scheduler) timeSampled(ctx context.Context, b *testing.B) (fastest time.Duration, found bool) {
	f, err := s.filter(ctx)
	check(b, err)
	offsets, nodes := rand.New(rand.NewPCG(seed, 2)), int32(len(f.potential))
	_, num := s.window.DefaultPreemption.GetOffsetAndNumCandidates(nodes)
	fastest = time.Hour
	for range 3 {
		runtime.GC()
		start := time.Now()
		candidates, _, err := s.window.Evaluator.DryRunPreemption(ctx, f.state, s.preemptor, f.potential, s.budgets, offsets.Int32N(nodes), num)
		check(b, err)
		found = s.window.Evaluator.SelectCandidate(ctx, candidates) != nil
		fastest = min(fastest, time.Since(start))
	}
	return fastest, found
}

func check(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}
