package decide

import (
	"slices"

	v1 "k8s.io/api/core/v1"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/noderesources"

	"example.com/preemption/internal/waiting"
	"example.com/preemption/scheduler/internal/statustext"
)

// kube-scheduler's filters ignore lower nominees, so a pod that fits in the room of one would never reach PostFilter.
// Filter refuses such a node. If no other node takes the pod, overtake.go decides what follows. A pod that
// cannot wait for other room takes the node in its next cycle, which decisions_total counts under "ineligible".
//
// This rule never refuses a member of a pod group, a resize, or a pod for which an extender filters or preempts. Nor does it
// refuse a pod that is in the middle of its evictions, or is backing off.
//
// A refused pod is tried again when a node is added or changes its labels, taints, resources or declared features, and
// when a bound pod is deleted or scaled down. kube-scheduler ignores the events of any filter that comes after this one.

// filterNode implements [Decider.Filter].
func (d *Decider) filterNode(cycle fwk.CycleState, pod *v1.Pod, node fwk.NodeInfo) *fwk.Status {
	if !d.keepsRoom() || filteringHasEnded(cycle) {
		return nil
	}
	lower := d.lowerNomineesBefore(pod, node.Node().Name)
	if len(lower) == 0 || !d.mayYield(pod, node.Node().Name) {
		return nil
	}
	crowded := node.Snapshot()
	for _, nominee := range lower {
		crowded.AddPodInfo(nominee)
	}
	// A resource that is short even without the nominees is left to the other filters, which may ignore it.
	options := noderesources.ResourceRequestsOptions{EnablePodLevelResources: d.features.EnablePodLevelResources}
	if len(noderesources.Fits(pod, crowded, nil, options)) == len(noderesources.Fits(pod, node, nil, options)) {
		return nil
	}
	return fwk.NewStatus(fwk.Unschedulable, statustext.KeptForNominee)
}

// keepsRoom reports whether Filter keeps any room for lower nominees. Another PostFilter plugin might answer a refusal with an eviction.
func (d *Decider) keepsRoom() bool {
	return d.policy.WaitForTerminating > 0 && !d.policy.Shadow && !d.custom && d.registration().preemptsAlone
}

func (d *Decider) lowerNomineesBefore(pod *v1.Pod, node string) (lower []fwk.PodInfo) {
	nominees := d.handle.NominatedPodsForNode(node)
	inLine := slices.ContainsFunc(nominees, func(x fwk.PodInfo) bool { return x.GetPod().UID == pod.UID })
	for _, x := range nominees {
		isLower := corev1helpers.PodPriority(x.GetPod()) < corev1helpers.PodPriority(pod)
		if isLower && canStart(x.GetPod()) && (!inLine || d.compareInLine(x.GetPod(), pod) < 0) {
			lower = append(lower, x)
		}
	}
	return lower
}

// canStart reports whether the scheduler will try one of its nominees. It lists a pod that is in no queue by its name alone,
// without containers or a priority. That is either the pod of this cycle, or one that it has dropped for being deleted.
func canStart(nominee *v1.Pod) bool {
	return len(nominee.Spec.Containers) > 0 && running(nominee) && len(nominee.Spec.SchedulingGates) == 0
}

// mayYield reports whether the pod may be kept out of the free room on a node.
func (d *Decider) mayYield(pod *v1.Pod, node string) bool {
	single := pod.Spec.NodeName == "" && (pod.Spec.SchedulingGroup == nil || !d.features.EnableGenericWorkload)
	preempts := pod.Spec.PreemptionPolicy == nil || *pod.Spec.PreemptionPolicy != v1.PreemptNever
	// An extender is not asked about a node that Filter has refused, so nobody would know whether the pod fits there.
	extended := slices.ContainsFunc(d.handle.Extenders(), func(x fwk.Extender) bool {
		return (x.SupportsPreemption() || x.IsFilter()) && x.IsInterested(pod)
	})
	if !single || !preempts || extended || corev1helpers.PodPriority(pod) >= waiting.CriticalPriority {
		return false
	}
	p := d.preemptors.find(pod.UID)
	if p == nil {
		return true
	}
	// A round goes on evicting until its pod is bound, and a wait would cut a back-off short.
	t := p.turn()
	return t.hold.overtakesOn != node && !t.evicting() && t.phase != phaseBackingOff
}

// endOfFiltering marks a cycle that has reached PostFilter. Skipping the plugin instead would also skip the Filter of a
// program that embeds it.
type endOfFiltering struct{}

const endOfFilteringKey fwk.StateKey = "example.com/preemption/endOfFiltering"

func (e endOfFiltering) Clone() fwk.StateData { return e }

func filteringHasEnded(cycle fwk.CycleState) bool {
	_, err := cycle.Read(endOfFilteringKey)
	return err == nil
}

// endFiltering has Filter keep no room from now on, so that no dry run evicts for it. It finds the nodes that only
// Filter has refused.
func (a *attempt) endFiltering() error {
	if !a.keepsRoom() {
		return nil
	}
	a.cycle.Write(endOfFilteringKey, endOfFiltering{})
	nodes, err := a.statuses.NodesForStatusCode(a.handle.SnapshotSharedLister().NodeInfos(), fwk.Unschedulable)
	if err != nil {
		return err
	}
	statuses, writable := a.statuses.(*framework.NodeToStatus)
	for _, node := range nodes {
		name := node.Node().Name
		if a.statuses.Get(name).Plugin() != a.evaluator.PluginName {
			continue
		}
		switch status := a.handle.RunFilterPluginsWithNominatedPods(a.ctx, a.cycle, a.pod, node); {
		case status.IsSuccess():
			a.promised = append(a.promised, name)
		case !status.IsRejected():
			return status.AsError()
		case writable: // a later filter may say that no eviction helps
			statuses.Set(name, status)
		}
	}
	slices.Sort(a.promised)
	return nil
}
