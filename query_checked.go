package preemption

import (
	"slices"

	"example.com/preemption/internal/best"
)

// selectChecked is the reprieve, except where that may have been misled. There it takes the best victims. That is so if
// the reprieve violates a PDB, or has removed a lower pod that the preemptor needs for its affinity. It is also so if a PDB
// allows only some of the node's evictions, and the reprieve refuses the node or evicts more than the lowest priority.
// A custom Compare keeps its say unless the search saves a violation.
//
// The engine may know the best victims by their requests alone. If the filters accept those, they accept no better ones.
func (q *query) selectChecked(slot *nodeSlot, c *NodeCase, budget *best.Budget, bestByRequests *Candidate) (Selection, error) {
	withoutQuirks(c.DryRun)
	found, err := c.selectVictims()
	if err != nil {
		return Selection{}, err
	}
	table, fits := q.cluster.engine.table, found.Status.Fits()
	aboveLowest := func(v *Victim) bool { return v.Priority > slices.Min(table.Priorities(slot.index)) }
	mayCostMore := !fits && len(found.Protected) > 0 || slices.ContainsFunc(found.Victims, aboveLowest)
	misled := found.Violations > 0 || slices.Equal(found.Status.Reasons, affinityUnmet.Reasons) ||
		mayCostMore && table.MayRation(slot.index, ceiling(q.preemptor.Priority, q.AnyPriority))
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
	s, err := q.selectBestInstead(c, test, budget, bestByRequests)
	if err == nil && fits && s.Status.Fits() && q.overrulesCompare(s, found, budget) {
		found.Exact = s.Exact
		return found, nil
	}
	if q.detailed {
		q.examination.Nodes[slot.index].forgetReprieve()
	}
	return s, err
}

// overrulesCompare reports whether the best victims violate as many PDBs as the reprieve's, and Compare would rather keep them.
//
// An unfinished search may get more steps later, and end with such victims. The engine would by then have ruled out other
// nodes against this one. So until then its victims are taken only to save a violation that no better set would give up.
func (q *query) overrulesCompare(searched, reprieved Selection, budget *best.Budget) bool {
	if q.Compare == nil {
		return false
	}
	savesViolation := searched.Violations < reprieved.Violations
	if !searched.Exact && budget.Steps < best.NodeSteps {
		return !savesViolation || q.searchOrder()[0] != best.Violations
	}
	if savesViolation {
		return false
	}
	ranked := func(s Selection) []*Victim {
		victims := slices.Clone(s.Victims)
		sortByImportance(victims, q.Compare)
		return victims
	}
	return slices.CompareFunc(ranked(searched), ranked(reprieved), q.Compare) > 0
}

// selectBestInstead searches for the best victims, given a fit test with every pod in place.
func (q *query) selectBestInstead(c *NodeCase, test *fitTest, budget *best.Budget, bestByRequests *Candidate) (Selection, error) {
	if k := bestByRequests; k != nil {
		if fits, err := test.passesWithout(k.Victims); fits || err != nil {
			return Selection{Victims: k.Victims, Violations: k.Violations, Exact: !budget.CutShort}, err
		}
	}
	return c.selectBest(q.searchOrder(), budget)
}

// searchOrder returns the built-in orders that Orders begins with, or the default ones if a custom order comes first.
func (q *query) searchOrder() []best.Criterion {
	if order := leadingCriteria(q.Orders); len(order) > 0 {
		return order
	}
	return best.Default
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
