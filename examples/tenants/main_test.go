package main

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/exampletest"
	"example.com/preemption/internal/trace"
	"example.com/preemption/simulate"
)

func runExample(args []string, stdout, stderr io.Writer) int {
	return run(context.Background(), args, stdout, stderr)
}

func TestOutput(t *testing.T) {
	exampletest.Golden(t, "report.txt", exampletest.Output(t, runExample, "-nodes", "100"))
	exampletest.Output(t, runExample, "-nodes", "1")
	exampletest.UsageError(t, runExample, "-nodes", "0")
}

func TestBatchOutput(t *testing.T) {
	var out strings.Builder
	if err := playBatch(t.Context(), trace.Generated, 5, 400, &out); err != nil {
		t.Fatal(err)
	}
	exampletest.Golden(t, "batch.txt", out.String())
	exampletest.UsageError(t, runExample, "-fair", "-batch")
}

// The first example of docs/batch-scheduler.md, and that of its section on patience.
func TestWhatTheRecipeEvicts(t *testing.T) {
	now := trace.Epoch.Add(24 * time.Hour)
	newJob := func(name string, priority int32, gpus int64) *job {
		j := &job{pod: &preemption.Pod{
			Namespace: "ads", Name: name, Queue: "ads", Priority: priority,
			Requests: preemption.Resources{trace.GPU: 1000 * gpus},
		}}
		j.pod.Object = j
		return j
	}
	// Evicting the large job destroys 52 minutes on each of its GPUs, and evicting a small one 3 minutes.
	evictions := func(r recipe, guarantee int64, waited time.Duration) (count int) {
		size := preemption.Resources{trace.GPU: 8000, preemption.PodCount: 110}
		state := preemption.ClusterState{
			Nodes:  []*preemption.Node{{Name: "a", Allocatable: size}, {Name: "b", Allocatable: size}},
			Queues: r.queues(1000 * guarantee),
		}
		runs := func(j *job, node string, worked time.Duration) {
			j.started, j.pod.NodeName = now.Add(-restart-worked), node
			state.Pods = append(state.Pods, j.pod)
		}
		runs(newJob("large", 0, 8), "a", 50*time.Minute)
		for i := range 8 {
			runs(newJob(fmt.Sprint("small-", i), 0, 1), "b", time.Minute)
		}
		urgent := newJob("urgent", 100, 8)
		urgent.queued, state.Pods = now.Add(-waited), append(state.Pods, urgent.pod)
		cluster, err := preemption.NewCluster(state)
		if err != nil {
			t.Fatal(err)
		}
		s := scheduler{recipe: r, cluster: cluster, guarantee: 1000 * guarantee, now: now, evicted: func(*job) { count++ }}
		if err := s.cycle(t.Context(), []*job{urgent}); err != nil {
			t.Fatal(err)
		}
		return count
	}
	whole := recipes[len(recipes)-1].recipe
	for _, c := range []struct {
		name      string
		got, want int
	}{
		{"the defaults evict the large job", evictions(recipe{}, 24, 0), 1},
		{"within its guarantee a job evicts the small ones at once", evictions(whole, 24, 0), 8},
		{"beyond it the job waits", evictions(whole, 8, 3*time.Minute-time.Second), 0},
		{"until it has waited as much as it destroys", evictions(whole, 8, 3*time.Minute), 8},
	} {
		if c.got != c.want {
			t.Errorf("%s: %d evictions, want %d", c.name, c.got, c.want)
		}
	}
}

func TestReturningTeamsGetTheirGuarantees(t *testing.T) {
	w, err := newWorld(trace.Generated, 100, false)
	if err == nil {
		err = w.grow(t.Context(), hours)
	}
	if err == nil {
		_, err = w.settle(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, team := range w.teams {
		if used := w.used(team); used < team.guarantee*8/10 || used > team.guarantee*12/10 {
			t.Errorf("%s uses %d of a guarantee of %d, want about all of it", team.name, used, team.guarantee)
		}
	}
}

func TestTeamsEndWithinOnePodOfTheirShares(t *testing.T) {
	exampletest.Golden(t, "fair.txt", exampletest.Output(t, runExample, "-fair", "-nodes", "30"))
	for _, nodes := range []int{1, 10, 30, 50} {
		_, report, err := shareFairly(t.Context(), trace.Generated, nodes)
		if err != nil {
			t.Fatal(err)
		}
		if report.End != simulate.Settled || len(report.EvictedOften()) > 0 {
			t.Errorf("%d nodes: %s; want it to settle with no pod evicted twice", nodes, report.Ending())
		}
		var capacity int64
		for _, n := range report.Cluster().Nodes() {
			capacity += n.Allocatable[trace.GPU]
		}
		for team, share := range map[string]int64{"research": capacity / 4, "ads": capacity * 3 / 4} {
			if used := report.Cluster().QueueUse(team)[trace.GPU]; max(used-share, share-used) >= oneGPU.GPU {
				t.Errorf("%d nodes: %s uses %d of a share of %d", nodes, team, used, share)
			}
		}
	}
}
