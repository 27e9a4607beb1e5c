package preemption

import (
	"slices"

	"example.com/preemption/internal/score"
)

// Could a gang that is refused start with fewer members? Whether a nominee yields to a gang depends
// on what all its members request together. So an optional member beyond the guarantee could cost
// the others their claim against a borrowing nominee.
//
// This file enumerates the subsets of members to which more nominees yield, and makes a whole
// decision for each. The largest subset with a plan wins, and of equally large ones the cheapest.
// Other subsets have no better claim than the whole gang, so they are left to the planner. With
// many optional members only one subset is tried, so a plan may be missed.

// maxOptionalForAllSubsets bounds the subsets, each of which takes a decision: five optional members
// give 31. A gang with more of them tries only its minimum with the smallest optional members.
const maxOptionalForAllSubsets = 5

// decideForSubsets returns the best plan of a subset to which more nominees yield than to the whole gang. If there is none,
// it returns the refusal of the whole gang.
func (q *gangQuery) decideForSubsets(refusal *gangPlan) (*GangResult, error) {
	g, c := q.gang, q.cluster
	if g.minCount() == len(g.Members) || len(c.queues.list) == 0 || len(c.nominations) == 0 {
		return q.unhelpful(refusal)
	}
	subsets, proved, err := q.subsetsToTry()
	if err != nil {
		return nil, err
	}
	var best *GangResult
	for _, subset := range subsets {
		if best != nil && len(subset.Members) < len(best.Assignments) {
			break
		}
		r, err := q.preemptGroupOnce(q.ctx, c, subset, q.plannerSettings, q.effort)
		if best != nil && q.endsEarly(err) {
			proved = false
			break
		}
		if err != nil {
			return nil, err
		}
		proved = proved && r.Exact
		if (r.Outcome == OutcomeFits || r.Outcome == OutcomePreempt) && (best == nil || q.cheaper(r, best)) {
			best = r
		}
	}
	if best == nil {
		q.cutShort, refusal.exact = q.cutShort || !proved, refusal.exact && proved
		return q.unhelpful(refusal)
	}
	best.Exact = refusal.exact && proved
	return q.asWholeGang(best), nil
}

func (q *gangQuery) cheaper(a, b *GangResult) bool {
	cost := func(r *GangResult) score.Plan {
		return q.costOf(&gangPlan{victims: r.Victims, violations: r.Violations})
	}
	return cost(a).Compare(cost(b)) < 0
}

// subsetsToTry returns the subsets to which more nominees yield, the largest first, and whether these are surely all.
func (q *gangQuery) subsetsToTry() (subsets []*Gang, all bool, err error) {
	g := q.gang
	add := func(members []int) error {
		if subset := q.subsetOf(members); q.displacesMore(subset) {
			subsets = append(subsets, subset)
		}
		return nil
	}
	if len(g.Members)-g.Required <= maxOptionalForAllSubsets {
		for count := len(g.Members) - 1; count >= g.minCount() && err == nil; count-- {
			err = q.forEachMemberSubset(upTo(g.Required), g.Required, count, add)
		}
		return subsets, true, err
	}
	err = add(slices.Sorted(slices.Values(q.smallestOptionalFirst()[:g.minCount()])))
	return subsets, len(subsets) == 0 && !q.otherMinimumMayDisplaceMore(), err
}

// otherMinimumMayDisplaceMore reports whether other optional members than the smallest may have a better claim. That
// needs them to differ, and the required members to have such a claim with one of them.
func (q *gangQuery) otherMinimumMayDisplaceMore() bool {
	required := q.gang.Required
	return !q.optionalAlike() && slices.ContainsFunc(q.filterSet.membersByKind(), func(kind []int) bool {
		last := kind[len(kind)-1]
		return last >= required && q.displacesMore(q.subsetOf(append(upTo(required), last)))
	})
}

// subsetOf returns a gang that needs all of these members.
func (q *gangQuery) subsetOf(members []int) *Gang {
	subset := *q.gang
	subset.Members, subset.MinCount = nil, 0
	for _, i := range members {
		subset.Members = append(subset.Members, q.gang.Members[i])
	}
	return &subset
}

// displacesMore reports whether a nominee that holds its place against the whole gang yields to a subset.
func (q *gangQuery) displacesMore(subset *Gang) bool {
	holds := func(p *Pod) bool { return !q.tenancy().verdicts[p] && !q.filterSet.isMember(p) }
	return slices.ContainsFunc(q.newTenancy(q.ctx, q.cluster, subset).yielding, holds)
}

// asWholeGang turns the result of a subset into that of the gang, whose other members get no place.
func (q *gangQuery) asWholeGang(r *GangResult) *GangResult {
	p := q.refusal(unschedulable("with it the gang could not take the place of a nominated pod"))
	assignments, placed := q.newResult(r.Outcome, "").Assignments, r.Assignments
	for i := range assignments {
		if len(placed) > 0 && placed[0].Pod == assignments[i].Pod {
			assignments[i], p.nodes[i], placed = placed[0], placed[0].Node, placed[1:]
		} else {
			assignments[i].Reason = p.reasons[i]
		}
	}
	r.Gang, r.Assignments = q.gang, assignments
	r.ClearNominations = append(slices.DeleteFunc(r.ClearNominations, q.filterSet.isMember), q.unplacedNominatedMembers(p)...)
	return r
}
