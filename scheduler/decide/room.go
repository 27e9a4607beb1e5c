package decide

import (
	"context"
	"fmt"
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"

	"example.com/preemption/kube/stable/ledger"
)

// A room has the nodes on which a preemptor has preempted, and the pods that were on them then. It
// is never modified.
type room map[string]sets.Set[types.UID]

func (r room) victimsLeaving(node fwk.NodeInfo) bool {
	return slices.ContainsFunc(node.GetPods(), func(p fwk.PodInfo) bool {
		return r[node.Node().Name].Has(p.GetPod().UID) && ledger.Preempted(p.GetPod())
	})
}

// madeRoom takes note that a preemptor has preempted on the nodes.
func (d *Decider) madeRoom(p *preemptor, nodes ...string) {
	if d.policy.Shadow {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	made := room{}
	for _, name := range nodes {
		node, err := d.handle.SnapshotSharedLister().NodeInfos().Get(name)
		if err != nil {
			continue
		}
		// A group that only waits counts as preempting again, and a taker may have come meanwhile.
		if p.room.victimsLeaving(node) {
			made[name] = p.room[name]
			continue
		}
		made[name] = sets.New[types.UID]()
		for _, info := range node.GetPods() {
			made[name].Insert(info.GetPod().UID)
		}
	}
	p.room = made
}

// checkRoom starts a back-off if other schedulers have taken the room that the preemptor made: it
// would fit without their new pods.
func (d *Decider) checkRoom(ctx context.Context, p *preemptor, fitsWithout func([]*v1.Pod) bool) {
	takers, victimsLeaving := d.newcomers(p)
	if len(takers) == 0 || victimsLeaving || !fitsWithout(takers) {
		return
	}
	d.policy.Reports.roomTaken()
	taker := takers[0]
	klog.FromContext(ctx).Info("Another scheduler has taken a preemptor's room", "pod", klog.KObj(taker))
	p.backOff(afterRoomTaken, fmt.Sprintf("a pod of scheduler %s has taken the room that was made on node %s.",
		taker.Spec.SchedulerName, taker.Spec.NodeName))
}

// newcomers returns the pods that have ignored the preemptor's nominations, and whether its victims
// are still there. A pod of the same or a higher priority would have got the room from any scheduler.
func (d *Decider) newcomers(p *preemptor) (pods []*v1.Pod, victimsLeaving bool) {
	p.mu.Lock()
	made, own := p.room, p.pods
	p.mu.Unlock()
	for name, before := range made {
		node, err := d.handle.SnapshotSharedLister().NodeInfos().Get(name)
		if err != nil {
			continue
		}
		victimsLeaving = victimsLeaving || made.victimsLeaving(node)
		for _, info := range node.GetPods() {
			other := info.GetPod()
			ours := other.Spec.SchedulerName == own[0].Spec.SchedulerName || d.siblings.serve(other.Spec.SchedulerName)
			if !before.Has(other.UID) && !ours && corev1helpers.PodPriority(other) < corev1helpers.PodPriority(own[0]) {
				pods = append(pods, other)
			}
		}
	}
	return pods, victimsLeaving
}

// fitsWithout reports whether the pod would be feasible without these pods, which are on one node.
func (a *attempt) fitsWithout(pods []*v1.Pod) bool {
	info, err := a.handle.SnapshotSharedLister().NodeInfos().Get(pods[0].Spec.NodeName)
	if err != nil {
		return false
	}
	cycle, node := a.cycle.Clone(), info.Snapshot()
	for _, p := range info.GetPods() {
		if !slices.Contains(pods, p.GetPod()) {
			continue
		}
		if err := node.RemovePod(klog.FromContext(a.ctx), p.GetPod()); err != nil {
			return false
		}
		if status := a.handle.RunPreFilterExtensionRemovePod(a.ctx, cycle, a.pod, p, node); !status.IsSuccess() {
			return false
		}
	}
	return a.handle.RunFilterPluginsWithNominatedPods(a.ctx, cycle, a.pod, node).IsSuccess()
}

// groupFitsWithout is fitsWithout for a pod group.
func (d *Decider) groupFitsWithout(ctx context.Context, schedule fwk.PodGroupSchedulingFunc, pods []*v1.Pod) bool {
	snapshot := d.handle.MutableSnapshotSharedLister()
	if err := snapshot.StartMutations(); err != nil {
		return false
	}
	defer func() {
		if err := snapshot.EndMutations(); err != nil {
			klog.FromContext(ctx).Error(err, "The snapshot cannot be restored")
		}
	}()
	for _, pod := range pods {
		if err := snapshot.RemovePod(klog.FromContext(ctx), pod, pod.Spec.NodeName); err != nil {
			return false
		}
	}
	_, status := schedule(ctx)
	return status.IsSuccess()
}
