package preemption

import (
	"iter"
	"slices"

	"example.com/preemption/internal/quota"
)

// A team may use 8 GPUs, and an urgent pod has evicted a teammate of 8 for that quota. If the victim runs again, the two have 16.
// The limit rule would take that for a lowered limit, and let both run. So this file keeps the limits when an eviction does not happen.

// A queueResource is one resource of one queue.
type queueResource struct{ queue, resource string }

// limitsOf yields the limits that a pod counts against.
func (c *Cluster) limitsOf(p *Pod) iter.Seq2[queueResource, int64] {
	return func(yield func(queueResource, int64) bool) {
		if len(c.queues.list) == 0 {
			return
		}
		tree := c.queues.usage.Tree
		for q := c.queueIndexOf(p.Queue); q != quota.None; q = tree.Parent(q) {
			for r, resource := range tree.Resources() {
				limit, isLimited := tree.Limit(q, r)
				if isLimited && quotaRequest(p, resource) > 0 && !yield(queueResource{tree.Name(q), resource}, limit) {
					return
				}
			}
		}
	}
}

// useOf returns what the running pods and the nominees use of a resource that some limit names.
func (c *Cluster) useOf(x queueResource) (running, nominated int64) {
	q, r := c.queueIndexOf(x.queue), slices.Index(c.queues.usage.Resources(), x.resource)
	nominated = c.queues.nominated.Use(q, r)
	return c.queues.usage.Use(q, r) - nominated, nominated
}

// wouldExceedALimit reports whether some pending pods of one queue would take it over a limit if they were nominated.
func (c *Cluster) wouldExceedALimit(pods []*Pod) bool {
	added, checked := keep(pods, func(p *Pod) bool { return c.nominationOf(p) == "" }), make(map[queueResource]bool)
	for _, p := range added {
		for x, limit := range c.limitsOf(p) {
			if !checked[x] && saturated(saturated(c.useOf(x)), requestOfAll(added, x.resource)) > limit {
				return true
			}
			checked[x] = true
		}
	}
	return false
}

// giveQuotaBack follows the update by which a victim runs again. It takes nominations away until the victim's limits hold, and returns
// their pods. The preemptor goes first, and then the least important nominee. Under a lowered limit only the preemptor goes,
// because the others have victims of their own.
func (c *Cluster) giveQuotaBack(victim, asEvicted *Pod) (losers []*Pod) {
	for x, limit := range c.limitsOf(victim) {
		isOver := func() bool { return saturated(c.useOf(x)) > limit }
		if !isOver() {
			continue
		}
		nominees, preemptor := c.nomineesUsing(x), c.jobThatEvicted(asEvicted)
		inTurn := keep(nominees, func(p *Pod) bool { return c.jobOf(p) == preemptor })
		if running, _ := c.useOf(x); running <= limit {
			inTurn = append(inTurn, nominees...)
		}
		for _, p := range inTurn {
			if id := c.pods.numberOf(p); isOver() && c.nominations[id] != "" {
				for _, id := range append(c.gangMatesOf([]*Pod{p}, nil), id) {
					losers = append(losers, c.pods.at(id).pod)
					c.unnominate(id)
				}
			}
		}
	}
	return losers
}

// nomineesUsing returns the least important one first.
func (c *Cluster) nomineesUsing(x queueResource) (nominees []*Pod) {
	q := c.queueIndexOf(x.queue)
	for id := range c.nominations {
		p := c.pods.at(id).pod
		if leaf, _ := c.queueOf(id); c.queues.usage.Contains(q, leaf) && quotaRequest(p, x.resource) > 0 {
			nominees = append(nominees, p)
		}
	}
	c.sortNominees(nominees)
	slices.Reverse(nominees)
	return nominees
}
