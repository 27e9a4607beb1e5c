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

// amongReclaimable calls try while the gang's potential victims are only those that the whole gang
// might evict without earning a claim first. That is what a placer is shown as gone.
func (q *gangQuery) amongReclaimable(try func() error) error {
	t := q.tenancy()
	t.request(+1, q.gang.Members...)
	t.survey()
	t.plan.Clear()
	q.reclaimable = func(v *Victim) bool {
		tree := t.plan.Tree()
		queue, _ := tree.Find(v.Pods[0].Queue)
		access := t.plan.Access(queue, tree.Governs(q.cluster.quotaOf(v.Pods...)), v.Priority < q.gang.Priority)
		return access <= reclaim.Own || len(runningPart(v).Pods) == 0
	}
	defer func() { q.reclaimable = nil }()
	return try()
}

// reclaimingAtPlacer returns the attempt that finds legal victims, the best or the first, for the
// members on the nodes of a custom placer.
func reclaimingAtPlacer(best bool) func(*gangChain) (finding, error) {
	return func(c *gangChain) (finding, error) {
		return found(c.inBestDomain(c.domains, func(*gangPlan) (*gangPlan, error) {
			var at []*Node
			err := c.amongReclaimable(func() (err error) {
				at, err = c.place(c.custom, &gangView{c.cluster, c.gangQuery, c.domain.nodes, true})
				return err
			})
			if err != nil {
				return nil, err
			}
			return c.oneByOne(memberPlan{order: upTo(len(at)), at: at, best: best})
		}))
	}
}

// asUpstreamIfLegal is the attempt of kube-scheduler's method with tenants. It knows no quota, but
// every filter and victims on any node, so a queue that changes no rule loses no plan.
func (c *gangChain) asUpstreamIfLegal() (finding, error) {
	p, err := c.inBestDomain(c.domains, func(*gangPlan) (p *gangPlan, err error) {
		err = c.amongReclaimable(func() (err error) {
			p, err = c.atPlacement(nil, true)
			return err
		})
		if err != nil || !p.starts() {
			return p, err
		}
		evictions, ok := c.tenancy().evictionsFor(p.victims)
		if !ok {
			return c.refusal(Status{Code: Unschedulable}), nil
		}
		return c.confirm(p, evictions)
	})
	if err != nil || !p.starts() {
		return finding{}, err // the searches have the better reasons
	}
	return finding{plan: p}, nil
}
