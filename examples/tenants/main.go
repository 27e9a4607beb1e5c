// Tenants shares the openb cluster, 1,523 nodes of a production GPU cluster at Alibaba, between
// three teams. Each is guaranteed a third of the GPUs. Research has borrowed what the other two
// left idle; then these return, hour by hour, and reclaim their guarantees.
//
// It prints use against guarantee over time, and the library's evictions beside those of the
// usual method in a cluster of its own: evict in order until the pod fits, then put back.
//
//	go run ./examples/tenants
//	go run ./examples/tenants -nodes 200
//
// With -fair, two teams of weights 1 and 3 compete with pods of one GPU, and end at their fair
// shares. That simulates every scheduling cycle, so it takes 100 nodes unless -nodes is given.
//
// The pods are those of the trace (testdata/openb has the data and its licence); the teams are made
// up. GPUs are counted in thousandths and pooled per node.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"text/tabwriter"

	"example.com/preemption/internal/trace"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	code := run(ctx, os.Args[1:], os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}

const traceNodes, fairNodes = 1523, 100

// run returns the exit code: 0, 1 if something failed, 2 for wrong arguments.
func run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	flags := flag.NewFlagSet("tenants", flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	nodes := flags.Int("nodes", traceNodes, "how many of the trace's `nodes` to use, evenly taken from the list")
	fair := flags.Bool("fair", false, "divide the GPUs between two teams of weights 1 and 3, on 100 nodes by default")
	err := flags.Parse(args)
	switch {
	case errors.Is(err, flag.ErrHelp):
		fmt.Fprint(stdout, "Usage: tenants [flags]\n\nTwo teams reclaim their GPUs from a third that has borrowed them.\n\n")
		flags.SetOutput(stdout)
		flags.PrintDefaults()
		return 0
	case err != nil:
	case flags.NArg() > 0:
		err = fmt.Errorf("unexpected argument %q", flags.Arg(0))
	case *nodes < 1 || *nodes > traceNodes:
		err = fmt.Errorf("-nodes %d: the trace has 1 to %d", *nodes, traceNodes)
	}
	if err != nil {
		fmt.Fprintln(stderr, "tenants:", err, "(-h lists the flags)")
		return 2
	}
	scene := play
	if *fair {
		scene = playFair
		if flags.NFlag() == 1 { // there is no -nodes
			*nodes = fairNodes
		}
	}
	if err := scene(ctx, *nodes, stdout); err != nil {
		fmt.Fprintln(stderr, "tenants:", err)
		return 1
	}
	return 0
}

// hours is how long it takes until the returning teams want all of their guarantees.
const hours = 8

func play(ctx context.Context, nodes int, out io.Writer) error {
	w, err := newWorld(nodes, false)
	if err != nil {
		return err
	}
	usual, err := newWorld(nodes, true)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "%d nodes, %d GPUs. Each team is guaranteed %d.\n\n", nodes, 3*w.guarantee/1000, w.guarantee/1000)
	table := tabwriter.NewWriter(out, 0, 0, 3, ' ', tabwriter.AlignRight)
	fmt.Fprint(out, "GPUs in use with the library (share of the guarantee), and pods evicted so far by each method:\n\n")
	fmt.Fprintf(table, "hour\t%s\t%s\t%s\tlibrary\tusual\t\n", teams[0], teams[1], teams[2])
	for hour := range int64(hours + 1) {
		wanted := w.guarantee * hour / hours
		if err := errors.Join(w.grow(ctx, wanted), usual.grow(ctx, wanted)); err != nil {
			return err
		}
		fmt.Fprintf(table, "%d\t", hour)
		for _, team := range teams {
			used := w.cluster.QueueUse(team)[trace.GPU]
			fmt.Fprintf(table, "%d (%d%%)\t", used/1000, 100*used/max(w.guarantee, 1))
		}
		fmt.Fprintf(table, "%d\t%d\t\n", w.evicted, usual.evicted)
	}
	if err := table.Flush(); err != nil {
		return err
	}

	if w.first != "" {
		fmt.Fprintf(out, "\nThe first reclaim: %s.\n", w.first)
	}
	fmt.Fprintln(table, "\nmethod\treclaims\tpods evicted\tof top priority\tGPUs evicted\tGPUs gained\tpods without a place\t")
	for i, x := range []*world{w, usual} {
		gained := x.cluster.QueueUse(teams[1])[trace.GPU] + x.cluster.QueueUse(teams[2])[trace.GPU]
		fmt.Fprintf(table, "%s\t%d\t%d\t%d\t%d\t%d\t%d\t\n", []string{"library", "usual"}[i], x.reclaims, x.evicted, x.top, x.gpus/1000, gained/1000, x.refused)
	}
	return table.Flush()
}
