package decide

import (
	v1 "k8s.io/api/core/v1"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework"
	upstream "k8s.io/kubernetes/pkg/scheduler/framework/preemption"

	"example.com/preemption"
	"example.com/preemption/kube"
)

// isEligiblePod returns the plugin's IsEligiblePod, nil for the default.
func (d *Decider) isEligiblePod() func(fwk.NodeInfo, upstream.Victim, *v1.Pod) bool {
	if d.options.IsEligiblePod == nil {
		return nil
	}
	return d.options.IsEligiblePod()
}

// customImportance returns the plugin's MoreImportantVictim, nil for the default.
func (d *Decider) customImportance() func(a, b upstream.Victim) bool {
	if d.options.MoreImportantVictim == nil {
		return nil
	}
	return d.options.MoreImportantVictim()
}

// moreImportant returns the order of importance that is in force.
func (d *Decider) moreImportant() func(a, b upstream.Victim) bool {
	more := d.customImportance()
	if more == nil {
		more = upstream.MoreImportantVictim
	}
	if d.policy.SparePinned {
		return MoreImportantSparingPinned(more)
	}
	return more
}

// eligible is the plugin's IsEligiblePod in the library's terms, nil for the
// default.
func (d *Decider) eligible(preemptor *v1.Pod) func(*preemption.Pod, *preemption.Victim, *preemption.Node) bool {
	eligible := d.isEligiblePod()
	if eligible == nil {
		return nil
	}
	nodes, convert := d.handle.SnapshotSharedLister().NodeInfos(), oncePerGroup(victimOf)
	return func(_ *preemption.Pod, v *preemption.Victim, n *preemption.Node) bool {
		info, err := nodes.Get(n.Name)
		return err == nil && eligible(info, convert(v), preemptor)
	}
}

// compare is moreImportant in the library's terms, nil for the default.
func (d *Decider) compare() func(a, b *preemption.Victim) int {
	switch {
	case d.customImportance() != nil:
		more, convert := d.moreImportant(), oncePerGroup(victimOf)
		return func(a, b *preemption.Victim) int { return compareBy(more, convert(a), convert(b)) }
	case d.policy.SparePinned:
		return preemption.CompareSparingPinned
	}
	return nil
}

// compareBy is positive if a is the more important victim.
func compareBy(more func(a, b upstream.Victim) bool, a, b upstream.Victim) int {
	switch {
	case more(a, b):
		return 1
	case more(b, a):
		return -1
	}
	return 0
}

var keyTypes = map[preemption.VictimKind]fwk.EntityKeyType{
	preemption.KindPod:               fwk.PodKeyType,
	preemption.KindPodGroup:          fwk.PodGroupKeyType,
	preemption.KindCompositePodGroup: fwk.CompositePodGroupKeyType,
}

// victimOf is the victim in kube-scheduler's terms.
func victimOf(v *preemption.Victim) upstream.Victim {
	pods := make([]fwk.PodInfo, len(v.Pods))
	for i, p := range v.Pods {
		// Terms that are not valid have no effect, as in the scheduler.
		pods[i], _ = framework.NewPodInfo(kube.PodOf(p))
	}
	victim, _ := upstream.NewVictim(pods, v.Priority, keyTypes[v.Kind]) // it fails without pods only
	return victim
}
