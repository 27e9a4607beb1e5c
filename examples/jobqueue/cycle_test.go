package main

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/cputime"
)

// BenchmarkCycle times a cycle that refuses 5,000 jobs of two tasks. The 5,000 nodes are in 200 racks, and full of higher jobs.
// The queued jobs have three priorities and four sizes, and belong to four teams if there are any.
func BenchmarkCycle(b *testing.B) {
	for _, row := range []struct {
		name  string
		stuck bool
		teams []string
	}{
		{name: "refused gangs"},
		{name: "beside a stuck job", stuck: true},
		{name: "with teams", teams: []string{"ads", "lab", "ops", "web"}},
	} {
		b.Run(row.name, func(b *testing.B) {
			var nodes []*preemption.Node
			for i := range 5000 {
				labels := map[string]string{"rack": fmt.Sprint(i / 25)}
				nodes = append(nodes, &preemption.Node{Name: fmt.Sprint("n", i), Labels: labels, Allocatable: preemption.Resources{gpu: 8}})
			}
			s, err := newScheduler(nodes)
			h, rng := &harness{s, b, time.Unix(1e9, 0)}, rand.New(rand.NewPCG(1, 1))
			h.must(err)
			for _, team := range row.teams {
				h.must(h.setTeam(team, 10_000))
			}
			submit := func(i int, priority int32, tasks int, gpus int64) *job {
				j := gpuJob(fmt.Sprint("job", s.submissions), priority, tasks, gpus)
				if row.teams != nil {
					j.team = row.teams[i%len(row.teams)]
				}
				h.must(h.submit(j))
				return j
			}
			for i := 0; i < len(nodes); i += 2 {
				h.must(h.start(submit(i/2, 100, 2, 8), []string{nodes[i].Name, nodes[i+1].Name}, h.now))
			}
			if row.stuck {
				h.must(h.cancel(s.jobs[0], h.now.Add(-time.Hour)))
			}
			for i := range 5000 {
				submit(i, 10*rng.Int32N(3), 2, 1<<rng.IntN(4))
			}
			h.expect("")
			defer cputime.Report(b)()
			for b.Loop() {
				h.expect("")
			}
		})
	}
}
