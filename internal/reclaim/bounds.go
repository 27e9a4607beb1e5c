package reclaim

import (
	"cmp"

	"example.com/preemption/internal/score"
)

// This file ends the branches of a search that cannot lead to a plan, or to none that is better than the best.

// improves reports whether a plan that costs at least so much may be better than the best.
func (s *Search) improves(least score.Plan) bool {
	if s.Reordered {
		least.Start = score.Free.Start
	}
	return !s.Found || s.Compare(least, s.Cost) < 0
}

// helpersForScarcestShortfall finds the shortfall that the fewest evictions help with, and returns those evictions. It
// reports false if no plan that is better than the best can cover every shortfall.
func (s *Search) helpersForScarcestShortfall(cost score.Plan) (helpers []*Eviction, possible bool) {
	for lack, missing := range s.missing {
		if missing <= 0 {
			continue
		}
		var list []*Eviction
		s.offers = s.offers[:0]
		s.spend(len(s.Nearby))
		for _, e := range s.Nearby {
			amount := s.frees(e, lack)
			if amount <= 0 || !s.usable(e) {
				continue
			}
			if least := s.leastCost(e); s.improves(cost.Plus(least)) {
				list = append(list, e)
				s.offers = append(s.offers, Offer{least, amount})
			}
		}
		frees := func(e *Eviction) int64 { return s.frees(e, lack) }
		if !s.mayCover(missing, cost) || !s.pdbsAllow(list, frees, missing) {
			return nil, false
		}
		if helpers == nil || len(list) < len(helpers) {
			helpers = list
		}
	}
	return helpers, true
}

// leastCost returns what an eviction adds to any plan. Under a PDB that allows nothing, that includes a violation.
// The end of a group may add none, because it can replace single pods whose violations are counted already.
func (s *Search) leastCost(e *Eviction) score.Plan {
	cost := e.Cost
	if s.Plan.HasExhaustedPDB(e) && !e.Ends() {
		cost.Violations = 1
	}
	return cost
}

// mayFix reports whether further victims may fix a breach, in a plan better than the best.
func (s *Search) mayFix(b Breach, cost score.Plan) bool {
	s.offers = s.offers[:0]
	missing := b.Owed
	for _, e := range s.Cluster.Pool(b.Queue) {
		if missing <= 0 && !s.Found { // with a plan to beat, the bound needs all offers
			break
		}
		s.spend(1)
		if amount := s.Plan.Fixes(e, b); amount > 0 && s.usable(e) && s.improves(cost.Plus(e.Cost)) {
			s.offers = append(s.offers, Offer{e.Cost, amount})
			missing = score.Saturated(missing, -amount)
		}
	}
	fixes := func(e *Eviction) int64 { return int64(bit(s.usable(e))) * s.Plan.Fixes(e, b) }
	possible := b.Owed > 0 && s.mayCover(b.Owed, cost) && s.pdbsAllow(s.Cluster.Pool(b.Queue), fixes, b.Owed)
	if !possible {
		s.Obstacles[b.Rule] = cmp.Or(s.Obstacles[b.Rule], b)
	}
	return possible
}

// mayCover reports whether the offers may cover what is missing, in a plan better than the best.
func (s *Search) mayCover(missing int64, cost score.Plan) bool {
	if !s.Found {
		return s.offers.Enough(missing)
	}
	const looksToSort = 8
	s.spend(looksToSort * len(s.offers))
	more, ok := s.offers.Least(missing)
	return ok && s.improves(cost.Plus(more))
}
