package main

import (
	"context"
	"fmt"

	"example.com/preemption"
	"example.com/preemption/internal/trace"
	"example.com/preemption/relocate"
)

// start starts a pod, by moves if it needs any. It returns nil if no plan is found.
func start(ctx context.Context, cluster *preemption.Cluster, pod *preemption.Pod) (*relocate.Plan, error) {
	mover := relocate.Mover{
		// Restarting a pod of more than one GPU would lose too much work.
		Movable: func(p *preemption.Pod) bool { return p.Requests[trace.GPU] <= 1000 },
	}
	job := &preemption.Gang{Name: pod.Name, Priority: pod.Priority, Members: []*preemption.Pod{pod}}
	plan, err := mover.Plan(ctx, cluster, job)
	if plan == nil || err != nil {
		return nil, err
	}
	if err := plan.Commit(ctx, cluster); err != nil {
		return nil, err
	}

	// A real scheduler would now evict the moved pods, and learn of the following from the API server.
	var pending []*preemption.Pod
	for _, move := range plan.Moves {
		if err := cluster.RemovePod(move.Pod.Namespace, move.Pod.Name); err != nil {
			return nil, err
		}
		replacement := move.Pod.Clone()
		replacement.NodeName = ""
		if err := move.Replace(cluster, replacement); err != nil {
			return nil, err
		}
		pending = append(pending, replacement)
	}
	for _, p := range append(pending, pod) {
		if err := bind(ctx, cluster, p); err != nil {
			return nil, err
		}
	}
	return plan, nil
}

// bind binds a planned pod once its node is free.
func bind(ctx context.Context, cluster *preemption.Cluster, pod *preemption.Pod) error {
	var evaluator preemption.Evaluator
	result, err := evaluator.Preempt(ctx, cluster, pod)
	if err != nil {
		return err
	}
	if result.Outcome != preemption.OutcomeFits {
		return fmt.Errorf("pod %s should fit now, but the outcome is %s", pod.Name, result.Outcome)
	}
	bound := pod.Clone()
	bound.NodeName = result.Node.Name
	return cluster.UpdatePod(bound)
}
