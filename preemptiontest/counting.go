package preemptiontest

import (
	"context"
	"fmt"
	"slices"

	"example.com/preemption"
	"example.com/preemption/internal/waiting"
)

// countingFilter shows its filters a view that counts some nominees, whichever view a check has made.
type countingFilter struct {
	preemption.Filter
	counted waiting.Counted[*preemption.Pod]
}

type countingView struct {
	overlay
	waiting.Counted[*preemption.Pod]
}

func (f countingFilter) Prepare(p *preemption.Pod, view preemption.View) (preemption.Prepared, error) {
	return f.Filter.Prepare(p, countingView{overlay{View: view}, f.counted})
}

// checkCounting checks a decision of CountNominees as an ordinary one, with filters that count those nominees.
func checkCounting(c *preemption.Cluster, budgets []*preemption.PodDisruptionBudget, p *preemption.Pod, r *preemption.Result, s Settings) error {
	e, ctx := &s.Evaluator, context.Background()
	nominees := e.CountedNominees(ctx, c, p)
	e.CountNominees = false
	if r.Outcome == preemption.OutcomePreempt && len(r.Victims) == 0 {
		if len(nominees) == 0 || !slices.Equal(r.Waiting, nominees) || len(r.Delete) > 0 {
			return fmt.Errorf("preemptor %s: it waits for %v and evicts %v, but the counted nominees are %v", p, r.Waiting, r.Delete, nominees)
		}
		fit := *r
		fit.Outcome, fit.Waiting = preemption.OutcomeFits, nil
		r = &fit
	} else if len(nominees) == 0 || r.Outcome == preemption.OutcomeFits {
		return CheckResult(c, budgets, p, r, s)
	}
	for n, err := range e.Fitting(ctx, c, p) {
		if err == nil {
			return fmt.Errorf("preemptor %s: it fits on node %s before any nominee has started", p, n.Name)
		}
	}
	if e.Filters == nil {
		e.Filters = preemption.DefaultFilters()
	}
	counting := countingFilter{preemption.All(e.Filters...), waiting.Counted[*preemption.Pod]{}}
	for _, nominee := range nominees {
		counting.counted[nominee] = true
	}
	e.Filters = []preemption.Filter{counting}
	return CheckResult(c, budgets, p, r, s)
}
