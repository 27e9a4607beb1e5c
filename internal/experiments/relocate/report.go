package main

import (
	"context"
	"fmt"
	"io"

	"example.com/preemption/internal/trace"
	"example.com/preemption/relocate"
)

// report starts large pods until no plan is found, and says what that took.
func report(ctx context.Context, o options, out io.Writer) error {
	cluster, err := fragmentedCluster(o)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "The data is %s.\n", o.source)
	fmt.Fprintf(out, "%d nodes run %d pods, and %.0f GPUs are idle.\n",
		len(cluster.Nodes()), len(cluster.State().Pods), idleGPUs(cluster))
	var atOnce int
	var plans []*relocate.Plan
	for {
		plan, err := start(ctx, cluster, largePod(fmt.Sprint("large-", atOnce+len(plans)+1)))
		if err != nil {
			return err
		}
		if plan == nil {
			break
		}
		if len(plan.Moves) == 0 {
			atOnce++
		} else {
			plans = append(plans, plan)
		}
	}
	fmt.Fprintf(out, "Pods of 8 GPUs that start without moves: %d\n", atOnce)
	describe(out, plans)
	fmt.Fprintln(out, "No plan is found for the next one.")
	fmt.Fprintf(out, "Now %d pods run, and %.0f GPUs are idle.\n", len(cluster.State().Pods), idleGPUs(cluster))
	return nil
}

// describe sums the plans up, and shows the first one.
func describe(out io.Writer, plans []*relocate.Plan) {
	fmt.Fprintf(out, "Pods of 8 GPUs that start by moves alone: %d\n", len(plans))
	if len(plans) == 0 {
		return
	}
	var moves int
	var gpus float64
	for _, plan := range plans {
		for _, m := range plan.Moves {
			moves, gpus = moves+1, gpus+gpusOf(m)
		}
	}
	fmt.Fprintf(out, "They take %d GPUs, and need %d moves that restart %.0f GPUs.\n", 8*len(plans), moves, gpus)
	first := plans[0]
	fmt.Fprintf(out, "The first plan clears %s:\n", first.Assignments[0].Node.Name)
	for _, m := range first.Moves {
		fmt.Fprintf(out, "  %s (%.2f GPUs) moves from %s to %s\n", m.Pod.Name, gpusOf(m), m.Pod.NodeName, m.To.Name)
	}
}

func gpusOf(m relocate.Move) float64 { return float64(m.Pod.Requests[trace.GPU]) / 1000 }
