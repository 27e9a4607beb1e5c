package main

import (
	"context"
	"io"
	"testing"

	"example.com/preemption/internal/testkit/exampletest"
	"example.com/preemption/internal/trace"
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
	w, err := newWorld(100, false)
	if err == nil {
		err = w.grow(t.Context(), w.guarantee)
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, team := range teams {
		if used := w.cluster.QueueUse(team)[trace.GPU]; used < w.guarantee*8/10 || used > w.guarantee*12/10 {
			t.Errorf("%s uses %d of a guarantee of %d, want about all of it", team, used, w.guarantee)
		}
	}
}
