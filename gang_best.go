package preemption

import "slices"

// BestPlacement is the planner that looks for the placement and the victims that
// cost least: the most members placed, then the fewest budget violations, the
// lowest highest priority of a victim, the smallest priority sum, the fewest pods
// and the latest start, over all victims together.
//
// It is exact, over all placements and all sets of victims, if
//
//   - NodeResources is among the filters, and the others that are concerned with a member are
//     NodePorts or look at the node alone;
//   - the members are alike to these filters, or the others fit beside the best plan for the
//     commonest kind;
//   - no group that could be a victim has pods on several nodes, and no resource
//     requested is beyond the engine's dimensions;
//   - no budget couples nodes: each one over a potential victim is either spent or
//     large enough for all pods that it covers, and no spent one needs violating.
//
// It finds the least priority up to which evictions make room for enough members,
// then, for each node and number of members, the cheapest set of victims up to
// that priority, then the best distribution of members over nodes.
//
// Otherwise it is a heuristic, which may miss a plan: members are placed one by one where they
// cost least beside those before them, in their order and largest first, and the victims are
// reprieved as GivenPlacement does it. Either way it is never worse than GivenPlacement with the
// same Placer.
//
// If the context ends while it searches, it makes do with what it has and says
// that the result is not exact. If it has too little, there is no decision.
type BestPlacement struct {
	// Placer places the members once more where the search is not exact, and the
	// better plan is taken. Nil is LeastAllocated with the evaluator's filters.
	Placer Placer
}

func (b BestPlacement) placer() Placer { return b.Placer }

func (b BestPlacement) plan(q *gangQuery, evict bool) (*gangPlan, error) {
	given := func() (*gangPlan, error) { return GivenPlacement(b).plan(q, evict) }
	inOrder := func(order []int, steered bool) func() (*gangPlan, error) {
		return func() (*gangPlan, error) {
			if steered && !q.vetoed {
				return nil, nil
			}
			h := q.newHeuristic(evict)
			h.steered = steered
			p, err := h.oneByOne(order)
			if err != nil {
				return nil, err
			}
			return q.accepted(p), nil
		}
	}

	// The exact search is for the commonest kind of members.
	kinds, listed := q.sorted.byKind(), upTo(len(q.gang.Members))
	s := newGangSearch(q, q.sorted.commonest())
	if evict && q.cluster.engine.table.Costly() {
		s = nil // it adds up priorities, not costs
	}
	var attempts []func() (*gangPlan, error)
	switch {
	case s != nil && len(kinds) == 1 && !evict:
		return s.withoutEvictions(), nil
	case s != nil && evict && s.beaten():
		p := q.refusal(Status{Code: Unschedulable})
		p.exact = true
		return p, nil
	case s != nil && len(kinds) == 1:
		return q.bestOf(func() (*gangPlan, error) { return q.accepted(s.best()), nil }, given, inOrder(listed, true))
	case !evict && len(kinds) == 1:
		return given()
	case !evict:
		attempts = append(attempts, given)
	case s != nil:
		attempts = append(attempts, s.beforeOthers, inOrder(listed, false))
	default:
		attempts = append(attempts, inOrder(listed, false))
	}
	if len(kinds) > 1 {
		if order := q.largestFirst(q.gang.Required); !evict || !slices.Equal(order, listed) {
			attempts = append(attempts, inOrder(order, false))
			listed = order
		}
	}
	if evict {
		attempts = append(attempts, given, inOrder(listed, true))
	}
	return q.bestOf(attempts...)
}

// bestOf returns the best plan of some attempts, of equals the first. It stops at one that is
// exact, and when the context ends. An attempt but the first may have no plan.
func (q *gangQuery) bestOf(attempts ...func() (*gangPlan, error)) (*gangPlan, error) {
	var best *gangPlan
	for _, attempt := range attempts {
		p, err := attempt()
		switch {
		case best != nil && q.ctx.Err() != nil:
			return best, nil
		case err != nil:
			return nil, err
		case p == nil:
			continue
		case p.exact:
			return p, nil
		case best == nil || p.better(best):
			best = p
		}
		if q.ctx.Err() != nil {
			break
		}
	}
	return best, nil
}

// beforeOthers places the members of the search exactly, and then the others, largest first. If
// these need no further victims the plan is exact: every plan for all members is one for some.
func (s *gangSearch) beforeOthers() (*gangPlan, error) {
	part, h := s.best(), s.newHeuristic(true)
	victims := part.victims
	for i, n := range part.nodes {
		if n != nil {
			h.settle(i, s.cluster.indexOf(n), victims)
			victims = nil
		}
	}
	if err := h.placeAll(s.largestFirst(s.gang.Required)); err != nil {
		return nil, err
	}
	if part.exact && part.placed() == len(s.members) && len(h.gone) == len(part.victims) && !slices.Contains(h.nodes, nil) {
		// Nominated pods may hold their place against some members only, so each is tested again.
		if _, status, _, err := s.startRuns(h.nodes, h.gone); err != nil {
			return nil, err
		} else if status.Fits() {
			part.nodes = h.nodes
			return s.accepted(part), nil
		}
	}
	p, err := h.whole()
	if err != nil {
		return nil, err
	}
	return s.accepted(p), nil
}
