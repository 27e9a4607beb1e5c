package main

import (
	"slices"

	"example.com/preemption"
	"example.com/preemption/internal/trace"
)

// A placedPod is the Object of a bound pod. Here every pod is bound at once, so there are no nominees;
// examples/devices shows what they need.
type placedPod struct {
	*trace.Pod
	gpus []int
}

// singleGPUs returns the filter that wants room for a pod on single GPUs, and not only in their sum.
func singleGPUs() preemption.Filter {
	refusal := preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"node(s) had no GPU with room"}}
	return preemption.PodsFilter("SingleGPUs", true, func(pending *preemption.Pod, node *preemption.Node, pods []*preemption.Pod) preemption.Status {
		if !gpusBeside(node, pods).HaveRoomFor(pending.Object.(*trace.Pod)) {
			return refusal
		}
		return preemption.Status{}
	})
}

// gpusBeside returns what these pods leave of a node's GPUs.
func gpusBeside(node *preemption.Node, pods []*preemption.Pod) trace.GPUs {
	free := trace.IdleGPUs(node.Allocatable[trace.GPU])
	for _, p := range pods {
		placed := p.Object.(*placedPod)
		free.Take(placed.Pod, placed.gpus)
	}
	return free
}

// strands reports whether a decision sends its pod to a node where no GPU has room, even without the victims.
func strands(c *preemption.Cluster, decision *preemption.Result) bool {
	if decision.Node == nil {
		return false
	}
	staying := slices.DeleteFunc(slices.Clone(c.PodsOn(decision.Node)), func(p *preemption.Pod) bool { return slices.Contains(decision.Delete, p) })
	return !gpusBeside(decision.Node, staying).HaveRoomFor(decision.Preemptor.Object.(*trace.Pod))
}
