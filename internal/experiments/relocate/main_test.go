package main

import (
	"context"
	"io"
	"strings"
	"testing"

	"example.com/preemption/internal/testkit/exampletest"
	"example.com/preemption/internal/testkit/size"
)

func runInBackground(args []string, stdout, stderr io.Writer) int {
	return run(context.Background(), args, stdout, stderr)
}

func TestSmallCluster(t *testing.T) {
	exampletest.Golden(t, "small.txt", exampletest.Output(t, runInBackground, "-nodes", "200"))
}

func TestWholeTrace(t *testing.T) {
	size.FullOnly(t)
	exampletest.Golden(t, "default.txt", exampletest.Output(t, runInBackground))
}

func TestUsageErrors(t *testing.T) {
	for args, want := range map[string]string{
		"-nodes 0":      "want -nodes 1 to 1523",
		"-finished 101": "-finished 0 to 100",
		"job":           "no other arguments",
		"-frob":         "flag provided but not defined",
	} {
		if got := exampletest.UsageError(t, runInBackground, strings.Fields(args)...); !strings.Contains(got, want) {
			t.Errorf("%s: standard error says %q, want it to contain %q", args, got, want)
		}
	}
}
