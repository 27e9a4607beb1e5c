package preemption

import (
	"slices"

	"example.com/preemption/internal/best"
)

// selectChecked is the reprieve, except where that may have been misled. There it takes the best victims. That is so if
// the reprieve violates a PDB, or has removed a lower pod that the preemptor needs for its affinity. It is also so if a PDB
// allows only some of the node's evictions, and the reprieve refuses the node or evicts more than the lowest priority.
//
// The engine may know the best victims by their requests alone. If the filters accept those, they accept no better ones.
func (q *query) selectChecked(s *nodeSlot, c *NodeCase, budget *best.Budget, bestByRequests *Candidate) (Selection, error) {
	withoutQuirks(c.DryRun)
	found, err := c.selectVictims()
	if err != nil {
		return Selection{}, err
	}
	table, fits := q.cluster.engine.table, found.Status.Fits()
	aboveLowest := func(v *Victim) bool { return v.Priority > slices.Min(table.Priorities(s.index)) }
	mayCostMore := !fits && len(found.Protected) > 0 || slices.ContainsFunc(found.Victims, aboveLowest)
	misled := found.Violations > 0 || slices.Equal(found.Status.Reasons, affinityUnmet.Reasons) ||
		mayCostMore && table.MayRation(s.index, ceiling(q.preemptor.Priority, q.AnyPriority))
	if !misled {
		found.Exact = true
		return found, nil
	}

	removed := found.Victims
	if !fits {
		removed = c.potentialVictims()
	}
	test, err := c.fitTest()
	if err == nil {
		err = putBackOthers(test, removed, nil)
	}
	if err != nil {
		return Selection{}, err
	}
	if k := bestByRequests; k != nil {
		if fits, err := test.passesWithout(k.Victims); fits || err != nil {
			return Selection{Victims: k.Victims, Violations: k.Violations, Exact: !budget.CutShort}, err
		}
	}
	order := leadingCriteria(q.Orders)
	if len(order) == 0 {
		order = best.Default
	}
	if q.detailed {
		q.examination.Nodes[s.index].forgetReprieve()
	}
	return c.selectBest(order, budget)
}

// passesWithout removes victims and tests the fit. After a refusal they are back in place.
func (t *fitTest) passesWithout(victims []*Victim) (bool, error) {
	for _, v := range victims {
		if err := t.remove(v); err != nil {
			return false, err
		}
	}
	if fits, err := t.passes(); fits || err != nil {
		return fits, err
	}
	for _, v := range slices.Backward(victims) {
		if err := t.add(v); err != nil {
			return false, err
		}
	}
	return false, nil
}
