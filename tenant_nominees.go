package preemption

import (
	"cmp"
	"slices"
)

// nominees are the nominated pods of lower priority in a preemptor's own queue. They cost nothing to
// evict, so they give up their room and their quota, on any node, unless rule 7 protects them.
type nominees struct {
	lower    []*Pod // the most important first
	yielding []*Pod // of these
	kept     map[*Pod]bool
}

// enterNominees takes the members' own nominations out of the plan, and frees the quota of the
// nominees that yield.
func (t *tenancy) enterNominees(members []*Pod) {
	c := t.cluster
	if len(c.queues.list) == 0 || len(c.nominations) == 0 {
		return
	}
	own := make(map[int32]bool)
	for _, m := range members {
		if id := c.pods.find(m.Namespace, m.Name); c.nominations[id] != "" && samePod(c.pods.at(id).pod, m) {
			own[id] = true
			q, _ := c.queueOf(id)
			t.plan.Forget(q, c.quotaOf(c.pods.at(id).pod))
		}
	}
	for id := range c.nominations {
		if p := c.pods.at(id).pod; !own[id] && p.Queue == t.preemptor.Queue && c.nomineePriority(p) < t.priority {
			t.lower = append(t.lower, p)
		}
	}
	slices.SortFunc(t.lower, func(a, b *Pod) int {
		return cmp.Or(cmp.Compare(c.nomineePriority(b), c.nomineePriority(a)), compareSeats(a, b))
	})
	t.kept = make(map[*Pod]bool)
	for _, p := range t.lower {
		if t.plan.Stays(c.quotaOf(p), t.plan.Wanted).Found() {
			t.kept[p] = true
			continue
		}
		t.yielding = append(t.yielding, p)
		t.plan.Yield(c.quotaOf(p), +1)
	}
}

// evictable returns what the preemptor may evict in its own queue, for rule 7. The pods of an elastic
// group count one by one, since minimums do not matter here.
func (t *tenancy) evictable() []int64 {
	c, pods := t.cluster, slices.Clone(t.lower)
	atomic := make(map[*groupUnit]bool)
	for _, id := range t.podsUnder(t.plan.Queue) {
		p, u := c.pods.at(id).pod, c.unitOf[id]
		switch {
		case p.Termination != NotTerminating:
		case u == nil || c.minimumOf(u) > 0:
			if t.permits(c.release.PodVictim(p, c.slotOf(id).node, c.groups)) {
				pods = append(pods, p)
			}
		case !atomic[u]:
			atomic[u] = true
			for _, e := range t.evictionsOf(u) {
				pods = append(pods, t.victim(e).Pods...)
			}
		}
	}
	return c.quotaOf(pods...)
}

// displaced returns the nominations that a plan clears: those given, which yield on the nodes used,
// and those whose quota it needs. The members are in the plan.
func (t *tenancy) displaced(onNodes []*Pod, victims []*Victim) []*Pod {
	if len(t.yielding) == 0 {
		return onNodes
	}
	evictions, _ := t.evictionsFor(victims)
	t.plan.Reset(evictions)
	defer t.plan.Reset(nil)

	// A reprieve: the most important get their quota back first.
	list, spared := onNodes, t.cluster.quotaOf()
	for _, p := range t.yielding {
		if slices.Contains(onNodes, p) {
			continue
		}
		amounts := t.cluster.quotaOf(p)
		t.plan.Yield(amounts, -1)
		if t.plan.Unmet().Found() {
			t.plan.Yield(amounts, +1)
			list = append(list, p)
			continue
		}
		for r, amount := range amounts {
			spared[r] += amount
		}
	}
	t.plan.Yield(spared, +1)
	return list
}
