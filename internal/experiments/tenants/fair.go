package main

import (
	"context"
	"fmt"
	"io"
	"text/tabwriter"

	"example.com/preemption"
	"example.com/preemption/fairshare"
	"example.com/preemption/internal/trace"
	"example.com/preemption/simulate"
)

// The two teams that share the cluster, and their weights.
var (
	rivals  = [...]string{borrower, "ads"}
	weights = [...]int64{1, 3}
)

// oneGPU is the size of all pods: one GPU, with little enough beside it that any GPU can be used.
var oneGPU = trace.Pod{QoS: "BE", GPU: 1000, CPU: 2000, Memory: 8 << 30}

// shareFairly lets the second team submit as many pods as the first, which uses every GPU, and
// simulates until nothing more happens. Evicted pods are created again, so the demand stays the
// same and one division is enough.
func shareFairly(ctx context.Context, source trace.Source, count int) ([]*preemption.Queue, *simulate.Report, error) {
	nodes, err := source.Nodes()
	if err != nil {
		return nil, nil, err
	}
	var state preemption.ClusterState
	var pending []*preemption.Pod
	var capacity int64
	for _, n := range trace.Sample(nodes, count) {
		state.Nodes, capacity = append(state.Nodes, n.Object()), capacity+n.GPU
		for range n.GPU / oneGPU.GPU {
			name := fmt.Sprint("pod-", len(pending))
			running, rival := newPod(rivals[0], name, &oneGPU), newPod(rivals[1], name, &oneGPU)
			running.NodeName, running.Owner = n.Name, preemption.Owner{Kind: "Job", Name: name}
			rival.Owner = running.Owner
			state.Pods, pending = append(state.Pods, running), append(pending, rival)
		}
	}

	all := preemption.Resources{trace.GPU: capacity}
	var queues []fairshare.Queue
	for i, weight := range weights {
		queues = append(queues, fairshare.Queue{Name: rivals[i], Weight: weight, Demand: all})
	}
	if state.Queues, err = fairshare.Divide(all, queues); err != nil {
		return nil, nil, err
	}
	c, err := preemption.NewCluster(state)
	if err != nil {
		return nil, nil, err
	}
	report, err := simulate.Run(ctx, simulate.World{Cluster: c, Pending: pending})
	return state.Queues, report, err
}

func playFair(ctx context.Context, source trace.Source, nodes int, out io.Writer) error {
	shares, report, err := shareFairly(ctx, source, nodes)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "The data is %s.\n", source)
	fmt.Fprintf(out, "%d nodes. %s (weight %d) uses them all, and %s (weight %d) submits as much.\n\n",
		nodes, rivals[0], weights[0], rivals[1], weights[1])
	table := tabwriter.NewWriter(out, 0, 0, 3, ' ', tabwriter.AlignRight)
	fmt.Fprintln(table, "team\tshare of the GPUs\tin use at the end\t")
	for _, q := range shares {
		fmt.Fprintf(table, "%s\t%.2f\t%.2f\t\n",
			q.Name, float64(q.Guarantee[trace.GPU])/1000, float64(report.Cluster().QueueUse(q.Name)[trace.GPU])/1000)
	}
	fmt.Fprintf(table, "\nThe simulation: %s.\n", report.Ending())
	return table.Flush()
}
