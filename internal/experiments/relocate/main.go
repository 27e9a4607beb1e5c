// Relocate starts pods of 8 GPUs on a fragmented cluster by moving running pods, and evicts nobody for good.
//
// The cluster is a generated sample or, with -trace, a production GPU cluster at Alibaba (see
// testdata/openb/README.md).
//
// The pods of the trace are packed onto it, and then a part of them finishes, which leaves holes. Pods that need
// a whole node of 8 GPUs arrive at the lowest priority, so preemption cannot help them. They start one after the
// other, until no plan is found.
//
//	go run ./internal/experiments/relocate
//	go run ./internal/experiments/relocate -nodes 200 -finished 30
//
// GPUs are counted in thousandths and pooled per node, which ignores the limits of each device.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"

	"example.com/preemption/internal/trace"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	code := run(ctx, os.Args[1:], os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}

// options are what the flags say.
type options struct {
	source          trace.Source
	nodes, finished int
}

// run returns the exit code, which is 1 if something has failed and 2 if the arguments are wrong.
func run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	var o options
	flags := flag.NewFlagSet("relocate", flag.ContinueOnError)
	flags.SetOutput(stderr)
	flags.IntVar(&o.nodes, "nodes", traceNodes, "how many of the trace's `nodes` to use")
	flags.IntVar(&o.finished, "finished", 20, "the `percentage` of the pods that have finished")
	o.source.AddFlag(flags)
	if err := flags.Parse(args); errors.Is(err, flag.ErrHelp) {
		return 0
	} else if err != nil {
		return 2
	}
	if flags.NArg() > 0 || o.nodes < 1 || o.nodes > traceNodes || o.finished < 0 || o.finished > 100 {
		fmt.Fprintf(stderr, "relocate: want -nodes 1 to %d, -finished 0 to 100, and no other arguments\n", traceNodes)
		return 2
	}
	if err := report(ctx, o, stdout); err != nil {
		fmt.Fprintln(stderr, "relocate:", err)
		return 1
	}
	return 0
}
