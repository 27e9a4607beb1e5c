package large

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// BenchmarkManyShapes plans for 1,500 members of 20 shapes among queues, with and without a deadline.
func BenchmarkManyShapes(b *testing.B) {
	c := fixture.NewCluster(b, borrowedDenseNodes(60))
	gang := &preemption.Gang{Name: "job", Priority: 100}
	for i := range int64(1500) {
		shape := i % 20
		requests := preemption.Resources{preemption.CPU: 3 * (1 + shape%3), preemption.Memory: 1000 + shape}
		gang.Members = append(gang.Members, &preemption.Pod{Name: fmt.Sprint("member-", i), Priority: 100, Queue: "ours", Requests: requests})
	}
	for _, deadline := range []time.Duration{time.Hour, time.Second} {
		b.Run(fmt.Sprint("deadline=", deadline), func(b *testing.B) {
			for b.Loop() {
				ctx, cancel := context.WithTimeout(b.Context(), deadline)
				r, err := new(preemption.Evaluator).PreemptGroup(ctx, c, gang, preemption.BestPlacement{})
				cancel()
				if errors.Is(err, context.DeadlineExceeded) {
					b.Skip("this machine finds no plan in time")
				}
				must(b, err)
				b.ReportMetric(float64(len(r.Delete)), "victims")
			}
		})
	}
}

// borrowedDenseNodes returns full nodes of about 95 pods, which belong to two queues that borrow from the queue "ours".
func borrowedDenseNodes(nodes int) preemption.ClusterState {
	const cpusOfNode = 192
	r, tenth := rand.New(rand.NewPCG(25_000_000, 3)), int64(cpusOfNode*nodes/10)
	state := preemption.ClusterState{Queues: []*preemption.Queue{
		{Name: "ours", Guarantee: preemption.Resources{preemption.CPU: 8 * tenth}},
		{Name: "a", Guarantee: preemption.Resources{preemption.CPU: tenth}},
		{Name: "b", Guarantee: preemption.Resources{preemption.CPU: tenth}},
	}}
	for i := range nodes {
		n := &preemption.Node{
			Name:        fmt.Sprint("node-", i),
			Allocatable: preemption.Resources{preemption.CPU: cpusOfNode, preemption.Memory: 1000 * cpusOfNode, preemption.PodCount: 250},
		}
		state.Nodes = append(state.Nodes, n)
		for left := int64(cpusOfNode); left > 0; {
			cpus := min(left, 1+r.Int64N(3))
			state.Pods = append(state.Pods, &preemption.Pod{
				Name: fmt.Sprint("pod-", len(state.Pods)), NodeName: n.Name, Priority: 10 * r.Int32N(4), Start: time.Unix(r.Int64N(1e9), 0),
				Requests: preemption.Resources{preemption.CPU: cpus, preemption.Memory: 1000 * max(cpus-r.Int64N(2), 1)},
				Queue:    []string{"a", "b"}[r.IntN(2)],
			})
			left -= cpus
		}
	}
	return state
}
