package preemption

import "example.com/preemption/internal/reclaim"

// What tenants add to a placement that was made without regard to queues.

// withinLimits returns a plan without evictions, less the members that would break a limit.
func (q *gangQuery) withinLimits(p *gangPlan) (*gangPlan, error) {
	if len(q.cluster.queues.list) == 0 {
		return p, nil
	}
	t := q.tenancy()
	defer t.plan.Clear()
	for i, m := range q.gang.Members {
		if p.nodes[i] == nil {
			continue
		}
		t.request(+1, m)
		if b := t.plan.OverLimit(); b.Found() {
			reason := t.describe(b)
			p.refused(i, reason, unschedulable(reason))
			p.exact = p.exact && len(q.sorted.byKind()) == 1
			t.request(-1, m)
		}
	}
	if q.sorted.local {
		return p, nil
	}

	// A later member may have been feasible only beside one that is left out.
	if _, status, _, err := q.startRuns(p.nodes, nil); err != nil || !status.Fits() {
		return q.refusal(status), err
	}
	return p, nil
}

// reclaimAt finds legal victims for the members on the nodes of a custom placer. The placer is
// shown the current domain without the pods that the whole gang might evict.
func (q *gangQuery) reclaimAt(placer Placer, best bool) (*gangPlan, error) {
	t := q.tenancy()
	t.request(+1, q.gang.Members...)
	t.survey()
	q.reclaimable = func(v *Victim) bool {
		p := v.Pods[0]
		queue, _ := t.plan.Tree().Find(p.Queue)
		amounts := q.cluster.quotaOf(v.Pods...)
		access := t.plan.Access(queue, t.plan.Tree().Governs(amounts), v.Priority < q.gang.Priority)
		return access <= reclaim.Own || len(runningPart(v).Pods) == 0
	}
	at, err := q.place(placer, &gangView{q.cluster, q, q.domain.nodes, true})
	q.reclaimable = nil
	t.plan.Clear()
	if err != nil {
		return nil, err
	}
	return q.oneByOne(memberPlan{order: upTo(len(at)), at: at, best: best})
}
