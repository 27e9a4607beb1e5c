package preemption

import (
	"context"
	"slices"
)

// A finding is the result of an attempt: a plan, a refusal or neither, and what that proves.
type finding struct {
	plan  *gangPlan
	proof proof
}

type proof uint8

const (
	provedNothing proof = iota
	// provedCounted: the search over sets could express every constraint, so placing members one by
	// one would do no better.
	provedCounted
	// provedBest: no plan is better. For a refusal, that means that there is no plan.
	provedBest
)

// findingOf turns a plan into a finding. The plan is proved the best if it is exact, or places all
// members without victims.
func findingOf(p *gangPlan, err error) (finding, error) {
	if err == nil && p != nil && (p.exact || p.placesAllWithoutVictims()) {
		return finding{p, provedBest}, nil
	}
	return finding{plan: p}, err
}

// A gangChain is one run through the attempts.
type gangChain struct {
	*gangQuery
	best, evict, tenants bool
	custom               Placer

	bestPlan *gangPlan // the best so far
	counted  bool      // an attempt has proved provedCounted
	// triedRoles keeps roleByRole from running twice where two lists are joined.
	triedRoles bool
}

func (c *gangChain) hasStartingPlan() bool { return c.bestPlan != nil && c.bestPlan.canStart() }
func (c *gangChain) placesAll() bool {
	return c.hasStartingPlan() && !slices.Contains(c.bestPlan.nodes, nil)
}

// run returns the best plan of the attempts, or a refusal.
func (c *gangChain) run() (*gangPlan, error) {
	c.tenants = c.cluster.hasTenants()
	for _, attempt := range c.attempts() {
		if !attempt.runs(c) {
			continue
		}
		f, err := attempt.try(c)
		if err == nil {
			f, err = c.keepIfBetter(attempt.name, f)
		}
		switch ended := c.ctx.Err() != nil; {
		case err == nil && f.proof == provedBest:
			return c.bestPlan, nil
		case ended && c.bestPlan != nil:
			return c.bestPlan, nil
		case err != nil:
			return nil, err
		}
	}
	if c.bestPlan == nil {
		return c.refusal(unschedulable(noRoom)), context.Cause(c.ctx)
	}
	return c.bestPlan, nil
}

// keepIfBetter keeps an attempt's plan if it is the best so far and passes the last check. It returns the
// finding, or an empty one if the plan fails that check.
func (c *gangChain) keepIfBetter(attempt string, f finding) (finding, error) {
	p, exact := f.plan, f.proof == provedBest
	switch {
	case p == nil:
	case !p.canStart():
		if c.explainsBetter(p) {
			c.bestPlan = p
		}
		c.bestPlan.exact = exact && !c.hasStartingPlan()
	case exact || c.beatsBestPlan(p):
		if passes, err := c.passesFinalCheck(attempt, p); err != nil || !passes {
			return finding{}, err
		}
		c.bestPlan, p.exact = p, exact
	}
	c.counted = c.counted || f.proof == provedCounted
	return f, nil
}

// beatsBestPlan reports whether a plan is to replace the best one so far.
func (c *gangChain) beatsBestPlan(p *gangPlan) bool {
	if c.bestPlan == nil || c.better(p, c.bestPlan) {
		return true
	}
	return c.winsTies(p) && !c.better(c.bestPlan, p)
}

// explainsBetter reports whether a refusal is to replace the result so far. It never replaces a
// plan with which the gang starts.
func (c *gangChain) explainsBetter(refusal *gangPlan) bool {
	if c.bestPlan == nil || c.bestPlan.unexplained() {
		return true
	}
	return !c.hasStartingPlan() && !refusal.unexplained() && c.winsTies(refusal)
}

// winsTies reports whether a plan replaces the best one so far if both are equally good. The first
// stays, except that BestPlacement prefers its own plans to a placer's, since they say more about
// what is in the way.
func (c *gangChain) winsTies(p *gangPlan) bool {
	return c.best && c.evict && c.bestPlan.given && !p.given
}

// passesFinalCheck applies [tenancy.check] to a plan, unless that is kube-scheduler's own.
func (q *gangQuery) passesFinalCheck(attempt string, p *gangPlan) (bool, error) {
	if q.upstream {
		return true, nil
	}
	defer q.ignoreCancellation()()
	t := q.tenancy()
	defer t.plan.Clear()
	t.request(+1, p.members()...)
	return t.check(attempt, q.gang.Members, p.nodes, p.victims, func() (Status, error) {
		_, status, _, err := q.startRuns(p.nodes, p.victims)
		return status, err
	})
}

// ignoreCancellation lets a plan that was found in time be confirmed after the context's end, if the
// filters are the built-in ones, which take little time. It returns what undoes that.
func (q *gangQuery) ignoreCancellation() (undo func()) {
	ctx := q.ctx
	if q.sorted.builtin {
		q.setContext(context.WithoutCancel(ctx))
	}
	return func() { q.setContext(ctx) }
}

func (q *gangQuery) setContext(ctx context.Context) { q.ctx, q.tenancy().ctx = ctx, ctx }

// betterOf returns the better of two plans, of equals the first. That may be nil.
func (q *gangQuery) betterOf(first, second *gangPlan) *gangPlan {
	if first == nil || q.better(second, first) {
		return second
	}
	return first
}
