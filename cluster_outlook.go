package preemption

import (
	"math"
	"slices"

	"example.com/preemption/internal/columnar"
)

// The engine's table does not know which pods are terminating. This file tells its outlooks, from which gangs choose their nodes.

// Two tops are below every priority. Up to belowAllTops no pod is a victim, and waitingTop is the top of a
// resident whose pods are all terminating.
const (
	belowAllTops = math.MinInt64
	waitingTop   = belowAllTops + 1
)

// outlookFor returns the outlook of a gang that may evict up to a top. It counts on the terminating pods of a lower priority, and
// on those others that are due by a time.
func (c *Cluster) outlookFor(g *Gang, top, dueBy int64) *columnar.Outlook {
	terms := columnar.Terms{Top: top, Priority: g.highestRank(), DueBy: dueBy}
	return c.engine.table.Outlook(terms, c.departingBy(terms))
}

// highestRank returns the priority from which a nominee keeps its place against every member, unless it would borrow.
func (g *Gang) highestRank() int32 {
	rank := g.Priority
	for _, m := range g.Members {
		rank = max(rank, m.Priority)
	}
	return rank
}

// departingBy lists a group as soon as one of its pods terminates, on any node, because the table may then overstate its cost.
func (c *Cluster) departingBy(terms columnar.Terms) columnar.Departing {
	isEnding := make(map[*groupUnit]bool)
	soonestOf := func(ref int32, node int) (due int64, terminates bool) {
		if ref >= 0 {
			if c.slots[node].leaving == 0 || !c.isLeaving(ref) {
				return 0, false
			}
			return startOf(c.pods.at(ref).pod.TerminatesAt), true
		}
		u := c.engine.units[^ref]
		terminates, known := isEnding[u]
		if !known {
			terminates = (len(c.leavingMembers) > 0 || c.slots[node].leaving > 0) && slices.ContainsFunc(u.members, c.isLeaving)
			isEnding[u] = terminates
		}
		due = notStarted
		for i := 0; terminates && i < len(c.slots[node].pods); i++ {
			if p := c.slots[node].pods[i]; p.Termination != NotTerminating && c.unitOfPod(p) == u {
				due = min(due, startOf(p.TerminatesAt))
			}
		}
		return due, terminates
	}
	return func(node int, refs []int32) []int32 {
		if c.slots[node].leaving == 0 && len(c.leavingMembers) == 0 {
			return refs
		}
		for ref, priority := range c.engine.table.Ranks(node, 0) {
			if due, terminates := soonestOf(ref, node); terminates && (priority < terms.Priority || due <= terms.DueBy) {
				refs = append(refs, ref)
			}
		}
		return refs
	}
}

// reconsiderNodesOf follows the start of a pod's termination, and precedes its end.
func (c *Cluster) reconsiderNodesOf(id int32) {
	if c.engine == nil || !c.engine.table.HasOutlooks() {
		return
	}
	c.engine.table.Reconsider(c.slotOf(id).index)
	// A group's other nodes only depend on whether any of its pods terminates.
	isAnother := func(member int32) bool { return member != id && c.isLeaving(member) }
	if u := c.unitOf[id]; u != nil && !slices.ContainsFunc(u.members, isAnother) {
		for _, share := range u.shares {
			c.engine.table.Reconsider(share.slot.index)
		}
	}
}
