package devices

import (
	"context"

	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	fwk "k8s.io/kube-scheduler/framework"

	"example.com/preemption/scheduler/internal/dra"
)

// Reserve has DynamicResources choose again if some of the node's devices are kept for nominees.
func (p *plugin) Reserve(ctx context.Context, cycle fwk.CycleState, pod *v1.Pod, name string) *fwk.Status {
	s := stateOf(cycle)
	if s == nil {
		return p.DynamicResources.Reserve(ctx, cycle, pod, name)
	}
	node, err := p.handle.SnapshotSharedLister().NodeInfos().Get(name)
	if err != nil {
		return fwk.AsStatus(err)
	}
	if dra.IsDryRun(ctx) { // it is that of a group, whose next member has to know about this one
		run, err := s.dryRun()
		if err == nil {
			run.keepOnce.Do(func() { run.inventory.keepFor(ctx, node.Node(), pod) })
		}
		return fwk.AsStatus(err)
	}
	// A group's member is reserved a second time before it is bound, with the same devices.
	if kept, found := s.kept.LoadAndDelete(name); found {
		if err := p.chooseWithout(ctx, cycle, pod, node, kept.([]device)); err != nil {
			return fwk.AsStatus(err)
		}
	}
	return p.DynamicResources.Reserve(ctx, cycle, pod, name)
}

// chooseWithout repeats the filtering of DynamicResources for one node, while some devices count as taken.
func (p *plugin) chooseWithout(ctx context.Context, cycle fwk.CycleState, pod *v1.Pod, node fwk.NodeInfo, kept []device) error {
	claim := &resourcev1.ResourceClaim{Name: inMemoryClaim, UID: Name}
	claim.Status.Allocation = &resourcev1.AllocationResult{}
	for _, d := range kept {
		claim.Status.Allocation.Devices.Results = append(claim.Status.Allocation.Devices.Results, *d)
	}
	tracker := p.handle.SharedDRAManager().ResourceClaims()
	if err := tracker.SignalClaimPendingAllocation(claim.UID, claim); err != nil {
		return err
	}
	defer tracker.MaybeRemoveClaimPendingAllocation(claim.UID, true)
	if _, status := p.DynamicResources.PreFilter(ctx, cycle, pod, nil); !status.IsSuccess() {
		return status.AsError()
	}
	return p.DynamicResources.Filter(ctx, cycle, pod, node).AsError()
}

func (p *plugin) Unreserve(ctx context.Context, cycle fwk.CycleState, pod *v1.Pod, node string) {
	if stateOf(cycle) == nil || !dra.IsDryRun(ctx) {
		p.DynamicResources.Unreserve(ctx, cycle, pod, node)
	}
}
