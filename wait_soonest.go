package preemption

import (
	"cmp"
	"container/heap"
	"iter"
	"math"
	"slices"

	"example.com/preemption/internal/columnar"
)

// In a rollout, 10,000 new pods wait for 10,000 old ones. This file lists the nodes on which one pod may wait, the soonest
// first. It reads a node's pods only when its turn may have come, so that the waiters do not each read all terminating pods.

// A waitRank orders the nodes on which a pod could wait. Less is better.
type waitRank struct {
	due      int64
	siblings int32 // its own replicas that run there, or are nominated
	node     int
}

func (r waitRank) compare(o waitRank) int {
	return cmp.Or(cmp.Compare(r.due, o.due), int(r.siblings-o.siblings), r.node-o.node)
}

// nodesBySoonest yields the nodes whose resources will suffice, each with when its usable pods are due. If forPredecessor is set,
// it leaves out those on which no predecessor is leaving.
func (w *podWaiter) nodesBySoonest(forPredecessor bool) iter.Seq2[*Node, int64] {
	return func(yield func(*Node, int64) bool) {
		c, filters, demands := w.cluster, sortFilters(w.query.filters()), w.countedDemands(w.pod)
		unselected, room := c.unselectedBy(w.pod, &filters), c.newRoomTest(w.roomQuery(demands))
		var ranked waitHeap
		yieldUpTo := func(limit waitRank) bool {
			for len(ranked) > 0 && ranked[0].compare(limit) < 0 {
				first := heap.Pop(&ranked).(waitRank)
				n := c.nodes[first.node]
				isWorthIt := !filters.builtinRejects(w.pod, n) && (!forPredecessor || w.hasPredecessor(n))
				if isWorthIt && c.placesAfter(w.usable, n, demands, w.nomineesOn(n)) > 0 && !yield(n, first.due) {
					return false
				}
			}
			return true
		}

		// On a node that has room already, the pod may wait for one elsewhere, as by anti-affinity.
		var hasRoom columnar.NodeSet
		for node := range room.nodesWithRoomNow() {
			if hasRoom.Set(node, true); !unselected.Has(node) && (!forPredecessor || c.slots[node].leaving > 0) {
				heap.Push(&ranked, w.rankOf(node, due(w.usable.on(c.nodes[node])...)))
			}
		}
		for i, n := range c.leavingNodes() {
			node := n.slot.index
			if !room.mayComeOn(i, node) || unselected.Has(node) || hasRoom.Has(node) || forPredecessor && !w.mayHavePredecessor(n) {
				continue
			}
			if !yieldUpTo(waitRank{due: n.earliest, node: node}) {
				return
			}
			if end := w.dueOn(n); end != math.MinInt64 {
				heap.Push(&ranked, w.rankOf(node, end))
			}
		}
		yieldUpTo(waitRank{math.MaxInt64, math.MaxInt32, math.MaxInt})
	}
}

func (w *podWaiter) rankOf(node int, due int64) waitRank {
	c, rank := w.cluster, waitRank{due: due, siblings: w.query.siblings().on(node), node: node}
	if c.follows(fitsSpreadReplicas) && isReplica(w.pod) && c.engine.table.HoldsAny(node) {
		for _, p := range c.nominated[c.nodes[node].Name] {
			if p.Owner == w.pod.Owner && p.Namespace == w.pod.Namespace && !samePod(p, w.pod) {
				rank.siblings++
			}
		}
	}
	return rank
}

// dueOn returns when a node's usable pods are due. Mostly that is the last of its pods, and the others need not be read.
func (w *podWaiter) dueOn(n leavingNode) int64 {
	if last := w.cluster.pods.at(n.pods[0]).pod; w.sharesTiesOf(last) && w.mayAwait(last) {
		return startOf(last.TerminatesAt)
	}
	return due(w.usable.on(n.slot.node)...)
}

func (w *podWaiter) mayHavePredecessor(n leavingNode) bool {
	return slices.ContainsFunc(n.pods, func(id int32) bool {
		p := w.cluster.pods.at(id).pod
		return p.Termination == TerminatingOther && (p.Priority == w.pod.Priority || p.Group != "" || p.isStatic())
	})
}

// roomQuery asks the table about the resources that it has columns for.
func (w *podWaiter) roomQuery(demands []demand) *columnar.Query {
	c, q := w.cluster, &columnar.Query{Priority: w.pod.Priority}
	if c.mayBeNominee(w.pod) {
		q.Self = func(id int32) bool { return samePod(c.pods.at(id).pod, w.pod) }
	}
	for _, d := range demands {
		if dim := c.engine.dimension(d.name); dim > 0 {
			q.Demands = append(q.Demands, columnar.Demand{Dim: dim, Amount: d.amount})
		}
	}
	return q
}

// A waitHeap has the best rank first.
type waitHeap []waitRank

func (h waitHeap) Len() int           { return len(h) }
func (h waitHeap) Less(i, j int) bool { return h[i].compare(h[j]) < 0 }
func (h waitHeap) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *waitHeap) Push(rank any)     { *h = append(*h, rank.(waitRank)) }

func (h *waitHeap) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}
