package main

import (
	"context"
	"encoding/json"
	"io"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/exampletest"
	"example.com/preemption/internal/trace"
)

// tick returns a clock that moves by d whenever it is asked.
func tick(d time.Duration) clock {
	var t time.Duration
	return func() time.Duration {
		t += d
		return t
	}
}

// ticking is run with such a clock.
func ticking(d time.Duration) exampletest.Run {
	return func(args []string, stdout, stderr io.Writer) int {
		return run(context.Background(), args, stdout, stderr, tick(d))
	}
}

func TestOutput(t *testing.T) {
	for name, args := range map[string]string{
		"report.txt":  "-nodes 100 -pods 700",
		"nothing.txt": "-nodes 1 -pods 0",
		"report.json": "-nodes 100 -pods 700 -json",
		"help.txt":    "-h",
	} {
		t.Run(name, func(t *testing.T) {
			exampletest.Golden(t, name, exampletest.Output(t, ticking(100*time.Microsecond), strings.Fields(args)...))
		})
	}
}

func TestSameBytesForSameSeed(t *testing.T) {
	// Bytes from the object but for latency, whatever the clock.
	output := func(d time.Duration, seed string) string {
		var fields struct {
			summary
			Latency json.RawMessage `json:"latency"`
		}
		out := exampletest.Output(t, ticking(d), "-nodes", "50", "-pods", "200", "-json", "-seed", seed)
		if err := json.Unmarshal([]byte(out), &fields); err != nil {
			t.Fatal(err)
		}
		rest, found := strings.CutSuffix(out, string(fields.Latency)+"\n}\n")
		if !found {
			t.Fatalf("latency is not the last field of %s", out)
		}
		return rest
	}
	first := output(time.Microsecond, "7")
	if again := output(3*time.Microsecond, "7"); again != first {
		t.Errorf("same seed: %s\nthen %s", first, again)
	}
	if other := output(time.Microsecond, "8"); strings.ReplaceAll(other, `"seed": 8`, `"seed": 7`) == first {
		t.Errorf("seeds 7 and 8 give the same: %s", first)
	}
}

func TestUsageErrors(t *testing.T) {
	for args, want := range map[string]string{
		"-nodes 0":    "-nodes 0: the trace has 1 to 1523",
		"-nodes 1524": "-nodes 1524: the trace has 1 to 1523",
		"-pods -1":    "-pods -1: must not be negative",
		"-pods many":  `invalid value "many" for flag -pods`,
		"-seed -1":    `invalid value "-1" for flag -seed`,
		"-jason":      "flag provided but not defined: -jason",
		"trace.csv":   `unexpected argument "trace.csv"`,
	} {
		if got := exampletest.UsageError(t, ticking(0), strings.Fields(args)...); !strings.Contains(got, want) {
			t.Errorf("%s: standard error says %q, want it to contain %q", args, got, want)
		}
	}
}

func TestInterrupted(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	var stderr strings.Builder
	if code := run(ctx, []string{"-nodes", "10"}, io.Discard, &stderr, tick(0)); code != 1 || !strings.Contains(stderr.String(), context.Canceled.Error()) {
		t.Errorf("run = %d, standard error %q; want 1 and %q", code, &stderr, context.Canceled)
	}
}

// After the stream every pod is accounted for and no node is overcommitted.
func TestStreamAddsUp(t *testing.T) {
	w, err := newWorld(trace.Generated, 100)
	if err != nil {
		t.Fatal(err)
	}
	const pods = 1000
	result, err := stream(context.Background(), w, evaluator(false), pods, 1, tick(0), func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	if got := result.fits + result.preempted + result.unhelpful; got != pods || result.decisions != pods {
		t.Errorf("%d outcomes of %d decisions, want %d", got, result.decisions, pods)
	}
	if result.preempted == 0 || result.unhelpful == 0 || result.violations == 0 {
		t.Errorf("%d preempted, %d unhelpful, %d violations: want some of each", result.preempted, result.unhelpful, result.violations)
	}
	byNamespace := make(map[bool]int) // whether it is the stream's
	for _, node := range w.cluster.Nodes() {
		used := make(preemption.Resources)
		onGPU := make([]int64, node.Allocatable[trace.GPU]/1000)
		for _, p := range w.cluster.PodsOn(node) {
			gpus := p.Object.(*placedPod).gpus
			if len(gpus) == 0 && p.Requests[trace.GPU] > 0 {
				t.Errorf("%s has no GPU", p)
			}
			for _, i := range gpus {
				onGPU[i] += p.Requests[trace.GPU] / int64(len(gpus))
				if onGPU[i] > 1000 {
					t.Errorf("node %s: %s overcommits GPU %d", node.Name, p, i)
				}
			}
			byNamespace[p.Namespace == streamNamespace]++
			used[preemption.PodCount]++
			for name, amount := range p.Requests {
				used[name] += amount
			}
		}
		for name, amount := range used {
			if amount > node.Allocatable[name] {
				t.Errorf("node %s: %s: %d used of %d", node.Name, name, amount, node.Allocatable[name])
			}
		}
	}
	if got, want := byNamespace[true], result.fits+result.preempted; got != want {
		t.Errorf("%d pods of the stream run, want %d", got, want)
	}
	if got, want := byNamespace[false], w.placed-result.victims; got != want {
		t.Errorf("%d pods of the trace still run, want %d", got, want)
	}
}
