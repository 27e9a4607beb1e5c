package preemption

import "slices"

// Whether a nominee yields to a gang depends on what all its members request together. So an optional member beyond
// the guarantee could cost the others their claim against a borrowing nominee.

// askForMinimum returns a plan for the gang's minimum alone, if nominees that hold against the whole gang yield to
// that. Otherwise it returns the refusal of the whole gang, which is then not proved.
func (q *gangQuery) askForMinimum(refusal *gangPlan, planner Planner) (*GangResult, error) {
	g, c := q.gang, q.cluster
	if g.minCount() == len(g.Members) || len(c.queues.list) == 0 || len(c.nominations) == 0 {
		return q.unhelpful(refusal)
	}
	chosen := slices.Sorted(slices.Values(q.smallestOptionalFirst()[:g.minCount()]))
	minimum := *g
	minimum.Members, minimum.MinCount = nil, 0
	for _, i := range chosen {
		minimum.Members = append(minimum.Members, g.Members[i])
	}
	if !q.optionalMembersMatter(&minimum) {
		return q.unhelpful(refusal)
	}

	small, err := q.newGangQuery(q.ctx, c, &minimum)
	if err != nil {
		return nil, err
	}
	r, err := small.decide(planner)
	if err != nil {
		return nil, err
	}
	if r.Outcome != OutcomeFits && r.Outcome != OutcomePreempt {
		q.cutShort, refusal.exact = true, false
		return q.unhelpful(refusal)
	}

	p := q.refusal(unschedulable("with it the gang could not take the place of a nominated pod"))
	assignments := q.newResult(r.Outcome, "").Assignments
	for i := range assignments {
		assignments[i].Reason = p.reasons[i]
	}
	for k, i := range chosen {
		assignments[i], p.nodes[i] = r.Assignments[k], r.Assignments[k].Node
	}
	r.Gang, r.Assignments, r.Exact = g, assignments, false
	r.ClearNominations = append(slices.DeleteFunc(r.ClearNominations, q.sorted.isMember), q.leftOut(p)...)
	return r, nil
}

// optionalMembersMatter reports whether a nominee that holds against the whole gang may yield to a part of it. If
// the optional members are alike, the minimum has the best claim of all parts. If they differ, another choice of them
// may have a better one, so the required members are asked too, with each kind of optional member.
func (q *gangQuery) optionalMembersMatter(minimum *Gang) bool {
	g, parts := q.gang, []*Gang{minimum}
	for _, kind := range listByFirst(q.sorted.alike) {
		if last := kind[len(kind)-1]; last >= g.Required && !q.optionalAlike() {
			part := *g
			part.Members = append(slices.Clone(g.Members[:g.Required]), g.Members[last])
			parts = append(parts, &part)
		}
	}
	holds := func(p *Pod) bool { return !q.tenancy().verdicts[p] && !q.sorted.isMember(p) }
	return slices.ContainsFunc(parts, func(part *Gang) bool {
		return slices.ContainsFunc(q.newTenancy(q.ctx, q.cluster, part).yielding, holds)
	})
}
