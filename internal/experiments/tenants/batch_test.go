package main

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"example.com/preemption/internal/testkit/exampletest"
	"example.com/preemption/internal/trace"
)

func TestBatchOutput(t *testing.T) {
	w, err := traceWorkload(trace.Generated, 3, 600)
	check(t, err)
	w.checkpoint = time.Hour
	var out strings.Builder
	check(t, playBatch(t.Context(), w, &out, io.Discard))
	exampletest.Golden(t, "batch.txt", out.String())
}

func TestJobsOutput(t *testing.T) {
	for name, flags := range map[string]string{
		"jobs.txt":     "",
		"jobs-set.txt": "-nodes 4 -guarantees ads=16,search=16 -checkpoint 10m",
	} {
		args := strings.Fields("-batch -jobs testdata/jobs.csv " + flags)
		exampletest.Golden(t, name, exampletest.Output(t, runExample, args...))
	}
}

func TestBatchUsageErrors(t *testing.T) {
	for args, want := range map[string]string{
		"-fair -batch":                   "choose one",
		"-jobs a.csv":                    "need -batch",
		"-batch -jobs=":                  "name a CSV file",
		"-batch -jobs a.csv -trace b":    "choose one",
		"-batch -jobs a.csv -nodes 0":    "want 1 to 10000",
		"-batch -checkpoint 0":           "want at least 1s",
		"-batch -guarantees ads":         "such as ads=32",
		"-batch -guarantees ads=-1":      "such as ads=32",
		"-batch -guarantees ads=1,ads=2": "named twice",
	} {
		if got := exampletest.UsageError(t, runExample, strings.Fields(args)...); !strings.Contains(got, want) {
			t.Errorf("%s: standard error says %q, want it to contain %q", args, got, want)
		}
	}
}

func TestFlagsThatContradictTheFile(t *testing.T) {
	for flags, want := range map[string]string{
		"-nodes 1":                    "the job on line 7 needs 2 nodes, but there are 1",
		"-guarantees adds=8":          `the team "adds", which has no jobs`,
		"-guarantees ads=33 -nodes 4": "add up to 33 GPUs, but the nodes have 32",
	} {
		var stderr strings.Builder
		code := runExample(strings.Fields("-batch -jobs testdata/jobs.csv "+flags), io.Discard, &stderr)
		if code != 1 || !strings.Contains(stderr.String(), want) {
			t.Errorf("%s: exit code %d and %q, want 1 and %q", flags, code, &stderr, want)
		}
	}
}

func TestPrintedGuaranteesCanBeGivenAsTheFlag(t *testing.T) {
	const name = `R&D, "x=1"`
	g := guarantees{}
	check(t, g.add(listGuarantees([]batchTeam{{name: name, guarantee: 8 * wholeGPU}, {name: "007"}})))
	if len(g) != 2 || g[name] != 8*wholeGPU {
		t.Errorf("the guarantees are %v", g)
	}
}

// A canceller cancels a run at the first thing that it writes.
type canceller struct {
	strings.Builder
	cancel context.CancelFunc
}

func (c *canceller) Write(p []byte) (int, error) {
	c.cancel()
	return c.Builder.Write(p)
}

// The second job waits for a month.
func TestLongRunShowsProgressAndCanBeInterrupted(t *testing.T) {
	path := filepath.Join(t.TempDir(), "jobs.csv")
	check(t, os.WriteFile(path, []byte("submit,team,gpus,duration\n0,ads,8,2592000\n0,ads,8,60\n"), 0o666))
	ctx, cancel := context.WithCancel(t.Context())
	stderr := &canceller{cancel: cancel}
	code := run(ctx, []string{"-batch", "-jobs", path, "-nodes", "1"}, io.Discard, stderr)
	want := "the defaults, day 14: 0 of 2 jobs have finished\n"
	if code != 1 || !strings.HasPrefix(stderr.String(), want) {
		t.Errorf("exit code %d and %q, want 1 and first %q", code, stderr, want)
	}
}
