package preemption

import (
	"slices"

	"example.com/preemption/internal/columnar"
)

// closedNodes index the nodes that are cordoned or tainted. They often have room, which must not cost each pod a look.
type closedNodes []closedKind

// A closedKind is the nodes that are closed in one way.
type closedKind struct {
	like  *Node // it has only the cordon and the taints
	nodes columnar.NodeSet
}

// mostClosedKinds leaves out further ones, because each pod is tested against each kind.
const mostClosedKinds = 32

func closedAmong(nodes []*Node) (x closedNodes) {
	for i, n := range nodes {
		x.add(i, n)
	}
	return x
}

func (x *closedNodes) add(index int, n *Node) {
	if !n.Unschedulable && len(n.Taints) == 0 {
		return
	}
	i := slices.IndexFunc(*x, func(k closedKind) bool {
		return k.like.Unschedulable == n.Unschedulable && slices.Equal(k.like.Taints, n.Taints)
	})
	if i < 0 && len(*x) < mostClosedKinds {
		i, *x = len(*x), append(*x, closedKind{like: &Node{Unschedulable: n.Unschedulable, Taints: slices.Clone(n.Taints)}})
	}
	if i >= 0 {
		(*x)[i].nodes.Set(index, true)
	}
}

func (x *closedNodes) update(index int, n *Node) {
	for i := range *x {
		(*x)[i].nodes.Set(index, false)
	}
	*x = slices.DeleteFunc(*x, func(k closedKind) bool { return slices.Max(k.nodes) == 0 })
	x.add(index, n)
}

// remove lets the nodes behind one move up.
func (x *closedNodes) remove(index int) {
	x.update(index, new(Node))
	for _, k := range *x {
		for node := range slices.Clone(k.nodes).All {
			if node > index {
				k.nodes.Set(node, false)
				k.nodes.Set(node-1, true)
			}
		}
	}
}

func (x closedNodes) clone() (copied closedNodes) {
	for _, k := range x {
		copied = append(copied, closedKind{k.like, slices.Clone(k.nodes)})
	}
	return copied
}

// refusedTo adds to unselectedBy the nodes whose cordon or taints keep a pod out. It may miss some.
func (c *Cluster) refusedTo(p *Pod, filters *sortedFilters) columnar.NodeSet {
	refused := c.unselectedBy(p, filters)
	for _, kind := range c.engine.closed {
		refuses := func(r nodeFilter) bool {
			return r.builtin && (r.name == "NodeUnschedulable" || r.name == "TaintToleration") && !r.answer(p, kind.like).Fits()
		}
		if slices.ContainsFunc(filters.rules, refuses) {
			refused.Add(kind.nodes)
		}
	}
	return refused
}
