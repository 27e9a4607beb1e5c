package preemption

import "slices"

// BestPlacement is the planner that looks for the placement and the victims that
// cost least: the most members placed, then the fewest budget violations, the
// lowest highest priority of a victim, the lowest [Pod.Cost], the smallest priority sum, the
// fewest pods and the latest start, over all victims together.
//
// It is exact, over all placements and all sets of victims, if
//
//   - NodeResources is among the filters, and the others that are concerned with a member are
//     NodePorts or look at the node alone;
//   - the members are alike to these filters, or the others fit beside the best plan for the
//     commonest kind;
//   - no group that could be a victim has pods on several nodes, and no resource
//     requested is beyond the seven that most pods request;
//   - no budget couples nodes: each one over a potential victim is either spent or
//     large enough for all pods that it covers, and no spent one needs violating.
//
// It finds the least priority up to which evictions make room for enough members,
// then, for each node and number of members, the cheapest set of victims up to
// that priority, then the best distribution of members over nodes.
//
// Otherwise, and where pods have a [Pod.Cost], it searches sets of victims for a bounded number
// of steps, and counts how many members each set makes room for. That mostly finds the best plan,
// and may miss one. The same input gives the same plan. Either way it is never worse than
// GivenPlacement with the same Placer.
//
// If the context ends while it searches, it returns the best legal plan so far, which is not
// exact. If it has none, there is no decision.
type BestPlacement struct {
	// Placer places the members once more where the search is not exact, and the
	// better plan is taken. Nil is LeastAllocated with the evaluator's filters.
	Placer Placer
}

func (b BestPlacement) placer() Placer { return b.Placer }

func (b BestPlacement) plan(q *gangQuery, evict bool) (*gangPlan, error) {
	search := func(*gangPlan) (*gangPlan, error) { return q.searchSets(evict, bestSetSteps) }
	given := func(*gangPlan) (*gangPlan, error) {
		p, err := GivenPlacement(b).plan(q, evict)
		if err != nil {
			return nil, err
		}
		sortByImportance(p.victims, q.comparison())
		return p, q.countViolations(p)
	}
	switch {
	case !evict:
		asIs := func(*gangPlan) (*gangPlan, error) {
			return q.asIsInBestDomain(b, func() (*gangPlan, error) { return b.asIs(q) })
		}
		if q.sorted.local && len(q.sorted.byKind()) == 1 {
			return asIs(nil)
		}
		return q.bestOf(asIs, search)
	case !q.cluster.hasTenants():
		return q.bestOf(q.exactly, search, q.byMembers(true), given)
	}

	// The default planner comes first: it is quick, so there is a plan if the context ends. But
	// after a veto of its plan no other would be exact.
	quick := func(*gangPlan) (*gangPlan, error) { return GivenPlacement{}.plan(q, true) }
	attempts := []gangAttempt{quick, q.exactlyAmongTenants}
	if q.Accept != nil {
		slices.Reverse(attempts)
	}
	attempts = append(attempts, search, q.byMembers(true))
	if b.Placer != nil {
		attempts = append(attempts, given, func(*gangPlan) (*gangPlan, error) {
			return q.inBestDomain(q.domains, func() (*gangPlan, error) { return q.reclaimAt(b.Placer, true) })
		})
	}
	return q.bestOf(attempts...)
}

// asIs places members in the current domain without evictions.
func (b BestPlacement) asIs(q *gangQuery) (*gangPlan, error) {
	given := func(*gangPlan) (*gangPlan, error) { return GivenPlacement(b).inDomain(q, false) }
	if len(q.sorted.byKind()) > 1 {
		return q.bestOf(given, func(*gangPlan) (*gangPlan, error) {
			nodes, err := q.firstFit(q.cluster, make([]*Node, len(q.gang.Members)))
			if err != nil {
				return nil, err
			}
			return q.evictFor(nodes, false)
		})
	}
	if s := newGangSearch(q, q.sorted.commonest()); s != nil {
		return s.withoutEvictions(), nil
	}
	return given(nil)
}

// firstFit puts the members that have no node yet, the largest first, each on the first feasible
// node of the current domain.
func (q *gangQuery) firstFit(view View, placed []*Node) ([]*Node, error) {
	p := newPlacing(q.sorted, view, nil)
	p.nodes, p.holding = q.domain.nodes, q.holding
	for i, n := range placed {
		if n != nil {
			p.settle(i, n)
		}
	}
	return p.placeAll(q.ctx, slices.DeleteFunc(q.largestFirst(q.gang.Required), func(i int) bool { return placed[i] != nil }))
}

// exactly is the attempt of the exact search, which is for the commonest kind of members.
func (q *gangQuery) exactly(*gangPlan) (*gangPlan, error) {
	if q.cluster.engine.table.Costly() || !q.sorted.local || q.coupled() {
		return nil, nil // it adds up priorities, node by node
	}
	return q.inBestDomain(q.domains, func() (*gangPlan, error) {
		s := newGangSearch(q, q.sorted.commonest())
		switch {
		case s == nil:
			return q.refusal(Status{Code: Unschedulable}), nil
		case s.beaten():
			p := q.refusal(Status{Code: Unschedulable})
			p.exact = true
			return p, nil
		case len(s.members) == len(q.gang.Members):
			return q.accepted(s.best()), nil
		}
		return s.beforeOthers()
	})
}

// exactlyAmongTenants is the attempt of the searches that can be exact with tenants: in a small
// cluster, and for one member.
func (q *gangQuery) exactlyAmongTenants(*gangPlan) (*gangPlan, error) {
	switch {
	case q.cluster.small():
		return q.inBestDomain(q.domains, q.exhaustive)
	case len(q.gang.Members) == 1:
		return q.byMembers(true)(nil)
	}
	return nil, nil
}

// A gangAttempt is one way to a plan. It is shown the best plan so far, and may return none.
type gangAttempt func(soFar *gangPlan) (*gangPlan, error)

// bestOf returns the best plan of some attempts, of equals the first. It stops at one that is
// exact, and when the context ends.
func (q *gangQuery) bestOf(attempts ...gangAttempt) (*gangPlan, error) {
	var best *gangPlan
	thorough := false
	for _, attempt := range attempts {
		p, err := attempt(best)
		ended := q.ctx.Err() != nil
		switch {
		case err != nil && ended && best != nil:
			return best, nil
		case err != nil:
			return nil, err
		case p == nil:
		case p.exact || p.free() && !q.vetoed:
			p.exact = true
			return p, nil
		case best == nil || q.better(p, best) || best.unexplained():
			best = p
		}
		if best != nil {
			thorough = thorough || p != nil && p.thorough
			best.thorough = thorough
		}
		if ended && best != nil {
			break
		}
	}
	return best, nil
}

// beforeOthers places the members of the search exactly, and then the others. If these need no
// further victims the plan is exact: every plan for all members is one for some.
func (s *gangSearch) beforeOthers() (*gangPlan, error) {
	p, refusal := s.best(), s.refusal(Status{Code: Unschedulable})
	if p.placed() < len(s.members) {
		return refusal, nil
	}
	gone := make(map[*Pod]bool)
	for _, pod := range (&Candidate{Victims: p.victims}).Pods() {
		gone[pod] = true
	}
	view := &laterView{s.cluster, make(map[*Node][]*Pod)}
	for _, v := range p.victims {
		view.left[v.Nodes[0]] = slices.DeleteFunc(slices.Clone(s.cluster.PodsOn(v.Nodes[0])), func(pod *Pod) bool { return gone[pod] })
	}
	var err error
	if p.nodes, err = s.firstFit(view, p.nodes); err != nil || slices.Contains(p.nodes, nil) {
		return refusal, err
	}

	// Nominated pods may hold their place against some members only, so each is tested again.
	if _, status, _, err := s.startRuns(p.nodes, p.victims); err != nil || !status.Fits() {
		return refusal, err
	}
	return s.accepted(p), nil
}
