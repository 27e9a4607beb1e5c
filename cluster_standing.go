package preemption

import "slices"

// Who gives way to whom, where that depends on priorities and queues together.

// standingOf returns the standing of pods of that queue and priority.
func (c *Cluster) standingOf(queue string, priority int32) standing {
	if len(c.queues.list) == 0 {
		return inQuota
	}
	if priority >= criticalPriority {
		return critical
	}
	if q, _ := c.queues.usage.Find(queue); c.queues.usage.ByPriority(q) {
		return byPriority
	}
	return inQuota
}

// outranks is rule 4 without Eligible: a victim has a strictly lower priority, unless it is
// reclaimed. Reclaiming takes two queues and two pods that are inside the quotas. For a gang the
// priority is the group's.
func (c *Cluster) outranks(preemptor *Pod, priority int32, anyPriority bool, v *Victim) bool {
	if v.Priority < ceiling(priority, anyPriority) {
		return true
	}
	queue := v.Pods[0].Queue
	return queue != preemptor.Queue && c.standingOf(queue, v.Priority) == inQuota && c.standingOf(preemptor.Queue, priority) == inQuota
}

// awaits reports whether a nominated preemptor waits for a pod that terminates on its node. It does
// for other queues' pods of any priority: giving the nomination up would let the victims that it
// has reclaimed from come back, in a cycle.
func awaits(preemptor *Pod, priority int32, anyPriority bool, v *Victim) bool {
	return v.Priority < ceiling(priority, anyPriority) || v.Pods[0].Queue != preemptor.Queue
}

// yields is the function of that name with what the queues add: outside the quotas a nomination
// yields to a higher priority, and a ByPriority pod takes the place of one that borrows.
func (c *Cluster) yields(nominated, preemptor *Pod, priority int32) bool {
	switch {
	case yields(nominated, preemptor, priority):
		return true
	case nominated.Priority >= priority:
		return false
	case c.standingOf(nominated.Queue, nominated.Priority) != inQuota:
		return true
	}
	return c.standingOf(preemptor.Queue, priority) == byPriority && c.wouldBorrow(nominated, preemptor)
}

// wouldBorrow reports whether a ByPriority preemptor could evict a nominated pod if that ran.
func (c *Cluster) wouldBorrow(nominated, preemptor *Pod) bool {
	usage := c.queues.usage
	plan := tenantPlan{standing: byPriority, after: usage, nominated: c.queues.nominated}
	var held []int64
	for _, resource := range usage.Resources() {
		plan.requested = append(plan.requested, quotaRequest(preemptor, resource))
		held = append(held, quotaRequest(nominated, resource))
	}
	home, _ := usage.Find(preemptor.Queue)
	leaf, _ := usage.Find(nominated.Queue)
	return !slices.ContainsFunc(usage.Side(leaf, home), func(q int) bool { return !plan.overWith(q, held) })
}
