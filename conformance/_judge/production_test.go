package judge

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"

	"example.com/preemption"
	"example.com/preemption/conformance/objects"
	"example.com/preemption/internal/testkit/golden"
	"example.com/preemption/internal/testkit/replay"
	"example.com/preemption/internal/testkit/workload"
)

// BenchmarkProductionPods times Preempt beside the dry runs and choice of DefaultPreemption with its default
// sample. Each side carries out every decision before the next. The library's time includes its filters, Commit
// and the updates, while upstream's leaves out PreFilter, Filter and its cache. Run it with -benchtime 3x.
func BenchmarkProductionPods(b *testing.B) {
	const decisions = 300 // in an op; only 500 nodes can take a pod with anti-affinity to its own app
	c := workload.Production(5000, seed)
	state, err := replay.State(&c, replay.Releases[Release])
	check(b, err)

	for _, p := range workload.ProductionPods() {
		b.Run(p.Name, func(b *testing.B) {
			upstream, found := timeSampled(b, &c, p)
			var ours time.Duration
			for b.Loop() {
				cluster, err := preemption.NewCluster(state)
				check(b, err)
				preemptAndBind(b, cluster, replica(p, decisions), found) // the first use of a label key indexes it
				runtime.GC()
				start := time.Now()
				for i := range decisions {
					preemptAndBind(b, cluster, replica(p, i), found)
				}
				ours += time.Since(start) / decisions
			}
			ours /= time.Duration(b.N)
			b.ReportMetric(float64(ours), "ns/op")
			b.ReportMetric(upstream.Seconds()*1000, "upstream-ms")
			b.ReportMetric(float64(upstream)/float64(ours), "times-faster")
		})
	}
}

// replica returns the i-th pod of a kind. Each has another request, so that no remembered answer serves.
func replica(p golden.Pod, i int) *golden.Pod {
	p.Name = fmt.Sprint(p.Name, "-", i)
	p.UID, p.Requests = p.Name, golden.Resources{"cpu": p.Requests["cpu"] + int64(i)}
	return &p
}

func preemptAndBind(b *testing.B, cluster *preemption.Cluster, p *golden.Pod, upstreamFindsNode bool) {
	pod, err := replay.Pod(p)
	check(b, err)
	check(b, cluster.AddPod(pod))
	r, err := new(preemption.Evaluator).Preempt(b.Context(), cluster, pod)
	check(b, err)
	if (r.Outcome == preemption.OutcomePreempt) != upstreamFindsNode {
		b.Fatalf("%s has the outcome %v, but upstream finds a node: %v", pod, r.Outcome, upstreamFindsNode)
	}
	check(b, cluster.Commit(r))
	for _, victim := range r.Delete {
		check(b, cluster.RemovePod(victim.Namespace, victim.Name))
	}
	if r.Node != nil {
		bound := pod.Clone()
		bound.NodeName = r.Node.Name
		check(b, cluster.UpdatePod(bound))
	}
}

// timeSampled returns the fastest of five decisions by the scheduler, and whether it finds a node.
func timeSampled(b *testing.B, c *golden.Case, p golden.Pod) (fastest time.Duration, found bool) {
	ctx := klog.NewContext(b.Context(), logr.Discard())
	s, err := newScheduler(ctx, c, false)
	check(b, err)
	offsets := rand.New(rand.NewPCG(seed, 2))
	fastest = time.Hour
	for i := range 5 {
		s.preemptor = objects.Pod(replica(p, i))
		f, err := s.filter(ctx)
		check(b, err)
		nodes := int32(len(f.potential))
		_, num := s.window.DefaultPreemption.GetOffsetAndNumCandidates(nodes)
		runtime.GC()
		start := time.Now()
		candidates, _, err := s.window.Evaluator.DryRunPreemption(ctx, f.state, s.preemptor, f.potential, s.budgets, offsets.Int32N(nodes), num)
		check(b, err)
		best := s.window.Evaluator.SelectCandidate(ctx, candidates)
		fastest = min(fastest, time.Since(start))

		found = best != nil
		if found {
			for _, victim := range best.Victims().Pods {
				check(b, s.contents.RemovePod(s.logger, victim))
			}
			s.preemptor.Spec.NodeName = best.Name()
			check(b, s.contents.AddPod(s.logger, s.preemptor))
			check(b, s.contents.UpdateSnapshot(s.logger, s.snapshot))
		}
	}
	return fastest, found
}

func check(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}
