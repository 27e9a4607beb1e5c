package preemption

import (
	"cmp"
	"slices"
	"time"

	"example.com/preemption/internal/reclaim"
)

// This file makes the evictions of an elastic group, which may lose single pods or end as a whole.

// elasticEvictions returns the ways in which an elastic group may lose pods: its end, and then each pod that may
// go alone. All its members are running, because a terminating pod has left the group.
func (t *tenancy) elasticEvictions(whole *Victim, members []int32, minimum int) (list []*eviction) {
	c, g := t.cluster, &reclaim.Group{}
	var spared []*Victim
	required := 0
	for i, p := range whole.Pods {
		v := c.release.PodVictim(p, whole.Nodes[i], c.groups)
		if p.Required {
			required++
		}
		if !t.priorityRuleAllows(v) {
			spared = append(spared, v)
		} else if !p.Required {
			single := t.newEviction(v, members[i:i+1])
			single.Group = g
			g.Singles = append(g.Singles, single)
		}
	}
	least := max(minimum, required)
	g.Surplus, g.EndTakesMore = max(len(members)-least, 0), len(g.Singles) < len(members)
	if t.priorityRuleAllowsEnd(spared, whole.Pods, minimum) {
		g.End = t.newEviction(whole, members)
		g.End.Group, g.End.Unit = g, t.minimumGroupQuota(whole.Pods, least)
		list = append(list, g.End)
	}
	if g.Surplus == 0 {
		g.Singles = nil
	}
	return append(list, g.Singles...)
}

// priorityRuleAllowsEnd reports whether the pods that may not go alone may go with their whole group.
func (t *tenancy) priorityRuleAllowsEnd(spared []*Victim, running []*Pod, minimum int) bool {
	if len(spared) == 0 {
		return true
	}
	since := runningSince(running, minimum)
	return !since.IsZero() && !slices.ContainsFunc(spared, func(v *Victim) bool {
		ending := *v
		ending.GroupStart = since
		return !t.priorityRuleAllows(&ending)
	})
}

// runningSince returns the time since which so many of the pods have been running, or all of them if
// they are fewer. It is zero if too few have started.
func runningSince(pods []*Pod, count int) time.Time {
	byStart := func(a, b *Pod) int { return cmp.Compare(startOf(a.Start), startOf(b.Start)) }
	return slices.SortedFunc(slices.Values(pods), byStart)[min(count, len(pods))-1].Start
}

// minimumGroupQuota returns what the borrowed rule puts back of a group that ends: its required pods, then its most
// important ones up to the minimum. For each governed resource that these lack, it also has the most
// important pod that holds it. Otherwise a launcher without a GPU would decide for its workers.
func (t *tenancy) minimumGroupQuota(pods []*Pod, minimum int) []int64 {
	pods = slices.SortedFunc(slices.Values(pods), func(a, b *Pod) int {
		byStart := cmp.Compare(startOf(a.Start), startOf(b.Start))
		byPriority := cmp.Compare(b.Priority, a.Priority)
		return cmp.Or(compareBools(b.Required, a.Required), byPriority, byStart, compareSeats(a, b))
	})
	unit := t.cluster.quotaOf()
	for i, p := range pods {
		held, needed := t.cluster.quotaOf(p), i < minimum
		for r, amount := range held {
			needed = needed || amount > 0 && unit[r] == 0 && t.plan.Tree().Governed(r)
		}
		for r := 0; needed && r < len(unit); r++ {
			unit[r] = saturated(unit[r], held[r])
		}
	}
	return unit
}
