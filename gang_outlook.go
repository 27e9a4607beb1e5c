package preemption

import "example.com/preemption/internal/columnar"

// This file says which outlook of cluster_outlook.go holds for a gang, and on which nodes it does not.

// awaitedDueBy returns the time after which WaitFor accepts only the waiter's own old pods.
func (e *Evaluator) awaitedDueBy() int64 {
	if e.choice.wait == nil {
		return notStarted
	}
	return e.choice.wait.awaited.to
}

// higherPodsDueBy returns the time by which another job's terminating pod has to be due, to be a victim without a lower priority.
func (q *gangQuery) higherPodsDueBy() int64 {
	switch {
	case q.cluster.follows(waitingIsFree):
	case !q.AnyPriority:
		return never
	case q.choice.onlyAwaitsHigher:
		return q.awaitedDueBy()
	}
	return notStarted
}

// mayEvictAt reports whether a running pod of a priority may be a victim.
func (q *gangQuery) mayEvictAt(priority int64) bool {
	if q.choice.onlyAwaitsHigher {
		return priority < int64(q.gang.Priority)
	}
	return priority < int64(q.ceiling) || len(q.cluster.queues.list) > 0
}

// nodesOfJob returns the nodes where a gang may have more room than its outlook says. It awaits its old pods for longer than others.
func (q *gangQuery) nodesOfJob() columnar.NodeSet {
	nodes := q.nodesHeldInVain()
	for _, p := range q.cluster.listOldPods(q.gang.Members) {
		nodes.Set(q.cluster.byName[p.NodeName].index, true)
	}
	return nodes
}

// nodesHeldInVain returns the nodes with a nominee that holds nothing against the gang, although the table may say so by its priority.
// That is a member, one that is behind the gang, or one that would borrow what the gang can claim.
func (q *gangQuery) nodesHeldInVain() (nodes columnar.NodeSet) {
	c := q.cluster
	add := func(p *Pod) {
		if s := c.byName[c.nominationOf(p)]; s != nil {
			nodes.Set(s.index, true)
		}
	}
	for _, m := range q.gang.Members {
		add(m)
	}
	for p := range q.behind {
		add(p)
	}
	if len(c.queues.list) > 0 {
		t := q.tenancy()
		for _, p := range t.yielding[t.teammatesYielding:] {
			add(p)
		}
	}
	return nodes
}
