package devices

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/cputime"
	"example.com/preemption/internal/testkit/fixture"
)

// A fleet says what runs on 5,000 nodes whose eight GPUs are all taken.
type fleet struct {
	name               string
	gpus               func(*rand.Rand) int64 // of the next job
	replicas           int                    // without a GPU, on each node
	services           int                    // to which those belong
	groups             bool                   // each job has one
	hasUniqueNotebooks bool
}

func mixed(r *rand.Rand) int64 { return 1 << r.IntN(4) }

var fleets = []fleet{
	{name: "mixed", gpus: mixed, replicas: 4, services: 200},
	{name: "whole-nodes", gpus: func(*rand.Rand) int64 { return 8 }, replicas: 4, services: 200},
	{name: "few-notebooks", gpus: func(r *rand.Rand) int64 { return 8 - 7*(r.Int64N(2000)/1999) }, replicas: 4, services: 200},
	{name: "last-replicas", gpus: mixed, replicas: 4, services: 1 << 30},
	{name: "unique-notebooks", gpus: mixed, replicas: 4, services: 200, hasUniqueNotebooks: true},
	{name: "groups", gpus: mixed, replicas: 4, services: 200, groups: true},
	{name: "dense", gpus: mixed, replicas: 40, services: 2000},
}

func (f fleet) build(hasTeams bool) *site {
	r, s := rand.New(rand.NewPCG(1, 1)), &site{}
	if hasTeams {
		s.queue, s.Queues = "b", []*preemption.Queue{{Name: "a", Guarantee: resources{"gpu": 20_000}}, {Name: "b"}}
	}
	for i := range 5000 {
		name, from := fmt.Sprint("n", i), len(s.Pods)
		s.node(name, has(64+int64(f.replicas), 8))
		for left := int64(8); left > 0; {
			gpus := min(f.gpus(r), left)
			p := s.job(fmt.Sprint("job", len(s.Pods)), name, has(8*gpus, gpus))
			if p.Unique = f.hasUniqueNotebooks && gpus == 1; f.groups {
				s.group(p.Name, p)
			}
			left -= gpus
		}
		for range f.replicas {
			s.replicas(1, fmt.Sprint("service", r.IntN(f.services)), name, has(1, 0))
		}
		for _, p := range s.Pods[from:] {
			p.Priority, p.Start = 10*r.Int32N(3), noon.Add(-time.Duration(r.IntN(1e6))*time.Second)
		}
	}
	if hasTeams {
		s.queue = "a"
	}
	return s
}

// BenchmarkDevices reports how many times as long the default takes as the same decision with DefaultOrders, which turn the rule
// off. The first decisions build indexes, and are not timed.
func BenchmarkDevices(b *testing.B) {
	for _, f := range fleets {
		for _, hasTeams := range []bool{false, true} {
			b.Run(fmt.Sprintf("%s/teams=%t", f.name, hasTeams), func(b *testing.B) {
				s := f.build(hasTeams)
				c := fixture.NewCluster(b, s.ClusterState)
				for _, x := range []struct{ members, cpus, gpus int64 }{{0, 1, 0}, {0, 6, 0}, {0, 8, 1}, {0, 24, 3}, {0, 66, 8}, {3, 8, 1}, {4, 64, 8}, {32, 16, 2}, {32, 64, 8}} {
					var members []*preemption.Pod
					for i := range max(x.members, 1) {
						members = append(members, s.pending(fmt.Sprint("urgent", i), has(x.cpus, x.gpus)))
					}
					b.Run(fmt.Sprintf("members=%d/cpus=%d/gpus=%d", x.members, x.cpus, x.gpus), func(b *testing.B) {
						compareTimes(b, func(e *preemption.Evaluator) (err error) {
							if x.members == 0 {
								_, err = e.Preempt(b.Context(), c, members[0])
							} else {
								_, err = e.PreemptGroup(b.Context(), c, gangOf(members...), nil)
							}
							return err
						})
					})
				}
			})
		}
	}
}

func compareTimes(b *testing.B, decide func(*preemption.Evaluator) error) {
	evaluators := []*preemption.Evaluator{{}, withoutRule(preemption.Evaluator{})}
	var took [2]cputime.Sum
	for i, e := range evaluators {
		check(b, decide(e))
		took[i].Add(b, func() {
			for range b.N {
				check(b, decide(e))
			}
		})
	}
	b.ReportMetric(float64(took[0])/float64(b.N), "ns/op")
	b.ReportMetric(float64(took[0])/float64(took[1]), "times-as-long")
}
