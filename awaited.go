package preemption

import (
	"cmp"
	"context"
	"slices"
)

// A pod for which room is made by moving others has to keep its nomination until they are gone, although it
// may have no right to evict them. [Pod.AwaitedOn] marks those others. kube-scheduler has no such mark, so
// nothing here changes its answers.

// markedFor lists, by node, the pods that its nominees may have to wait for. A pending pod without a nomination
// is not among them, because nothing says where it will run. Neither is a stuck pod.
func (e *Evaluator) markedFor(ctx context.Context, c *Cluster, preemptor *Pod, nodes map[string]bool) map[string][]*Victim {
	marked := make(map[string][]*Victim)
	for id := range c.awaited {
		p := c.pods.at(id).pod
		slot := c.byName[cmp.Or(p.NodeName, c.nominations[id])]
		wanted := slices.ContainsFunc(p.AwaitedOn, func(node string) bool { return nodes[node] })
		if slot == nil || !wanted || ctx.Err() == nil && isStuck(e.Eligible, preemptor, p, slot.node) {
			continue
		}
		v := c.release.PodVictim(p, slot.node, c.groups)
		for _, node := range p.AwaitedOn {
			if nodes[node] {
				marked[node] = append(marked[node], v)
			}
		}
	}
	return marked
}

// waitingFor returns each of the marked pods once, the most important first.
func waitingFor(marked []*Victim) []*Pod {
	slices.SortFunc(marked, func(a, b *Victim) int { return compareSeats(a.Pods[0], b.Pods[0]) })
	return byImportance(slices.Compact(marked))
}

// awaitedBy returns the marked pods that a preemptor may have to wait for.
func (e *Evaluator) awaitedBy(ctx context.Context, c *Cluster, preemptor *Pod) []*Pod {
	if len(c.awaited) == 0 {
		return nil
	}
	node := c.nominationOf(preemptor)
	return waitingFor(e.markedFor(ctx, c, preemptor, map[string]bool{node: true})[node])
}

// outlastsMoves reports whether a node will still refuse a pod when the moves are done, as a cordoned one
// will. Unmet pod affinity need not last, because a moved pod may come and meet it.
func outlastsMoves(status Status) bool {
	return status.Code == Unresolvable && status.Filter != affinityUnmet.Filter
}

// waitForMoves returns the result of a preemptor that waits for marked pods, and nil for any other. It waits
// even if it fits elsewhere, because that room may be meant for another pod of the same plan.
func (q *query) waitForMoves(ctx context.Context) *Result {
	slot, awaited := q.nominatedTo(), q.awaitedBy(ctx, q.cluster, q.preemptor)
	if slot == nil || len(awaited) == 0 {
		return nil
	}
	if status := q.examination.Nodes[slot.index].Filter; status.Fits() || outlastsMoves(status) {
		return nil
	}
	return &Result{Outcome: OutcomeWaiting, Reason: ReasonTerminating, Node: slot.node, Waiting: awaited}
}

// whyAwaited completes a sentence about a pod that a preemptor waits for.
func whyAwaited(p *Pod) string {
	if p.NodeName == "" {
		return "which stands in for a pod that is being moved"
	}
	return "which is terminating"
}
