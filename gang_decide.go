package preemption

import (
	"context"
	"sync"
)

// decide is [Evaluator.PreemptGroup] for a valid gang: does it fit, may it evict, and whom?
func (q *gangQuery) decide(planner Planner) (*GangResult, error) {
	if r, err := q.waitForMoves(); r != nil || err != nil {
		return r, err
	}
	q.asIs = sync.OnceValues(func() (*gangPlan, error) { return planner.plan(q, false) })
	if planner.placer() != nil || q.mayFitAsIs() {
		p, err := q.asIs()
		if err != nil {
			return nil, err
		}
		if p.free() {
			return q.resultOf(p)
		}
	}
	if r, err := q.withoutEvicting(); r != nil || err != nil {
		return r, err
	}
	p, err := planner.plan(q, true)
	switch {
	case err != nil:
		return nil, err
	case !p.starts():
		return q.askForMinimum(p, planner)
	case len(p.victims) == 0: // some members fit, and evictions would place no more
		p, err = q.preferredAsIs(p)
	default:
		p, err = q.refined(p, planner)
	}
	if err != nil {
		return nil, err
	}
	return q.resultOf(p)
}

// refined improves a plan in what its cost does not measure. kube-scheduler's own answer stays, and so do the nodes
// that a custom placer has chosen.
func (q *gangQuery) refined(p *gangPlan, planner Planner) (*gangPlan, error) {
	if q.ctx.Err() != nil || q.upstream && !q.cluster.beyondUpstream() {
		return p, nil
	}
	defer q.outlastContext()()
	p, err := q.sparingPinned(p)
	if err != nil || planner.placer() != nil {
		return p, err
	}
	return q.startingEarly(p)
}

// withoutEvicting returns the result of a gang that has to wait or can evict nobody, and nil for any other.
func (q *gangQuery) withoutEvicting() (*GangResult, error) {
	rules, mayPreempt := q.cluster.groupRelease().rules(), q.gang.mayPreempt()
	leaving, err := q.leaving()
	switch {
	case err != nil:
		return nil, err
	case (mayPreempt || rules.gangsWaitFirst) && len(leaving) > 0:
		r := q.newResult(OutcomeWaiting, ReasonOngoing)
		r.Waiting = byImportance(leaving)
		if r.Ready, err = q.ready(q.nominatedNodes()); err != nil {
			return nil, err
		}
		return r, nil
	case !mayPreempt:
		return q.fitsOr(q.newResult(OutcomeIneligible, ReasonNever))
	case !q.cluster.hasTenants() && !q.hasVictims():
		r := q.newResult(OutcomeUnhelpful, ReasonNoGangVictims)
		r.Code = Unschedulable
		if rules.gangsGiveUp {
			r.Code = Unresolvable
		}
		return q.fitsOr(r)
	}
	return nil, nil
}

// fitsOr returns that the gang fits if it can start without evictions, and otherwise the refusal.
func (q *gangQuery) fitsOr(refusal *GangResult) (*GangResult, error) {
	p, err := q.asIs()
	switch {
	case err != nil:
		return nil, err
	case q.interrupted:
		return nil, context.Cause(q.ctx)
	case p.starts():
		return q.resultOf(p)
	case refusal.Outcome == OutcomeUnhelpful:
		q.refuse(refusal, p)
	}
	return refusal, nil
}

// unhelpful returns the result for a planner's refusal.
func (q *gangQuery) unhelpful(refusal *gangPlan) (*GangResult, error) {
	if q.ctx.Err() != nil {
		return nil, context.Cause(q.ctx) // it is not known that there is no plan
	}
	r := q.newResult(OutcomeUnhelpful, refusal.status.Message())
	r.Code = refusal.status.Code
	q.refuse(r, refusal)
	if refusal.exact || q.upstream || q.gang.minCount() == len(q.gang.Members) {
		return r, nil
	}

	// Enough members may fit as it is, if all plans for more of them were vetoed or illegal.
	p, err := q.asIs()
	switch {
	case err != nil:
		return nil, err
	case !p.starts():
		return r, nil
	}
	p.exact = false
	return q.resultOf(p)
}
