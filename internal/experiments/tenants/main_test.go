package main

import (
	"context"
	"io"
	"testing"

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
