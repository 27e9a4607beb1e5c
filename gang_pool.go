package preemption

import (
	"slices"

	"example.com/preemption/internal/columnar"
)

// A gang selects 50 GPU nodes among 5,000. A search that drew from the other nodes too would spend its steps on them,
// and could miss a plan. So the searches place members only in the gang's pool, which is the nodes that selectors,
// taints and cordons leave to some member.
//
// A pod outside the pool can still be a victim: it may hold quota, belong to a group in the pool, or repel a member.

// mostSelections bounds how often findPool reads all nodes. If the members select nodes in more ways than this, the
// pool is the whole cluster.
const mostSelections = 8

func (q *gangQuery) findPool() (pool columnar.NodeSet) {
	var selections []*Pod
	for _, kind := range q.filterSet.membersByKind() {
		s := selectionOf(q.gang.Members[kind[0]])
		if !slices.ContainsFunc(selections, func(known *Pod) bool { return equalOnOneNode(known, s) }) {
			selections = append(selections, s)
		}
		if len(selections) > mostSelections {
			return columnar.AllNodes(len(q.cluster.nodes))
		}
	}
	for i, n := range q.cluster.nodes {
		mayUse := func(s *Pod) bool { return !q.filterSet.builtinRejects(s, n) }
		pool.Set(i, slices.ContainsFunc(selections, mayUse))
	}
	return pool
}

// selectionOf returns a member without its size and its constraints towards other pods. Roles and slices differ in
// those, but mostly select the same nodes.
func selectionOf(member *Pod) *Pod {
	s := *member
	s.Requests, s.HostPorts = nil, nil
	s.Constraints = &Constraints{NodeAffinity: member.constraints().NodeAffinity}
	return &s
}

// poolIsCoupled reports whether victims in the pool depend on pods of other nodes, by a group or by a PDB that may run out.
func (q *gangQuery) poolIsCoupled() bool {
	c, scarce := q.cluster, q.cluster.scarceCovers()
	spansNodes := func(u *groupUnit) bool { return u.tally.Rank() < q.ceiling && len(u.shares) > 1 }
	underScarcePDB := func(id int32) bool { return scarce[c.pods.at(id).cover] }
	return slices.ContainsFunc(q.groupsInPool(), spansNodes) || len(scarce) > 0 && q.anyPodInPool(underScarcePDB)
}

// poolHasPlainCosts reports whether the pool's pods count by their own priorities alone.
func (q *gangQuery) poolHasPlainCosts() bool {
	c, table := q.cluster, q.cluster.engine.table
	raisesAnyPod := func(u *groupUnit) bool { return slices.ContainsFunc(u.members, c.isRaised) }
	hasCost := func(id int32) bool { return table.Cost(id) > 0 }
	return !slices.ContainsFunc(q.groupsInPool(), raisesAnyPod) && (!table.Costly() || !q.anyPodInPool(hasCost))
}

func (q *gangQuery) groupsInPool() []*groupUnit {
	inPool := func(s unitShare) bool { return q.pool().Has(s.slot.index) }
	return keep(q.cluster.engine.units, func(u *groupUnit) bool { return u != nil && slices.ContainsFunc(u.shares, inPool) })
}

// anyPodInPool reports whether a test holds for a pod in the pool, or for one that would be evicted with it.
func (q *gangQuery) anyPodInPool(test func(id int32) bool) bool {
	for node := range q.cluster.nodes {
		if !q.pool().Has(node) {
			continue
		}
		for ref := range q.cluster.engine.table.Ranks(node, 0) {
			if ref >= 0 && test(ref) {
				return true
			}
		}
	}
	return slices.ContainsFunc(q.groupsInPool(), func(u *groupUnit) bool { return slices.ContainsFunc(u.members, test) })
}
