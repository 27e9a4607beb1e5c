package preemption

import "context"

// This file lets a gang follow the steps of revision.go.

// planGang is the search of a revision for PreemptGroup. The default planner charges all potential victims to their
// PDBs, so it misjudges which spare replicas may go. If its plan would be dropped, it plans again within what the
// PDBs allow. That attempt comes second, because it hands out the allowed evictions beforehand and so misses plans too.
// Each has steps of its own, or a long first pass would cost an outage.
func (v *revision) planGang(ctx context.Context, c *Cluster, g *Gang, planner plannerSettings) (*GangResult, error) {
	r, err := v.pass.preemptGroupOnce(ctx, c, g, planner, newGangEffort())
	mayMisjudge := !planner.seeksBest && c.budgets.count() > 0 && v.pass.Budgets != BudgetsRespected
	if err != nil || !mayMisjudge || r.Outcome != OutcomePreempt || v.accepts(r.candidate()) {
		return r, err
	}
	respecting := v.pass.clone()
	respecting.Budgets = BudgetsRespected
	r, err = respecting.preemptGroupOnce(ctx, c, g, planner, newGangEffort())
	if err != nil {
		return nil, err
	}
	r.Budgets = v.pass.Budgets // CommitGroup keeps to the caller's policy
	return r, nil
}

func (r *GangResult) candidate() *Candidate {
	return &Candidate{Victims: r.Victims, Violations: r.Violations}
}

func (r *GangResult) summarize() summary {
	return summary{Candidate: *r.candidate(), placed: r.placed(), exact: r.Exact}
}

func (r *GangResult) amend(s summary) { r.Exact, r.decidedBy = s.exact, s.reason }
