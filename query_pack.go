package preemption

import (
	"cmp"
	"slices"
)

// Where a pod goes if it needs no eviction. Its own nominated node comes first. Then come the nodes on which
// it displaces no nominee, and among those, with [Evaluator.Pack], the fullest. Node order breaks ties.

// A fitRank orders the nodes that are feasible as they are. Less is better.
type fitRank struct {
	displaces bool  // a nominee would lose its room
	left      int64 // of the resource to pack
}

func (r fitRank) compare(o fitRank) int {
	return cmp.Or(compareBools(r.displaces, o.displaces), cmp.Compare(r.left, o.left))
}

// ranksFits reports whether feasible nodes may differ in rank. Under kube-scheduler's rules they do not,
// because it does not look at the nominees that a pod outranks. It knows no moves either, so while pods are
// being moved the nodes are ranked, or the next small pod would take the room that the moves make.
func (e *Evaluator) ranksFits(c *Cluster) bool {
	return e.Pack != "" || len(c.nominations) > 0 && (c.follows(fitsAvoidNominees) || len(c.awaited) > 0)
}

func (q *query) rankOf(node int) fitRank {
	c := q.cluster
	if !q.ranksFits(c) {
		return fitRank{}
	}
	return fitRank{c.Displaces(c.nodes[node], q.preemptor), c.leftOn(node, q.Pack, q.preemptor)}
}

// prefers reports whether the preemptor would rather go to one feasible node than to another.
func (q *query) prefers(node, other int) bool {
	return cmp.Or(q.rankOf(node).compare(q.rankOf(other)), cmp.Compare(node, other)) < 0
}

// hasBestFitRank reports whether a node has the best possible rank, so that no later node is preferred.
func (q *query) hasBestFitRank(node int) bool { return q.rankOf(node) == fitRank{} }

// sortByFitRank sorts nodes that are in the cluster's order, the preferred ones first.
func (q *query) sortByFitRank(nodes []int) {
	ranks := make(map[int]fitRank, len(nodes))
	for _, node := range nodes {
		ranks[node] = q.rankOf(node)
	}
	slices.SortStableFunc(nodes, func(a, b int) int { return ranks[a].compare(ranks[b]) })
}
