package preemption

import (
	"slices"

	"example.com/preemption/internal/columnar"
)

// This file indexes the nodes that are cordoned or tainted.

// A closedKind is the nodes that are cordoned or tainted in one way. They often have room, which must not cost each pod a look.
type closedKind struct {
	first *Node
	nodes columnar.NodeSet
}

// refusedTo adds to unselectedBy the nodes whose cordon or taints keep a pod out. It may miss some.
func (c *Cluster) refusedTo(p *Pod, filters *sortedFilters) columnar.NodeSet {
	refused := c.unselectedBy(p, filters)
	for _, kind := range c.engine.lazy.closed.get(c.engine.nodeUpdates, struct{}{}, c.findClosedKinds) {
		refuses := func(r nodeFilter) bool {
			return r.builtin && (r.name == "NodeUnschedulable" || r.name == "TaintToleration") && !r.answer(p, kind.first).Fits()
		}
		if slices.ContainsFunc(filters.rules, refuses) {
			refused.Add(kind.nodes)
		}
	}
	return refused
}

func (c *Cluster) findClosedKinds() (kinds []closedKind) {
	const most = 32 // each pod is tested against each kind
	for node, n := range c.nodes {
		if !n.Unschedulable && len(n.Taints) == 0 {
			continue
		}
		i := slices.IndexFunc(kinds, func(k closedKind) bool {
			return k.first.Unschedulable == n.Unschedulable && slices.Equal(k.first.Taints, n.Taints)
		})
		if i < 0 && len(kinds) < most {
			i, kinds = len(kinds), append(kinds, closedKind{first: n})
		}
		if i >= 0 {
			kinds[i].nodes.Set(node, true)
		}
	}
	return kinds
}
