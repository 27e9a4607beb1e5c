package waiting

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"example.com/preemption"
)

// busyNodes returns 5,000 full nodes of 30 pods, of which a share terminates. Those have the preemptor's priority.
func busyNodes(terminating float64) *preemption.Cluster {
	random := rand.New(rand.NewPCG(1, 2))
	state, _ := fullNodes(5000, 30, 0)
	for i, p := range state.Pods {
		p.Priority, p.Start = 100*random.Int32N(5), after(-random.IntN(86400))
		if random.Float64() < terminating {
			state.Pods[i] = ending(web(p.Name, p.NodeName), random.IntN(grace))
		}
	}
	return must(preemption.NewCluster(state))
}

// BenchmarkWaitFor compares a plain pod's decision with one without the setting, and with one by DefaultSampling. The
// time includes creating the hook.
func BenchmarkWaitFor(b *testing.B) {
	for _, tt := range []struct {
		name        string
		terminating float64
		cpus        int64
		waits       bool
		decisions   int
	}{
		{"no pod terminates", 0, 1, false, 20000},
		{"waiting is enough", 0.02, 1, true, 20},
		{"waiting is not enough", 0.02, 8, false, 20},
	} {
		b.Run(tt.name, func(b *testing.B) {
			c, p := busyNodes(tt.terminating), web("new", "")
			p.Requests[preemption.CPU] = 1000 * tt.cpus
			sampling := preemption.DefaultSampling(rand.New(rand.NewPCG(1, 3)).IntN)
			timed := func(decisions int, e preemption.Evaluator, patient bool) time.Duration {
				must(e.Preempt(b.Context(), c, p)) // the other settings have emptied the processor's caches
				start := time.Now()
				for range decisions {
					if patient {
						e.WaitFor = preemption.EndingWithin(noon, time.Minute)
					}
					if r := must(e.Preempt(b.Context(), c, p)); (len(r.Delete) == 0) != (patient && tt.waits) {
						b.Fatalf("the pod evicts %v", r.Delete)
					}
				}
				return time.Since(start) / time.Duration(decisions)
			}
			var with, without, sample time.Duration
			for b.Loop() {
				with += timed(tt.decisions, preemption.Evaluator{}, true)
				without += timed(tt.decisions, preemption.Evaluator{}, false)
				sample += timed(5, preemption.Evaluator{Sampling: sampling}, false)
			}
			b.ReportMetric(float64(with)/float64(b.N), "ns/op")
			b.ReportMetric(float64(without)/float64(with), "times-as-fast-as-without")
			b.ReportMetric(float64(sample)/float64(with), "times-as-fast-as-a-sample")
		})
	}
}

// BenchmarkGangWaits compares the decision for 1,000 members with one without the setting. Waiting is enough for
// members of one CPU, and not for those of three.
func BenchmarkGangWaits(b *testing.B) {
	c := busyNodes(0.02)
	for _, cpus := range []int64{1, 3} {
		b.Run(fmt.Sprint("cpus=", cpus), func(b *testing.B) {
			g := gangOf()
			for i := range 1000 {
				g.Members = append(g.Members, web(fmt.Sprint("new-", i), ""))
				g.Members[i].Requests[preemption.CPU] = 1000 * cpus
			}
			timed := func(e *preemption.Evaluator) time.Duration {
				start := time.Now()
				same(b, len(must(e.PreemptGroup(b.Context(), c, g, nil)).Delete) == 0, cpus == 1 && e.WaitFor != nil)
				return time.Since(start)
			}
			var with, without time.Duration
			for b.Loop() {
				with += timed(patientAt(0))
				without += timed(new(preemption.Evaluator))
			}
			b.ReportMetric(float64(with)/float64(b.N), "ns/op")
			b.ReportMetric(float64(without)/float64(with), "times-as-fast-as-without")
		})
	}
}

// BenchmarkCountNominees has 1,000 nominated siblings on 5,000 nodes of 30 pods, each with a terminating victim. It compares
// a decision with one without the setting, and with one by DefaultSampling without it.
func BenchmarkCountNominees(b *testing.B) {
	for _, tt := range []struct {
		name            string
		pod             *preemption.Pod
		step, decisions int // step is the distance between the siblings' nodes
	}{
		{"a plain pod", web("plain", ""), 5, 20000},
		{"a spread pod", spreadReplica(1000), 5, 20},
		{"no sibling can start", spreadReplica(1000), 3, 20}, // they are all in a zone that is ahead
	} {
		b.Run(tt.name, func(b *testing.B) {
			state := threeZones(5000, 30)
			for i := range 1000 {
				sibling, victim := spreadReplica(i), state.Pods[30*tt.step*i]
				sibling.NominatedNode, victim.Termination = victim.NodeName, preemption.TerminatingByPreemption
				state.Pods = append(state.Pods, sibling)
			}
			c := must(preemption.NewCluster(state))
			timed := func(decisions int, e preemption.Evaluator) time.Duration {
				must(e.Preempt(b.Context(), c, tt.pod)) // the other settings have emptied the processor's caches
				start := time.Now()
				for range decisions {
					same(b, must(e.Preempt(b.Context(), c, tt.pod)).Outcome, preemption.OutcomePreempt)
				}
				return time.Since(start) / time.Duration(decisions)
			}
			sampling := preemption.DefaultSampling(rand.New(rand.NewPCG(1, 3)).IntN)
			var with, without, sample time.Duration
			for b.Loop() {
				with += timed(tt.decisions, preemption.Evaluator{CountNominees: true})
				without += timed(tt.decisions, preemption.Evaluator{})
				sample += timed(5, preemption.Evaluator{Sampling: sampling})
			}
			b.ReportMetric(float64(with)/float64(b.N), "ns/op")
			b.ReportMetric(float64(without)/float64(with), "times-as-fast-as-without")
			b.ReportMetric(float64(sample)/float64(with), "times-as-fast-as-a-sample")
		})
	}
}
