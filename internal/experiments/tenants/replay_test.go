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

// Every job finishes, no node is overcommitted, no gang starts in part, and nothing is left in the cluster.
func TestReplaysKeepTheRules(t *testing.T) {
	var moved, evictions int
	for seed := range uint64(size.Of(4, 4)) {
		for _, r := range recipes {
			p, err := newReplay(randomWorkload(t, seed), r.recipe)
			check(t, err)
			check(t, p.run(t.Context(), func() {
				checkCapacity(t, p.cluster)
				for j, s := range p.stays {
					checkIsWhole(t, p.cluster, j, s.ends > 0)
					moved += len(j.moves)
				}
			}))
			if left := p.cluster.State(); len(left.Pods)+len(left.PodGroups) > 0 || p.pending != 0 {
				t.Errorf("seed %d, %s: %v and %d groups are left", seed, r.name, left.Pods, len(left.PodGroups))
			}
			evictions += p.evictions
		}
	}
	if moved == 0 || evictions == 0 {
		t.Errorf("%d pods moved and %d jobs evicted, want some of each", moved, evictions)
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

func checkIsWhole(t *testing.T, c *preemption.Cluster, j *job, hasStarted bool) {
	for _, p := range j.pods {
		if isBound := c.Pod(p.Namespace, p.Name).NodeName != ""; isBound != hasStarted {
			t.Fatalf("%s is bound: %t, but its job has started: %t", p, isBound, hasStarted)
		}
	}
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
