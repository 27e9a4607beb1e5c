package preemption

import "slices"

// A repulsion is an anti-affinity of one kind of members, or towards them, as a dimension of the
// search over sets. A node has room for so many members of the kind. Each of them takes one, and a
// pod in the node's domain that they cannot be beside takes all. So the search sees which evictions
// make a node feasible, also on other nodes.
//
// Two kinds of members that must not share a node get a dimension of their own. Each member of the commoner
// kind takes one, so that they can still share nodes with each other, and a member of the rival takes all.
type repulsion struct {
	kind      int // its first member
	rival     int // the first member of the other kind; none for a conflict with bound pods
	room      int64
	conflicts *conflicts
	term      *podTerm       // nil if the anti-affinity is that of bound pods
	blockers  map[*Pod]int64 // the bound pods in conflict: by how many terms
	nodes     [][]int        // by domain
}

// Every dimension slows each step of the search, and a blocker frees something on every node of its
// domain. Beyond these bounds a conflict rules its domain out, whatever evictions would change.
const (
	mostRepulsions = 8
	mostFarShares  = 1 << 18
)

// findRepulsions states the conflicts of each kind of members, those of the workers first.
func (g *gangProblem) findRepulsions() error {
	q := g.query
	kinds := listByFirst(q.sorted.alike)
	slices.SortStableFunc(kinds, func(a, b []int) int { return compareBools(b[0] == g.worker, a[0] == g.worker) })
	for _, kind := range kinds[:min(len(kinds), mostRepulsions)] {
		shape, err := g.shape, error(nil)
		if kind[0] != g.worker {
			shape, err = q.shapeOf(q.gang.Members[kind[0]])
		}
		if err != nil {
			return err
		}
		if shape.affinity == nil {
			continue
		}
		for i, c := range shape.affinity.conflicts[ownTerms] {
			term := &shape.affinity.antiAffinity[i]
			g.addRepulsion(kind, c, term)
			for _, other := range kinds {
				if other[0] != kind[0] && c.perNode() && term.matches(q.gang.Members[other[0]]) {
					g.addRivalry(kind, other)
				}
			}
		}
		for _, c := range shape.affinity.conflicts[theirTerms] {
			g.addRepulsion(kind, c, nil)
		}
	}
	return nil
}

func (g *gangProblem) addRepulsion(kind []int, c *conflicts, term *podTerm) {
	members := g.query.gang.Members
	r := repulsion{
		kind: kind[0], rival: none, room: int64(len(kind)),
		conflicts: c, term: term, nodes: make([][]int, len(c.counts)),
	}
	if term != nil && c.perNode() && term.matches(members[r.kind]) {
		r.room = 1
	} else if c.total == 0 && len(g.query.cluster.nominations) == 0 {
		return
	}
	shares := 0
	for node, domain := range c.ofNode {
		if domain != noDomain {
			r.nodes[domain], shares = append(r.nodes[domain], node), shares+c.at(domain)
		}
	}
	if len(g.repulsions) == mostRepulsions || shares > mostFarShares && !c.perNode() {
		g.complete = false
		g.ruledOut = append(g.ruledOut, r)
		return
	}
	r.blockers = make(map[*Pod]int64, c.total)
	for _, p := range slices.Concat(c.pods()...) {
		r.blockers[p]++
	}
	g.repulsions = append(g.repulsions, r)
}

// addRivalry keeps two kinds of members off each other's nodes.
func (g *gangProblem) addRivalry(a, b []int) {
	if len(b) > len(a) || b[0] == g.worker {
		a, b = b, a
	}
	same := func(r repulsion) bool { return r.kind == a[0] && r.rival == b[0] || r.kind == b[0] && r.rival == a[0] }
	if slices.ContainsFunc(g.repulsions, same) || len(g.repulsions) == mostRepulsions {
		return // without the dimension the dry runs may reject a proposal
	}
	g.complete = g.complete && len(b) == 1 // the rival's members cannot share a node
	g.repulsions = append(g.repulsions, repulsion{kind: a[0], rival: b[0], room: int64(len(a))})
}

// request returns what a member of some kind takes.
func (r repulsion) request(kind int) int64 {
	switch kind {
	case r.kind:
		return 1
	case r.rival:
		return r.room
	}
	return 0
}

// free returns what a node has, beside the nominees that hold their place there.
func (r repulsion) free(node int, held []*Pod) int64 {
	if r.rival != none {
		return r.room
	}
	blockers := int64(r.conflicts.at(r.conflicts.ofNode[node]))
	if r.term != nil && r.conflicts.ofNode[node] != noDomain && slices.ContainsFunc(held, r.term.matches) {
		blockers++
	}
	return r.room * (1 - blockers)
}

// repelled reports whether a conflict that is no dimension keeps a kind of members off a node.
func (g *gangProblem) repelled(kind, node int) bool {
	return slices.ContainsFunc(g.ruledOut, func(r repulsion) bool { return r.kind == kind && r.free(node, nil) <= 0 })
}

// blocks reports whether a bound pod is in conflict with some member.
func (g *gangProblem) blocks(p *Pod) bool {
	return slices.ContainsFunc(g.repulsions, func(r repulsion) bool { return r.blockers[p] > 0 })
}
