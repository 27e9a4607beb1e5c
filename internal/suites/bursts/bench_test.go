package bursts

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// BenchmarkServices counts the harm of bursts. Its seeds are fixed, so -benchtime 1x is enough.
func BenchmarkServices(b *testing.B) {
	for _, burst := range append(bursts, mostOfANode) {
		b.Run(burst.name, func(b *testing.B) {
			var sample, allNodes, remembering harm
			for b.Loop() {
				sample, allNodes, remembering = burst.compare(b)
			}
			for name, h := range map[string]harm{"sample": sample, "all": allNodes, "recent": remembering} {
				b.ReportMetric(float64(h.down), "down/"+name)
				b.ReportMetric(float64(h.hit), "hit/"+name)
				b.ReportMetric(float64(h.victims), "victims/"+name)
			}
		})
	}
}

// BenchmarkRecentVictims compares a decision on 5,000 nodes with one on a sample, in the middle of a long burst.
func BenchmarkRecentVictims(b *testing.B) {
	for _, count := range []int{100, 10000} {
		b.Run(fmt.Sprint(count), func(b *testing.B) {
			earlier := burst{nodes: 5000, preemptors: 100, millicores: 1000}
			state := earlier.cluster(rand.New(rand.NewPCG(1, 3)))
			c := fixture.NewCluster(b, state)
			var recent []*preemption.Pod
			for i := range count {
				recent = append(recent, predecessor(state.Pods[i*len(state.Pods)/count]))
			}
			recent = append(recent, earlier.play(b, c, preemption.Evaluator{}, true)...)
			besideASample(b, c, recent[len(recent)-count:])
		})
	}
	b.Run("no other will do", func(b *testing.B) {
		state := burst{nodes: 5000}.cluster(rand.New(rand.NewPCG(1, 3)))
		// The cheapest pod of each node is the last replica of a service.
		var recent []*preemption.Pod
		for _, n := range state.Nodes {
			n.Allocatable[preemption.CPU] += 1000
			last := &preemption.Pod{
				Name: n.Name, NodeName: n.Name, Priority: -1, Owner: preemption.Owner{Kind: "ReplicaSet", Name: n.Name},
				Requests: preemption.Resources{preemption.CPU: 1000},
			}
			state.Pods = append(state.Pods, last)
			recent = append(recent, predecessor(last))
		}
		besideASample(b, fixture.NewCluster(b, state), recent)
	})
}

func predecessor(p *preemption.Pod) *preemption.Pod {
	return &preemption.Pod{Name: p.Name + "-evicted", Owner: p.Owner}
}

// besideASample times 50 decisions that evict, on either side. Each is carried out, and the list keeps its length.
func besideASample(b *testing.B, c *preemption.Cluster, recent []*preemption.Pod) {
	const decisions = 50
	timed := func(e preemption.Evaluator) (took time.Duration) {
		c := c.Clone()
		for i, evicting := 1000, 0; evicting < decisions; i++ {
			pod := urgent(i, 1000)
			start := time.Now()
			r, err := e.Preempt(b.Context(), c, pod)
			elapsed := time.Since(start)
			check(b, err)
			if r.Outcome == preemption.OutcomePreempt {
				took += elapsed
				evicting++
			}
			carryOut(b, c, r)
			e.RecentVictims = append(e.RecentVictims, r.Delete...)[len(r.Delete):]
		}
		return took
	}
	var ours, sample time.Duration
	for b.Loop() {
		ours += timed(preemption.Evaluator{RecentVictims: recent})
		sample += timed(preemption.Evaluator{Sampling: preemption.DefaultSampling(rand.New(rand.NewPCG(1, 4)).IntN)})
	}
	b.ReportMetric(float64(ours)/float64(decisions*b.N), "ns/op")
	b.ReportMetric(float64(sample)/float64(ours), "times-faster")
}
