package main

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/size"
	"example.com/preemption/internal/trace"
)

// randomWorkload has gangs, parts of GPUs and, for odd seeds, priorities.
func randomWorkload(t *testing.T, seed uint64) *workload {
	random := rand.New(rand.NewPCG(seed, 0))
	var file jobFile
	for i := range 120 {
		size := shape{
			team:     fmt.Sprint("team-", random.IntN(3)),
			priority: int32(random.IntN(3) * int(seed%2)),
			gpus:     []int64{500, 1000, 1000, 1000, 2000, 4000, 8000, 9000, 16_000}[random.IntN(9)],
		}
		file.jobs = append(file.jobs, submission{
			shape: size, name: fmt.Sprint("job-", i),
			at: trace.Epoch.Add(time.Duration(i) * 4 * time.Minute), duration: time.Duration(random.IntN(90)) * time.Minute,
		})
	}
	w, err := fileWorkload(&file, 0, 0)
	check(t, err)
	w.checkpoint = 20 * time.Minute
	return w
}

// Every job finishes, no node is overcommitted, the shortcuts skip only what the library would refuse, and nothing
// is left in the cluster.
func TestReplaysKeepTheRules(t *testing.T) {
	var skipped, moved, evictions int
	for seed := range uint64(size.Of(4, 4)) {
		for _, r := range recipes[1:] {
			p, err := newReplay(randomWorkload(t, seed), r.recipe)
			check(t, err)
			check(t, p.run(t.Context(), func() {
				checkCapacity(t, p.cluster)
				skipped += checkHopelessJobs(t, p)
				for j := range p.stays {
					moved += len(j.moves)
				}
			}))
			if left := p.cluster.State(); len(left.Pods)+len(left.PodGroups) > 0 || p.terminating != 0 {
				t.Errorf("seed %d, %s: %v and %d groups are left", seed, r.name, left.Pods, len(left.PodGroups))
			}
			evictions += p.evictions
		}
	}
	if skipped == 0 || moved == 0 || evictions == 0 {
		t.Errorf("%d jobs skipped, %d pods moved and %d jobs evicted, want some of each", skipped, moved, evictions)
	}
}

func checkCapacity(t *testing.T, c *preemption.Cluster) {
	for _, n := range c.Nodes() {
		var used int64
		for _, pod := range c.PodsOn(n) {
			used += pod.Requests[trace.GPU]
		}
		if used > nodeGPUs {
			t.Fatalf("%s runs %d thousandths of GPUs", n.Name, used)
		}
	}
}

func checkHopelessJobs(t *testing.T, p *replay) (count int) {
	p.refresh()
	for _, j := range p.pending {
		if p.nominated(j) || !p.isHopeless(t.Context(), j) {
			continue
		}
		count++
		d, err := p.decide(t.Context(), j)
		check(t, err)
		if d.outcome != preemption.OutcomeUnhelpful {
			t.Fatalf("%s counts as hopeless, but its outcome is %s", j.name, d.outcome)
		}
	}
	return count
}

// A gang of 16 GPUs borrows both nodes. After 91 minutes it has worked for 90, and has saved 60 of them. Then the
// owner evicts it, waits a minute for it to stop, and runs for 11 minutes.
func TestTallyOfOneEviction(t *testing.T) {
	w, err := fileWorkload(&jobFile{jobs: []submission{
		{team: "web", gpus: 16 * wholeGPU, name: "gang", at: trace.Epoch, duration: 2 * time.Hour},
		{team: "ads", gpus: 8 * wholeGPU, name: "owner", at: trace.Epoch.Add(91 * time.Minute), duration: 10 * time.Minute},
	}}, 2, 0)
	check(t, err)
	w.checkpoint = time.Hour
	check(t, guarantees{"ads": 8 * wholeGPU}.applyTo(w))
	p, err := newReplay(w, wholeRecipe)
	check(t, err)
	check(t, p.run(t.Context(), func() {}))
	want := tally{finished: 2, evictions: 1, lost: 16 * 32 * 60, owed: 8 * 60, beyond: 16 * 11 * 60, longestOwed: time.Minute}
	if wantTicks := 92 + 11 + 61; p.tally != want || p.ticks != wantTicks {
		t.Errorf("%+v after %d minutes, want %+v after %d", p.tally, p.ticks, want, wantTicks)
	}
}
