package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"time"

	"example.com/preemption/internal/trace"
)

// options are what the flags say.
type options struct {
	source      trace.Source
	nodes       int // zero if the cluster is to be sized for the file of jobs
	fair, batch bool
	jobs        string
	guarantees  guarantees
	checkpoint  time.Duration
}

const traceNodes, reclaimNodes, fairNodes, batchNodes = 1523, 200, 100, 20

// parse reads the flags. If they ask for help, it prints that and returns flag.ErrHelp.
func parse(args []string, help io.Writer) (options, error) {
	o := options{guarantees: guarantees{}}
	flags := flag.NewFlagSet("tenants", flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	o.source.AddFlag(flags)
	flags.IntVar(&o.nodes, "nodes", reclaimNodes, "how many of the trace's `nodes` to use, evenly taken from the list;\n"+
		"with -jobs, how many nodes of 8 GPUs there are, by default enough for a load of 90%")
	flags.BoolVar(&o.fair, "fair", false, "divide the GPUs between two teams of weights 1 and 3, on 100 nodes by default")
	flags.BoolVar(&o.batch, "batch", false, "play days of jobs through Cluster.Schedule, on 20 nodes by default")
	flags.StringVar(&o.jobs, "jobs", "", "with -batch, play the jobs of this CSV `file`, which may be gzipped;\n"+
		"its columns are submit, team, gpus, duration and optionally priority, with times in seconds")
	flags.Func("guarantees", "with -batch, a `list` of the teams' guaranteed GPUs, such as ads=32,search=16", o.guarantees.add)
	flags.DurationVar(&o.checkpoint, "checkpoint", time.Hour, "with -batch, the `interval` at which a job saves its work")
	err := flags.Parse(args)
	given := make(map[string]bool)
	flags.Visit(func(f *flag.Flag) { given[f.Name] = true })
	switch {
	case errors.Is(err, flag.ErrHelp):
		fmt.Fprint(help, "Usage: tenants [flags]\n\n"+
			"Three teams reclaim their guarantees from a fourth that has borrowed them.\n\n")
		flags.SetOutput(help)
		flags.PrintDefaults()
	case err != nil:
	case flags.NArg() > 0:
		err = fmt.Errorf("unexpected argument %q", flags.Arg(0))
	default:
		err = o.check(given)
	}
	if !given["nodes"] {
		o.nodes = o.defaultNodes()
	}
	return o, err
}

func (o options) check(given map[string]bool) error {
	switch {
	case o.fair && o.batch:
		return errors.New("-fair and -batch are different scenes: choose one")
	case !o.batch && (given["jobs"] || given["guarantees"] || given["checkpoint"]):
		return errors.New("-jobs, -guarantees and -checkpoint need -batch")
	case given["jobs"] && o.jobs == "":
		return errors.New("-jobs is empty: name a CSV file")
	case given["jobs"] && given["trace"]:
		return errors.New("-jobs and -trace are different sources of jobs: choose one")
	case o.checkpoint < time.Second:
		return fmt.Errorf("-checkpoint %v: want at least 1s", o.checkpoint)
	case given["jobs"] && (o.nodes < 1 || o.nodes > mostNodes):
		return fmt.Errorf("-nodes %d: want 1 to %d", o.nodes, mostNodes)
	case !given["jobs"] && (o.nodes < 1 || o.nodes > traceNodes):
		return fmt.Errorf("-nodes %d: the trace has 1 to %d", o.nodes, traceNodes)
	}
	return nil
}

func (o options) defaultNodes() int {
	switch {
	case o.jobs != "":
		return 0
	case o.batch:
		return batchNodes
	case o.fair:
		return fairNodes
	}
	return reclaimNodes
}
