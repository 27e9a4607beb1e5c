package preemption

import (
	"slices"

	"example.com/preemption/internal/columnar"
	"example.com/preemption/internal/reclaim"
)

// Among tenants the rules of a [shortlist] are easier still: it may evict any number of pods from a queue that could lose one, and
// needs no quota. It evicts no last resort, because any plan without one is better. So its best plan is the best of all, if the real
// rules allow it and find no last resort in it.

// admitReclaimable lets the search read the pods of every priority, and take those that some plan might reclaim or await.
func (l *shortlist) admitReclaimable() {
	t := l.tenancy()
	l.collectPossibleVictims()
	l.admits = func(n *gangNode, x columnar.Resident) bool {
		var access reclaim.Access
		if x.Ref >= 0 {
			access = t.accessTo(x.Ref, x.Priority, l.restOf(n, &x) != nil)
		} else {
			access = t.accessToUnit(l.cluster.engine.units[^x.Ref], x.Priority).access
		}
		return access != reclaim.Barred && (access != reclaim.Own || !l.hasLastResorts()) &&
			l.cluster.outranks(l.preemptor, l.AnyPriority, l.victim(n, &x))
	}
}

// hasLastResorts reports false if only elastic groups have switched on the rules between tenants. All victims then count alike.
func (q *gangQuery) hasLastResorts() bool { return len(q.cluster.queues.list) > 0 }

// mayShrinkUpTo reports whether an elastic group could lose single pods up to a top. The table only has whole groups.
func (c *Cluster) mayShrinkUpTo(top int64) bool {
	return top > waitingTop && slices.ContainsFunc(c.engine.units, func(u *groupUnit) bool {
		return u != nil && int64(u.tally.Rank()) <= top && c.elasticMinCount(u) > 0
	})
}

// isFair reports whether the rules between tenants allow a plan, and count no victim as a last resort.
func (q *gangQuery) isFair(p *gangPlan) bool {
	t := q.beginPlan(q.gang.Members...)
	return t.checkRulesAndPDBs(p.victims).Fits() && (!q.hasLastResorts() || t.costOf(p.victims...).Own == 0)
}
