package decide

import (
	"context"
	"errors"
	"fmt"
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/names"
)

// These functions look at the cluster as it will be when some pods are gone.

// without calls do while the snapshot lacks the pods. Any other change that do makes to the snapshot is
// undone too. The snapshot is copied, so the cost grows with the number of nodes.
func (d *Decider) without(ctx context.Context, pods []*v1.Pod, do func()) (err error) {
	snapshot := d.handle.MutableSnapshotSharedLister()
	if err := snapshot.StartMutations(); err != nil {
		return fmt.Errorf("starting mutations: %w", err)
	}
	defer func() { err = errors.Join(err, snapshot.EndMutations()) }()
	for _, pod := range pods {
		if err := snapshot.RemovePod(klog.FromContext(ctx), pod, pod.Spec.NodeName); err != nil {
			return fmt.Errorf("leaving out pod %s: %w", klog.KObj(pod), err)
		}
	}
	do()
	return nil
}

// nodeWithout returns copies of the cycle's state and of a node, without these pods of that node.
func (a *attempt) nodeWithout(pods []*v1.Pod) (fwk.CycleState, fwk.NodeInfo, error) {
	info, err := a.handle.SnapshotSharedLister().NodeInfos().Get(pods[0].Spec.NodeName)
	if err != nil {
		return nil, nil, err
	}
	cycle, node := a.cycle.Clone(), info.Snapshot()
	skipped := cycle.GetSkipFilterPlugins()
	for _, p := range info.GetPods() {
		if !slices.Contains(pods, p.GetPod()) {
			continue
		}
		if err := node.RemovePod(klog.FromContext(a.ctx), p.GetPod()); err != nil {
			return nil, nil, err
		}
		if !running(p.GetPod()) { // topology spread has not counted it, but would subtract it
			cycle.SetSkipFilterPlugins(skipped.Union(sets.New(names.PodTopologySpread)))
		}
		if status := a.handle.RunPreFilterExtensionRemovePod(a.ctx, cycle, a.pod, p, node); !status.IsSuccess() {
			return nil, nil, status.AsError()
		}
		cycle.SetSkipFilterPlugins(skipped)
	}
	return cycle, node, nil
}

// fitsWithout reports whether the pod would be feasible without these pods, which are on one node.
func (a *attempt) fitsWithout(pods []*v1.Pod) bool {
	cycle, node, err := a.nodeWithout(pods)
	return err == nil && a.handle.RunFilterPluginsWithNominatedPods(a.ctx, cycle, a.pod, node).IsSuccess()
}

// groupFitsWithout is fitsWithout for a pod group.
func (d *Decider) groupFitsWithout(ctx context.Context, schedule fwk.PodGroupSchedulingFunc, pods []*v1.Pod) (fits bool) {
	err := d.without(ctx, pods, func() {
		_, status := schedule(ctx)
		fits = status.IsSuccess()
	})
	if err != nil {
		klog.FromContext(ctx).Error(err, "The snapshot cannot be changed")
	}
	return fits
}
