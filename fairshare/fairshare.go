// Package fairshare divides a cluster's capacity between queues by weight. The shares are
// guarantees for [preemption.Cluster.SetQueue], so a queue below its share reclaims from those
// above theirs. fairshare/README.md has an example and the limits.
package fairshare

import (
	"maps"
	"slices"

	"example.com/preemption"
	"example.com/preemption/internal/score"
)

// A Queue is a configured queue with its weight and its current demand.
type Queue struct {
	// Queue is the configuration, never a result of [Divide]: that would make the last share the
	// least that the queue gets.
	preemption.Queue
	// Weight is the queue's part, among its siblings, of what their guarantees leave. With zero it
	// gets no more than it or an ancestor is guaranteed, so a parent needs a weight too.
	Weight int64
	// Demand is what a leaf's running and pending pods request. Other queues have none.
	Demand preemption.Resources
}

// Divide returns copies of the queues whose guarantees are their fair shares, parents before their
// children. Call it again when demand or capacity changes.
//
// It divides each resource that both the capacity and some demand name; other guarantees stay as
// configured. The roots divide the capacity, and the children of a queue its share:
//
//  1. Each gets its guarantee. If there is too little, they divide it with their guarantees as
//     weights.
//  2. They divide the rest by Weight.
//  3. Children divide equally what is still left of their parent's share. That is guaranteed to an
//     ancestor, and would otherwise go to waste where weights are zero.
//
// None gets more than its limit, or than its leaves demand and may get. Each unit goes to the queue
// that then has the least per weight in that step, and in a tie to the first by name. The order of
// the queues does not matter. A sum of demands or guarantees counts as at most [math.MaxInt64].
//
// A negative number, an empty or repeated name, an unknown parent, a cycle and the demand of a
// parent are errors. Its time depends on the number of queues and resources, not on the amounts.
func Divide(capacity preemption.Resources, queues []Queue) ([]*preemption.Queue, error) {
	if err := checkAmounts("capacity", capacity); err != nil {
		return nil, err
	}
	t, err := newTree(queues)
	if err != nil {
		return nil, err
	}
	result := make([]*preemption.Queue, len(t.nodes))
	for i, n := range t.nodes {
		q := n.Queue.Queue
		q.Guarantee, q.Limit = preemption.Resources{}, maps.Clone(q.Limit)
		maps.Copy(q.Guarantee, n.Guarantee)
		result[i] = &q
	}
	for resource, amount := range capacity {
		// A guarantee of zero for all, of pod slots say, would leave no queue a claim.
		if !slices.ContainsFunc(queues, func(q Queue) bool { _, named := q.Demand[resource]; return named }) {
			continue
		}
		for _, n := range slices.Backward(t.nodes) {
			n.measure(resource)
		}
		share(amount, t.roots)
		for i, n := range t.nodes {
			shareEqually(share(n.share, n.children), n.children)
			result[i].Guarantee[resource] = n.share
		}
	}
	return result, nil
}

// measure sets what a queue is guaranteed and can take of a resource, after its children's.
func (n *node) measure(resource string) {
	n.guaranteed, n.usable, n.most = 0, n.Demand[resource], n.Demand[resource]
	for _, child := range n.children {
		n.guaranteed = score.Saturated(n.guaranteed, child.guaranteed)
		n.usable = score.Saturated(n.usable, child.usable)
		n.most = score.Saturated(n.most, child.most)
	}
	if guarantee, stated := n.Guarantee[resource]; stated {
		n.guaranteed = guarantee
	}
	if limit, stated := n.Limit[resource]; stated {
		n.usable = min(n.usable, limit)
	}
	if n.Weight == 0 {
		n.most = 0
	}
	n.most = min(max(n.most, n.guaranteed), n.usable)
}

// share sets the shares that siblings get of an amount, and returns what they leave.
func share(amount int64, siblings []*node) (rest int64) {
	guarantees, extras := make([]claim, len(siblings)), make([]claim, len(siblings))
	for i, n := range siblings {
		demanded := min(n.guaranteed, n.most)
		guarantees[i] = claim{rank: i, weight: n.guaranteed, most: demanded}
		extras[i] = claim{rank: i, weight: n.Weight, most: n.most - demanded}
	}
	rest = fill(fill(amount, guarantees), extras)
	for i, n := range siblings {
		n.share = guarantees[i].got + extras[i].got
	}
	return rest
}

// shareEqually adds an amount to the shares of the siblings that can use more.
func shareEqually(amount int64, siblings []*node) {
	claims := make([]claim, len(siblings))
	for i, n := range siblings {
		claims[i] = claim{rank: i, weight: 1, most: n.usable - n.share}
	}
	fill(amount, claims)
	for i, n := range siblings {
		n.share += claims[i].got
	}
}
