// Tenants shares a GPU cluster of 200 nodes between
// four teams. Three are each guaranteed a third of the GPUs, and web a fifth of the cores alone.
// Research has borrowed what the others left idle; then these return, hour by hour, and reclaim
// their guarantees. At last the victims' replacements try to come back, until the cluster is at rest.
//
// It prints use against guarantee over time, and the library's evictions beside those of the
// usual method in a cluster of its own: evict in order until the pod fits, then put back.
//
//	go run ./internal/experiments/tenants
//	go run ./internal/experiments/tenants -nodes 1523  # the whole trace, which takes a minute or more
//
// With -batch, it plays the trace's GPU pods through Cluster.Schedule over days, on 20 nodes unless
// -nodes is given. It prints the work lost and the time waited, with the defaults and with each choice
// of README.md. With -jobs it plays your own jobs:
//
//	go run ./internal/experiments/tenants -batch -jobs jobs.csv -nodes 40 -guarantees ads=200,search=120
//
// With -fair, two teams of weights 1 and 3 compete with pods of one GPU, and end at their fair
// shares. That simulates every scheduling cycle, so it takes 100 nodes unless -nodes is given.
//
// The nodes and pods are a generated sample or, with -trace, those of a production cluster at Alibaba
// (see testdata/openb/README.md). The teams are made up. GPUs are counted in thousandths and pooled per node.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"text/tabwriter"

	"example.com/preemption/internal/trace"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	code := run(ctx, os.Args[1:], os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}

// run returns the exit code: 0, 1 if something failed, 2 for wrong arguments.
func run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	o, err := parse(args, stdout)
	if errors.Is(err, flag.ErrHelp) {
		return 0
	}
	if err != nil {
		fmt.Fprintln(stderr, "tenants:", err, "(-h lists the flags)")
		return 2
	}
	if err := playScene(ctx, o, stdout, stderr); err != nil {
		fmt.Fprintln(stderr, "tenants:", err)
		return 1
	}
	return 0
}

func playScene(ctx context.Context, o options, stdout, stderr io.Writer) error {
	switch {
	case o.fair:
		return playFair(ctx, o.source, o.nodes, stdout)
	case o.batch:
		w, err := loadWorkload(o)
		if err != nil {
			return err
		}
		return playBatch(ctx, w, stdout, stderr)
	}
	return play(ctx, o.source, o.nodes, stdout)
}

// hours is how long it takes until the returning teams want all of their guarantees.
const hours = 8

func play(ctx context.Context, source trace.Source, nodes int, out io.Writer) error {
	w, err := newWorld(source, nodes, false)
	if err != nil {
		return err
	}
	usual, err := newWorld(source, nodes, true)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "The data is %s.\n", source)
	fmt.Fprintf(out, "%d nodes, %d GPUs. Three teams are guaranteed %d each, and web %d cores.\n\n",
		nodes, 3*w.teams[0].guarantee/1000, w.teams[0].guarantee/1000, w.teams[3].guarantee/1000)
	table := tabwriter.NewWriter(out, 0, 0, 3, ' ', tabwriter.AlignRight)
	fmt.Fprint(out, "GPUs or cores in use with the library (share of the guarantee), "+
		"and pods evicted so far by each method:\n\n")
	fmt.Fprint(table, "hour\t")
	for _, t := range w.teams {
		fmt.Fprintf(table, "%s\t", t.name)
	}
	fmt.Fprintln(table, "library\tusual\t")
	for hour := range int64(hours + 1) {
		if err := errors.Join(w.grow(ctx, hour), usual.grow(ctx, hour)); err != nil {
			return err
		}
		fmt.Fprintf(table, "%d\t%s\t%d\t%d\t\n", hour, strings.Join(w.uses(), "\t"), w.evicted, usual.evicted)
	}
	if err := table.Flush(); err != nil {
		return err
	}

	if w.first != "" {
		fmt.Fprintf(out, "\nThe first reclaim: %s.\n", w.first)
	}
	fmt.Fprintln(table,
		"\nmethod\treclaims\tpods evicted\tof top priority\tGPUs evicted\tGPUs gained\tpods without a place\t")
	for i, x := range []*world{w, usual} {
		gained := x.used(x.teams[1]) + x.used(x.teams[2])
		fmt.Fprintf(table, "%s\t%d\t%d\t%d\t%d\t%d\t%d\t\n",
			[]string{"library", "usual"}[i], x.reclaims, x.evicted, x.top, x.gpus/1000, gained/1000, x.refused)
	}
	if err := table.Flush(); err != nil {
		return err
	}

	before := w.evicted
	rounds, err := w.settle(ctx)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "\nThe replacements evict %d more pods, and it settles in round %d, at %s.\n",
		w.evicted-before, rounds, strings.Join(w.uses(), ", "))
	return nil
}

// uses says what each team uses of its guarantee.
func (w *world) uses() (list []string) {
	for _, t := range w.teams {
		list = append(list, fmt.Sprintf("%d (%d%%)", w.used(t)/1000, 100*w.used(t)/max(t.guarantee, 1)))
	}
	return list
}
