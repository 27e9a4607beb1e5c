package preemption

import (
	"context"
	"slices"

	"example.com/preemption/internal/best"
	"example.com/preemption/internal/parallel"
)

// Among queues, a node whose turn comes after the steps are used up gets only its first plan. So many of those nodes
// get a full search in the end: the ones where that plan is the cheapest.
const finalists = 8

// finishFinalists gives those nodes their full search, and updates the candidates.
func (q *query) finishFinalists(ctx context.Context) error {
	if q.tenants == nil || q.Victims != VictimsBest {
		return nil
	}
	x, orders := &q.examination, q.tenants.orders()
	reportOf := func(k *Candidate) *NodeReport { return &x.Nodes[q.cluster.indexOf(k.Node)] }
	late := keep(x.Candidates, func(k *Candidate) bool { return reportOf(k).late })
	slices.SortStableFunc(late, func(a, b *Candidate) int { return compareInOrder(a, b, orders) })
	late = late[:min(len(late), finalists)]

	first := make([]NodeReport, len(late))
	err := parallel.ForEach(ctx, len(late), q.Parallelism, func(i int) {
		node := q.cluster.indexOf(late[i].Node)
		first[i] = x.Nodes[node]
		x.Nodes[node].Candidate, q.runs[node] = nil, nil
		q.dryRun(node, best.Budget{Context: ctx, Steps: best.NodeSteps})
	})
	if err != nil {
		return err
	}
	for i, k := range late {
		// A filter may fail in the longer search, or Accept may refuse its plan. The first plan is still legal then.
		r := reportOf(k)
		if r.Candidate == nil || compareInOrder(r.Candidate, k, orders) > 0 {
			first[i].FilterRuns = r.FilterRuns
			*r = first[i]
		}
		x.Candidates[slices.Index(x.Candidates, k)] = r.Candidate
	}
	return nil
}

// compareInOrder returns the answer of the first order that tells two candidates apart.
func compareInOrder(a, b *Candidate, orders []Order) int {
	for _, o := range orders {
		if d := o.Compare(a, b); d != 0 {
			return d
		}
	}
	return 0
}
