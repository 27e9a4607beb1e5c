package preemption

import (
	"example.com/preemption/internal/cover"
	"example.com/preemption/internal/score"
)

// A [shortlist] charges a group only for its pods on the nodes that the members use. If its best plan uses a part of a job, that
// plan really costs more. This file then searches by branch and bound: either the job goes, and its room is free on all its nodes,
// or it stays. Each real plan is in one of the two branches, and the shortlist bounds what a branch costs.

// A groupFate is what a branch has decided about a group on several nodes.
type groupFate uint8

const (
	groupIsOpen groupFate = iota
	groupGoes
	groupStays
)

// A branch is the plans that agree with the fates so far.
type branch struct {
	paid, least cover.Cost // for the groups that go, and for any of its plans
	shares      []*share   // those that have the least price; nil if no plan can beat the best
}

// explore bounds the present branch, and keeps a plan that it finds on the way if that is the best so far.
func (l *shortlist) explore(paid cover.Cost) branch {
	candidates, least := l.bound(paid)
	b := branch{paid: paid, least: least}
	for _, b.shares = range candidates {
		p := l.newPlan()
		l.fillIn(p, b.shares)
		cost := l.priceOf(l.costOf(p))
		if (l.bestPlan == nil || cost.Compare(l.bestCost) < 0) && l.cluster.violationsBy(p.victims) == 0 {
			l.bestPlan, l.bestCost = p, cost
		}
	}
	return b
}

// isSettled reports whether a branch has no better plan than the best, or the shortlist has given up.
func (l *shortlist) isSettled(b branch) bool {
	return b.shares == nil || !l.goesOn() || l.bestPlan != nil && l.bestCost.Compare(b.least) <= 0
}

// divide searches the present branch until it is settled.
func (l *shortlist) divide(b branch) {
	if l.isSettled(b) {
		return
	}
	u := l.partlyUsedGroup(b.shares)
	if l.branches--; u == nil || l.branches < 0 { // without a group, a PDB is violated or the fewest waits are not proved
		l.isValid = false
		return
	}
	l.setFate(u, groupGoes)
	l.divide(l.explore(b.paid.Plus(l.priceOf(l.tenancy().costOf(l.cluster.victimIn(u))))))
	if !l.isSettled(b) {
		l.setFate(u, groupStays)
		l.divide(l.explore(b.paid))
	}
	l.setFate(u, groupIsOpen)
}

func (l *shortlist) priceOf(cost score.Plan) cover.Cost {
	if cost.Top < l.highest {
		cost.Start = score.Never
	}
	return cover.Cost{Sum: cost.Sum, Count: cost.Pods, Devices: cost.Devices, Start: cost.Start, Waits: cost.Waits}
}

// partlyUsedGroup returns an open group that some shares count on, but not with all its pods. It prefers the one that they use most.
func (l *shortlist) partlyUsedGroup(shares []*share) (chosen *groupUnit) {
	uses, most := make(map[int32]int), 0
	var groups []int32
	for _, x := range shares {
		for _, ref := range x.refs {
			if ref < 0 && l.fates[ref] == groupIsOpen {
				uses[ref]++
				groups = append(groups, ref)
			}
		}
	}
	for _, ref := range groups {
		if u := l.cluster.engine.units[^ref]; most < uses[ref] && uses[ref] < len(u.members) && len(u.shares) > 1 {
			chosen, most = u, uses[ref]
		}
	}
	return chosen
}

// setFate has the group's nodes solved again. The outlook's bounds do not hold there if the group goes.
func (l *shortlist) setFate(u *groupUnit, fate groupFate) {
	l.fates[^u.index] = fate
	for _, share := range u.shares {
		l.due.Set(share.slot.index, l.inside.Has(share.slot.index))
		l.closed.Set(share.slot.index, true)
	}
}
