package preemption

import (
	"fmt"
	"slices"

	"example.com/preemption/internal/reclaim"
)

// This file decides whether a preemptor takes precedence over a running or a nominated pod. Without groups and
// queues, the higher priority wins. The functions here add the exceptions that groups and queues bring.

// standingOf returns whether pods of this queue and priority are subject to the quotas, or are outside them because
// they are system-critical or their queue has ByPriority.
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

// protectingPriority returns the priority that a preemptor has to exceed to evict a victim. That is normally the
// victim's own. But in 1.37 a group's priority replaces that of its pods, so a low group could expose a
// system-critical pod. With tenants, such a pod's priority therefore counts instead.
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

// isOutsideQuotas reports whether a victim is system-critical or in a queue with ByPriority, so that no guarantee
// gives a right to evict it.
func (c *Cluster) isOutsideQuotas(v *Victim) bool {
	return c.standingOf(v.Pods[0].Queue, c.protectingPriority(v)) != reclaim.InQuota
}

// outranks reports whether priorities allow the preemptor to evict a victim. It does not ask Eligible. The victim
// needs a strictly lower priority, with three exceptions:
//
//   - anyPriority is set, and the victim is not system-critical.
//   - The victim is terminating, and any preemptor may wait for it.
//   - The two are in different queues and both are subject to the quotas, so that guarantees decide instead.
func (c *Cluster) outranks(preemptor *Pod, anyPriority bool, v *Victim) bool {
	priority := preemptor.Priority
	if c.protectingPriority(v) < ceiling(priority, anyPriority) || c.anyPriorityMayAwait(v.Pods[0]) {
		return true
	}
	return v.Pods[0].Queue != preemptor.Queue && !c.isOutsideQuotas(v) &&
		c.standingOf(preemptor.Queue, priority) == reclaim.InQuota
}

// checkNotRaised guards against a caller who has raised a pod's priority in place, without calling UpdatePod. The
// cluster still has the old priority, and may have chosen the pod as a victim for that reason alone. That is an
// error. Other changes in place are not reported, because programs that make them may work correctly.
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

// anyPriorityMayAwait reports whether a preemptor of any priority may wait for a pod to terminate. With tenants that
// is true of every terminating pod, because otherwise a running pod would be evicted although capacity is about to
// become free. Such a pod counts as a victim of its own, apart from its group. Eligible can still reject it as stuck.
func (c *Cluster) anyPriorityMayAwait(p *Pod) bool {
	return p.Termination != NotTerminating && c.follows(waitingIsFree)
}

// awaits reports whether a preemptor of this priority may wait for a victim that is terminating on its nominated
// node.
func (c *Cluster) awaits(priority int32, anyPriority bool, v *Victim) bool {
	return v.Priority < ceiling(priority, anyPriority) || c.anyPriorityMayAwait(v.Pods[0])
}

// ownGroups returns a function that reports whether evicting a victim would hurt the preemptor's own job. That is so
// if the victim has a running pod of a member's group, or of an atomic group that contains a member's group. It
// returns nil if no such victim can exist, or if the cluster follows kube-scheduler, which has no such rule.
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
		if v.Group != "" { // a group may be large, so compare its key before reading its pods
			unit := groupKey{v.Kind, objectKey{v.Pods[0].Namespace, v.Group}}
			return slices.Contains(own, unit) && slices.ContainsFunc(v.Pods, runs)
		}
		return slices.ContainsFunc(v.Pods, func(p *Pod) bool {
			return runs(p) && slices.Contains(own, groupKey{KindPodGroup, objectKey{p.Namespace, p.Group}})
		})
	}
}

// nomineePriority returns the priority with which a nominated pod defends its nomination. A gang evicts with its
// group's priority, so its nominated members need that priority too. Otherwise the replacements of its victims could
// take the freed capacity back.
func (c *Cluster) nomineePriority(p *Pod) int32 {
	if p.Group == "" || !c.follows(groupsRaisePriority) {
		return p.Priority
	}
	if g := c.groups.pod[objectKey{p.Namespace, p.Group}]; g != nil {
		return max(p.Priority, g.Priority)
	}
	return p.Priority
}

// nomineesMayBlockHigherPriority reports whether some nominated pod might keep its nomination against a preemptor
// whose priority is higher than its own. Queues and group priorities can cause that. The engine's table knows
// neither, because it only compares the priorities of pods.
func (c *Cluster) nomineesMayBlockHigherPriority() bool {
	return len(c.nominations) > 0 && c.follows(groupsRaisePriority) && (len(c.raisedNominees) > 0 || len(c.queues.list) > 0)
}

// yields reports whether a nominated pod gives up its reserved capacity to a preemptor of this priority. The nominee
// needs a lower priority, and one of these has to hold:
//
//   - The two are in one queue, or the preemptor is system-critical. The package's function yields checks that.
//   - The nominee is outside the quotas.
//   - The preemptor's queue has ByPriority, and the nominee would be borrowing once it ran.
//
// The rules between tenants can override this answer; see [nominees].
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

// isBeingDeleted reports whether a pending pod may evict nobody, because it will never start.
func (c *Cluster) isBeingDeleted(p *Pod) bool {
	return p.Termination != NotTerminating && c.follows(omissionsAreFilledIn)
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
