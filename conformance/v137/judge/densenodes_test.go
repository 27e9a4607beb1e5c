package judge

import (
	"maps"
	"math/rand/v2"
	"testing"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"

	"example.com/preemption"
	"example.com/preemption/conformance/objects"
	"example.com/preemption/internal/testkit/cputime"
	"example.com/preemption/internal/testkit/golden"
	"example.com/preemption/internal/testkit/replay"
	"example.com/preemption/internal/testkit/workload"
)

// BenchmarkDenseNodes times the zero Evaluator beside the dry runs and choice of DefaultPreemption with its default sample,
// on nodes with many pods of unequal requests. Run it with -cpu 1 -benchtime 1x.
func BenchmarkDenseNodes(b *testing.B) {
	for _, row := range []struct {
		name        string
		nodes       workload.Dense
		percent     int64
		avoidsBatch bool
	}{
		{name: "one-priority", nodes: workload.Dense{Nodes: 1000, LeastPods: 60, MostPods: 110, Flat: true}, percent: 25},
		{name: "anti-affinity", nodes: workload.Dense{Nodes: 1000, LeastPods: 60, MostPods: 110}, percent: 12, avoidsBatch: true},
		{name: "pdbs", nodes: workload.Dense{Nodes: 1000, LeastPods: 60, MostPods: 110, PDBs: true}, percent: 50},
		{name: "packed", nodes: workload.Dense{Nodes: 100, LeastPods: 200, MostPods: 250, Storage: true}, percent: 25},
		{name: "ten-nodes", nodes: workload.Dense{Nodes: 10, LeastPods: 60, MostPods: 110, Storage: true}, percent: 25},
	} {
		b.Run(row.name, func(b *testing.B) {
			c := row.nodes.Case(row.percent, seed)
			if row.avoidsBatch {
				avoidBatchPods(&c)
			}
			compareProcessorTimes(b, &c)
		})
	}
}

func avoidBatchPods(c *golden.Case) {
	batch := &golden.Selector{MatchLabels: map[string]string{"batch": "true"}}
	term := golden.PodTerm{TopologyKey: "kubernetes.io/hostname", Selector: batch, NamespaceSelector: &golden.Selector{}}
	c.Preemptor.Affinity = &golden.Affinity{AntiPod: &golden.PodAffinity{Required: []golden.PodTerm{term}}}
}

// compareProcessorTimes lets both sides decide for five pods, with 90 to 110% of the preemptor's CPUs. Nothing is carried out.
func compareProcessorTimes(b *testing.B, c *golden.Case) {
	ctx, offsets := klog.NewContext(b.Context(), logr.Discard()), rand.New(rand.NewPCG(seed, 2))
	s, err := newScheduler(ctx, c, false)
	check(b, err)
	cluster, err := preemption.NewCluster(stateWithOwners(b, c))
	check(b, err)
	decide := func(p *golden.Pod) {
		pod, err := replay.Pod(p)
		check(b, err)
		r, err := new(preemption.Evaluator).Preempt(ctx, cluster, pod)
		if check(b, err); r.Outcome != preemption.OutcomePreempt {
			b.Fatalf("%s has the outcome %v", pod, r.Outcome)
		}
	}
	decide(&c.Preemptor) // it builds indexes
	var ours, theirs cputime.Sum
	for b.Loop() {
		for i := range 5 {
			p := replica(c.Preemptor, i)
			p.Requests = maps.Clone(p.Requests)
			p.Requests["cpu"] = p.Requests["cpu"] * int64(90+5*i) / 100
			ours.Add(b, func() { decide(p) })

			s.preemptor = objects.Pod(p)
			f, err := s.filter(ctx)
			check(b, err)
			nodes := int32(len(f.potential))
			_, num := s.window.DefaultPreemption.GetOffsetAndNumCandidates(nodes)
			theirs.Add(b, func() {
				candidates, _, err := s.window.Evaluator.DryRunPreemption(ctx, f.state, s.preemptor, f.potential, s.budgets, offsets.Int32N(nodes), num)
				check(b, err)
				s.window.Evaluator.SelectCandidate(ctx, candidates)
			})
		}
	}
	b.ReportMetric(float64(ours)/float64(5*b.N), "ns/op")
	b.ReportMetric(float64(theirs)/float64(ours), "times-faster")
}
