package preemption

import "example.com/preemption/internal/score"

// A block's problem begins where the earlier blocks have ended: their members take room, and their victims are gone and
// paid for. The problem of a whole gang has no earlier plan, so nothing here changes it.

// viewWithEarlier returns the cluster with the earlier members in place, and lists these by node.
func (g *gangProblem) viewWithEarlier() (View, map[*Node][]*Pod) {
	q := g.query
	if g.earlier == nil {
		return q.cluster, nil
	}
	shown := q.filterSet.viewWith(q.cluster, g.earlier.nodes)
	if len(shown.members) == 0 {
		return q.cluster, nil // the filters are prepared for the cluster already
	}
	return shown, shown.members
}

// freeEarlierVictims counts what they use as free, and charges them to their PDBs and queues. It has to run before any
// unit is added.
func (g *gangProblem) freeEarlierVictims() {
	if g.earlier == nil {
		return
	}
	t, p := g.query.tenancy(), &g.numbers
	t.plan.Reset(g.earlier.evictions)
	for _, e := range g.earlier.evictions {
		g.addShares(t.victim(e))
	}

	// Each share has one amount for each dimension. They move to the nodes, because they belong to no unit.
	dimensions := len(p.Worker)
	for i, share := range p.Shares {
		for d, amount := range p.Amounts[i*dimensions:][:dimensions] {
			p.Nodes[share.Node].Free[d] += amount
		}
	}
	p.Shares, p.Amounts = nil, nil
}

// isEarlierVictim reports whether freeEarlierVictims has taken an eviction, which may be nil.
func (g *gangProblem) isEarlierVictim(e *eviction) bool {
	return g.earlier != nil && e != nil && e.Taken()
}

// costBeyondEarlier returns what a unit adds to the earlier victims. If these reach priority 50, then a unit of 10 and one
// of 20 leave the plan's highest priority the same, so only their number and their sum should decide between them.
func (g *gangProblem) costBeyondEarlier(cost score.Plan) score.Plan {
	if g.earlier != nil {
		cost.Top = max(cost.Top, g.earlier.cost.Top)
		cost.Own = max(cost.Own-g.earlier.cost.Own, 0)
	}
	return cost
}
