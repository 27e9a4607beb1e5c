package preemption

import (
	"fmt"
	"slices"

	"example.com/preemption/internal/reclaim"
)

// Who gives way to whom, where that depends on priorities, groups and queues together.

// standingOf returns the standing of pods of that queue and priority.
func (c *Cluster) standingOf(queue string, priority int32) reclaim.Standing {
	if len(c.queues.list) == 0 {
		return reclaim.InQuota
	}
	if priority >= criticalPriority {
		return reclaim.Critical
	}
	if q, _ := c.queues.usage.Find(queue); c.queues.usage.ByPriority(q) {
		return reclaim.ByPriority
	}
	return reclaim.InQuota
}

// protectingPriority returns the priority that protects a victim. With tenants a critical pod keeps its own,
// which in 1.37 its group's would replace.
func (c *Cluster) protectingPriority(v *Victim) int32 {
	rank := v.Priority
	if v.Kind == KindPod || !c.follows(criticalPodsKeepPriority) {
		return rank
	}
	for _, p := range v.Pods {
		if p.Priority >= criticalPriority {
			rank = max(rank, p.Priority)
		}
	}
	return rank
}

// isOutsideQuotas reports whether a victim is outside the quotas.
func (c *Cluster) isOutsideQuotas(v *Victim) bool {
	return c.standingOf(v.Pods[0].Queue, c.protectingPriority(v)) != reclaim.InQuota
}

// outranks is the priority rule without Eligible: a victim has a strictly lower priority, unless it is
// reclaimed or anybody may wait for it. Reclaiming takes two queues and two pods that are inside the quotas.
func (c *Cluster) outranks(preemptor *Pod, anyPriority bool, v *Victim) bool {
	priority := preemptor.Priority
	if c.protectingPriority(v) < ceiling(priority, anyPriority) || c.anyPriorityMayAwait(v.Pods[0]) {
		return true
	}
	return v.Pods[0].Queue != preemptor.Queue && !c.isOutsideQuotas(v) &&
		c.standingOf(preemptor.Queue, priority) == reclaim.InQuota
}

// checkNotRaised returns an error if a pod is to be deleted only because the cluster has missed that its priority was
// raised. Other changes in place pass, because programs that make them may work.
func (c *Cluster) checkNotRaised(preemptor *Pod, anyPriority bool, deleted []*Pod) error {
	for _, p := range deleted {
		if p.Priority < ceiling(preemptor.Priority, anyPriority) {
			continue
		}
		id := c.pods.numberOf(p)
		if id != none && c.modified(id) && !c.outranks(preemptor, anyPriority, c.release.PodVictim(p, c.slotOf(id).node, c.groups)) {
			return fmt.Errorf("preemption: pod %s would be evicted for priority %d, because its priority was raised to %d in place: "+
				"undo that, and pass a changed copy (Pod.Clone) to Cluster.UpdatePod", p, preemptor.Priority, p.Priority)
		}
	}
	return nil
}

// anyPriorityMayAwait reports whether a preemptor of any priority may wait for a pod's room. With tenants that is
// true of every terminating pod, because the alternative is to evict a running one while room is on its way.
// Such a pod is a victim by itself, and Eligible says whether it is stuck.
func (c *Cluster) anyPriorityMayAwait(p *Pod) bool {
	return p.Termination != NotTerminating && c.follows(waitingIsFree)
}

// awaits reports whether a preemptor waits for an evicted pod on its nominated node.
func (c *Cluster) awaits(priority int32, anyPriority bool, v *Victim) bool {
	return v.Priority < ceiling(priority, anyPriority) || c.anyPriorityMayAwait(v.Pods[0])
}

// ownGroups returns a test for the victims with a running pod of the members' groups, or of an atomic
// group that these are part of. It returns nil if there can be none, or kube-scheduler's rules apply.
func (c *Cluster) ownGroups(members ...*Pod) func(*Victim) bool {
	var own []groupKey
	for _, m := range members {
		key := groupKey{KindPodGroup, objectKey{m.Namespace, m.Group}}
		if m.Group == "" || slices.Contains(own, key) || !c.follows(ownGroupIsSpared) {
			continue
		}
		place, _ := c.release.membership(m, c.groups)
		if len(c.inGroup[key.objectKey]) > 0 || c.units[place.unit] != nil {
			own = append(own, key, place.unit)
		}
	}
	if own == nil {
		return nil
	}
	runs := func(p *Pod) bool { return p.Group != "" && p.Termination == NotTerminating }
	return func(v *Victim) bool {
		if v.Group != "" { // its pods are not read unless it is an own group, because it may be large
			unit := groupKey{v.Kind, objectKey{v.Pods[0].Namespace, v.Group}}
			return slices.Contains(own, unit) && slices.ContainsFunc(v.Pods, runs)
		}
		return slices.ContainsFunc(v.Pods, func(p *Pod) bool {
			return runs(p) && slices.Contains(own, groupKey{KindPodGroup, objectKey{p.Namespace, p.Group}})
		})
	}
}

// nomineePriority returns the priority at which a nominated pod holds its place. A gang evicts at its
// group's priority, so it has to hold at that too, or its victims would come back in turn.
func (c *Cluster) nomineePriority(p *Pod) int32 {
	if p.Group == "" || !c.follows(groupsRaisePriority) {
		return p.Priority
	}
	if g := c.groups.pod[objectKey{p.Namespace, p.Group}]; g != nil {
		return max(p.Priority, g.Priority)
	}
	return p.Priority
}

// nomineesMayBlockHigherPriority reports whether a nominee may hold its place against a higher priority, which the
// engine's table does not know.
func (c *Cluster) nomineesMayBlockHigherPriority() bool {
	if len(c.nominations) == 0 || !c.follows(groupsRaisePriority) {
		return false
	}
	for id := range c.nominations {
		if p := c.pods.at(id).pod; len(c.queues.list) > 0 || c.nomineePriority(p) > p.Priority {
			return true
		}
	}
	return false
}

// yields is the function of that name with what groups and queues add: outside the quotas a
// nomination yields to a higher priority, and a ByPriority pod takes the place of one that borrows.
// The rules between tenants have the last word; see [nominees].
func (c *Cluster) yields(nominated, preemptor *Pod, priority int32) bool {
	at := c.nomineePriority(nominated)
	switch {
	case at >= priority:
		return false
	case yields(nominated, preemptor, priority) || c.standingOf(nominated.Queue, at) != reclaim.InQuota:
		return true
	case c.standingOf(preemptor.Queue, priority) != reclaim.ByPriority:
		return false
	}
	home, _ := c.queues.usage.Find(preemptor.Queue)
	leaf, _ := c.queues.usage.Find(nominated.Queue)
	return reclaim.Borrows(c.queues.usage, c.queues.nominated, home, c.quotaOf(preemptor), leaf, c.quotaOf(nominated))
}

// compareBools puts false before true.
func compareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}
