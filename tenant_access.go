package preemption

import "example.com/preemption/internal/reclaim"

// This file classifies the queues: whose pods may the preemptor evict, as far as their queue tells?

// classifyQueues finds the queues whose pods may be evicted for the members placed so far.
func (t *tenancy) classifyQueues() {
	t.plan.ClassifyQueues(t.cluster.queues.members)
	clear(t.pools)
}

// classifyQueuesForEveryClaim does the same, but skips no claim however many victims it takes to earn.
func (t *tenancy) classifyQueuesForEveryClaim() {
	t.plan.ClassifyQueuesIf(t.cluster.queues.members, func(reclaim.Breach) bool { return true })
	clear(t.pools)
}

// skippedAnyClaim reports whether a claim was skipped as too costly to earn. Legal plans may then be left
// out, so no result is exact.
func (t *tenancy) skippedAnyClaim() bool { return len(t.plan.SkippedClaims()) > 0 }

// accessTo returns the access to a bound pod of some priority, without reading the pod.
func (t *tenancy) accessTo(id, priority int32, leaving bool) reclaim.Access {
	q, governed := t.cluster.queueOf(id)
	switch {
	case leaving && t.cluster.follows(waitingIsFree):
		return reclaim.Reclaimable
	case priority >= ceiling(t.priority, t.evaluator.AnyPriority || t.plan.Reclaims(q)):
		return reclaim.Barred
	case leaving:
		return reclaim.Reclaimable
	}
	return t.plan.Access(q, governed, priority < t.priority)
}

// A unitAccess is the easiest access to any pod of a unit, and whether one of them is terminating.
type unitAccess struct {
	access  reclaim.Access
	leaving bool
}

func (t *tenancy) accessToUnit(u *groupUnit, priority int32) unitAccess {
	whole := unitAccess{access: reclaim.Barred}
	for _, id := range u.members {
		leaving := t.cluster.isLeaving(id)
		whole = unitAccess{min(whole.access, t.accessTo(id, priority, leaving)), whole.leaving || leaving}
	}
	return whole
}

// queueAllowsEviction reports whether the rules for a bound pod's queue let it be a victim, if its priority
// is low enough.
func (t *tenancy) queueAllowsEviction(id int32) bool { return t.queueAllowsEvictionIf(id, true) }

// queueAllowsEvictionIf is queueAllowsEviction for a pod whose priority is known to be lower or not.
func (t *tenancy) queueAllowsEvictionIf(id int32, lower bool) bool {
	q, governed := t.cluster.queueOf(id)
	return t.plan.Access(q, governed, lower) != reclaim.Barred || t.cluster.isLeaving(id)
}
