package preemption

import "slices"

// A repulsion is an anti-affinity of one kind of members, or towards them, as a dimension of the
// search over sets. A node has room for so many members of the kind. Each of them takes one, and a
// pod in the node's domain that they cannot be beside takes all. So the search sees which evictions
// make a node feasible, also on other nodes.
type repulsion struct {
	kind      int // its first member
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
			g.addRepulsion(kind, c, &shape.affinity.antiAffinity[i])
		}
		for _, c := range shape.affinity.conflicts[theirTerms] {
			g.addRepulsion(kind, c, nil)
		}
	}
	return nil
}

func (g *gangProblem) addRepulsion(kind []int, c *conflicts, term *podTerm) {
	members := g.query.gang.Members
	r := repulsion{kind: kind[0], room: int64(len(kind)), conflicts: c, term: term, nodes: make([][]int, len(c.counts))}
	if c.total == 0 && !slices.ContainsFunc(members, r.repelsOnNode) {
		return
	}
	if r.repelsOnNode(members[r.kind]) {
		r.room = 1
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

// repelsOnNode reports whether the term keeps a pod that is not bound off the nodes of the kind.
func (r repulsion) repelsOnNode(p *Pod) bool {
	return r.term != nil && r.conflicts.perNode() && r.term.matches(p)
}

// request returns what a member of some kind takes.
func (r repulsion) request(m *Pod, kind int) int64 {
	switch {
	case kind == r.kind:
		return 1
	case r.repelsOnNode(m):
		return r.room
	}
	return 0
}

// free returns what a node has, beside the nominees that hold their place there.
func (r repulsion) free(node int, held []*Pod) int64 {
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
