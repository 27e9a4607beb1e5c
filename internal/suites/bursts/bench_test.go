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
				sample, allNodes, remembering, _ = burst.compare(b)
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
			besideASample(b, c, preemption.Evaluator{RecentVictims: recent[len(recent)-count:]}, 1000)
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
		besideASample(b, fixture.NewCluster(b, state), preemption.Evaluator{RecentVictims: recent}, 1000)
	})
}

// BenchmarkLastReplicas compares a decision on 5,000 nodes with one on a sample. The scheduler has been running, so
// the index of replicas is built. "The first decision" builds it.
func BenchmarkLastReplicas(b *testing.B) {
	e := preemption.Evaluator{SpareLastReplicas: true}
	state := burst{nodes: 5000}.cluster(rand.New(rand.NewPCG(1, 3)))
	compare := func(name string, millicores int64) {
		b.Run(name, func(b *testing.B) {
			c := fixture.NewCluster(b, state)
			burst{preemptors: 50, millicores: millicores}.play(b, c, e, false)
			besideASample(b, c, e, millicores)
		})
	}
	compare("a small pod", 1000)
	compare("most of a node", 12000)
	for _, p := range state.Pods {
		p.Owner.Name = p.Name
	}
	compare("no replica is spare", 1000)
	b.Run("the first decision", func(b *testing.B) {
		for b.Loop() {
			b.StopTimer()
			c := fixture.NewCluster(b, state)
			b.StartTimer()
			_, err := e.Preempt(b.Context(), c, urgent(0, 1000))
			check(b, err)
		}
	})
}

// BenchmarkMixedCluster compares a small pod's decision on 5,000 nodes with one on a sample. A fifth of the workloads
// have unique pods, a tenth are Jobs, and one pod in twenty is not ready.
func BenchmarkMixedCluster(b *testing.B) {
	r := rand.New(rand.NewPCG(1, 3))
	state, kinds := burst{nodes: 5000}.cluster(r), make(map[string]string)
	for _, p := range state.Pods {
		if kinds[p.Owner.Name] == "" {
			kinds[p.Owner.Name] = drawKind(r)
		}
		p.Owner.Kind = kinds[p.Owner.Name]
		p.Unique, p.NotReady = hasUniquePods(p.Owner.Kind), r.IntN(20) == 0
	}
	ties := preemption.DefaultSampling(r.IntN)
	ties.TiesOnly = true
	compare := func(name string, e preemption.Evaluator, remembers bool) {
		b.Run(name, func(b *testing.B) {
			c := fixture.NewCluster(b, state)
			recent := burst{preemptors: 50, millicores: 1000}.play(b, c, e, remembers)
			if remembers {
				e.RecentVictims = recent
			}
			besideASample(b, c, e, 1000)
		})
	}
	compare("SpareLastReplicas", preemption.Evaluator{SpareLastReplicas: true}, false)
	compare("with RecentVictims", preemption.Evaluator{SpareLastReplicas: true}, true)
	compare("TiesOnly", preemption.Evaluator{Sampling: ties}, false)
	compare("all three", preemption.Evaluator{SpareLastReplicas: true, Sampling: ties}, true)
	for _, p := range state.Pods {
		p.Owner, p.Unique = preemption.Owner{Kind: "StatefulSet", Name: p.Name}, true
	}
	compare("no pod is spare", preemption.Evaluator{SpareLastReplicas: true, Sampling: ties}, true)
}

// BenchmarkUpdateOfAReplica replaces the oldest pod of a workload of 50,000, which is the index's worst case.
func BenchmarkUpdateOfAReplica(b *testing.B) {
	for _, indexed := range []bool{false, true} {
		b.Run(fmt.Sprint("SpareLastReplicas=", indexed), func(b *testing.B) {
			const replicas = 50_000
			state := burst{nodes: 5000}.cluster(rand.New(rand.NewPCG(1, 3)))
			for i, p := range state.Pods {
				p.Owner, p.Start = preemption.Owner{}, time.Unix(int64(1+i), 0)
				if i < replicas {
					p.Owner = preemption.Owner{Kind: "ReplicaSet", Name: "large"}
				}
			}
			c := fixture.NewCluster(b, state)
			e := preemption.Evaluator{SpareLastReplicas: indexed}
			_, err := e.Preempt(b.Context(), c, urgent(0, 1000))
			check(b, err)
			for i := 0; b.Loop(); i++ {
				replacement := *state.Pods[i%replicas]
				replacement.Start = time.Unix(int64(1e6+i), 0)
				if err := c.UpdatePod(&replacement); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func predecessor(p *preemption.Pod) *preemption.Pod {
	return &preemption.Pod{Name: p.Name + "-evicted", Owner: p.Owner}
}

// besideASample times 50 decisions that evict, on either side. Each is carried out, and the list keeps its length.
func besideASample(b *testing.B, c *preemption.Cluster, sparing preemption.Evaluator, millicores int64) {
	const decisions = 50
	timed := func(e preemption.Evaluator) (took time.Duration) {
		c := c.Clone()
		for i, evicting := 1000, 0; evicting < decisions; i++ {
			pod := urgent(i, millicores)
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
		ours += timed(sparing)
		sample += timed(preemption.Evaluator{Sampling: preemption.DefaultSampling(rand.New(rand.NewPCG(1, 4)).IntN)})
	}
	b.ReportMetric(float64(ours)/float64(decisions*b.N), "ns/op")
	b.ReportMetric(float64(sample)/float64(ours), "times-faster")
}
