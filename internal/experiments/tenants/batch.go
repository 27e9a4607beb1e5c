package main

import (
	"context"
	"fmt"
	"io"
	"math"
	"text/tabwriter"
	"time"
)

// loadWorkload returns the jobs that the flags ask for.
func loadWorkload(o options) (w *workload, err error) {
	shares := "equal"
	if o.jobs == "" {
		w, err = traceWorkload(o.source, o.nodes, math.MaxInt)
	} else {
		shares = "the teams' shares of the GPU time"
		w, err = loadJobFile(o)
	}
	if err != nil {
		return nil, err
	}
	w.checkpoint = o.checkpoint
	if len(o.guarantees) > 0 {
		return w, o.guarantees.applyTo(w)
	}
	w.notes = append(w.notes, fmt.Sprintf("The guarantees are %s (-guarantees changes that).", shares))
	return w, nil
}

func loadJobFile(o options) (*workload, error) {
	file, err := openJobFile(o.jobs)
	if err != nil {
		return nil, err
	}
	return fileWorkload(file, o.nodes, o.guarantees.sum())
}

// stepsPerReport makes a long replay report its progress every few seconds. A short one stays silent.
const stepsPerReport = 2_000_000

// playBatch plays a workload once for each recipe, and prints what each has cost.
func playBatch(ctx context.Context, w *workload, out, progress io.Writer) error {
	describe(out, w)
	table := tabwriter.NewWriter(out, 0, 0, 3, ' ', tabwriter.AlignRight)
	fmt.Fprintln(table, "\t\twork\twaited within\tlongest\twaited\t")
	fmt.Fprintln(table, "settings\tevictions\tlost\ta guarantee\tsuch wait\tbeyond it\t")
	for _, r := range recipes {
		if r.recipe == (recipe{rootQueues: true}) && !w.hasDepartments() {
			continue // the teams were roots with the defaults too
		}
		p, err := newReplay(w, r.recipe)
		if err != nil {
			return err
		}
		reported := 0
		err = p.run(ctx, func() {
			if p.steps >= reported+stepsPerReport {
				fmt.Fprintf(progress, "%s, day %d: %d of %d jobs have finished\n",
					r.name, 1+p.ticks/int(24*time.Hour/tick), p.finished, len(w.jobs))
				reported = p.steps
			}
		})
		if err != nil {
			return fmt.Errorf("replaying %q: %w", r.name, err)
		}
		fmt.Fprintf(table, "%s\t%d\t%d\t%d\t%.0f min\t%d\t\n",
			r.name, p.evictions, p.lost/3600, p.owed/3600, p.longestOwed.Minutes(), p.beyond/3600)
	}
	return table.Flush()
}

// describe says what is played, and what is assumed.
func describe(out io.Writer, w *workload) {
	fmt.Fprintf(out, "%d jobs of %d teams run on %d nodes with %d GPUs.\n",
		len(w.jobs), len(w.teams), len(w.nodes), w.capacity()/wholeGPU)
	for _, note := range w.notes {
		fmt.Fprintln(out, note)
	}
	fmt.Fprintf(out, "Guaranteed GPUs: %s\n", listGuarantees(w.teams))
	fmt.Fprintf(out, "A job saves its work every %g minutes, and the scheduler knows when (-checkpoint changes that).\n",
		w.checkpoint.Minutes())
	fmt.Fprintf(out, "A job takes %.0f s to start and %.0f s to stop. The scheduler runs every %.0f s.\n",
		restart.Seconds(), grace.Seconds(), tick.Seconds())
	fmt.Fprint(out, "Evictions count jobs, including moved ones. Lost work and waits are in GPU hours.\n\n")
}
