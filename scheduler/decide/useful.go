package decide

import (
	"errors"
	"maps"
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/klog/v2"
)

var (
	errAbandoned = errors.New("the preemptor needs no more evictions from this scheduler")
	errClosed    = errors.New("the preemptor's node has been cordoned or tainted")
)

// nodeFor returns the node that the round clears for one of the preemptor's pods, or "".
func (r *round) nodeFor(pod *v1.Pod) string {
	if r.placement == nil {
		return r.node
	}
	if to := r.placement.NominatingInfos[nameOf(pod)]; to != nil {
		return to.NominatedNodeName
	}
	return ""
}

// openNodes returns the pods of the preemptor with the nodes that are cleared for them. It leaves out a
// node that is closed to its pod already: the profile does not mind that, or it would not have been chosen.
func (r *round) openNodes() map[*v1.Pod]string {
	open := map[*v1.Pod]string{}
	for _, pod := range r.preemptor.Pods() {
		info, err := r.d.handle.SnapshotSharedLister().NodeInfos().Get(r.nodeFor(pod))
		if err == nil && pod.Spec.NodeName == "" && !closedTo(pod, info.Node()) {
			open[pod] = info.Node().Name
		}
	}
	return open
}

// closedTo reports whether a cordon or a taint keeps the pod off the node.
func closedTo(pod *v1.Pod, node *v1.Node) bool {
	repels := func(taint v1.Taint) bool {
		tolerates := func(t v1.Toleration) bool { return t.ToleratesTaint(klog.Background(), &taint, true) }
		return taint.Effect != v1.TaintEffectPreferNoSchedule && !slices.ContainsFunc(pod.Spec.Tolerations, tolerates)
	}
	cordon := v1.Taint{Key: v1.TaintNodeUnschedulable, Effect: v1.TaintEffectNoSchedule}
	return node.Spec.Unschedulable && repels(cordon) || slices.ContainsFunc(node.Spec.Taints, repels)
}

// useless returns why another eviction would not help the preemptor, or nil if it would.
func (r *round) useless() error {
	if r.guard == nil || r.owner == nil {
		return nil
	}
	select {
	case <-r.d.ended: // the next leader continues
		return errAbandoned
	default:
	}
	needsRoom := func(pod *v1.Pod) bool { return r.d.pending(pod) && !r.d.binding(pod) }
	if !slices.ContainsFunc(slices.Collect(maps.Values(r.preemptor.Pods())), needsRoom) {
		return errAbandoned
	}
	for pod, name := range r.open {
		if node, err := r.d.nodes.Get(name); err == nil && closedTo(pod, node) {
			return errClosed
		}
	}
	return nil
}

// binding reports whether the scheduler has found the pod a node, and has yet to bind it.
func (d *Decider) binding(pod *v1.Pod) bool {
	return d.handle.GetWaitingPod(pod.UID) != nil || d.handle.GetPodInPreBind(pod.UID) != nil
}

// abandon stops the evictions for a preemptor that is gone, if there is a policy.
func (r *round) abandon() {
	if r.guard != nil {
		r.stop(errAbandoned)
	}
}
