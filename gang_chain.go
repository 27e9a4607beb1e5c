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

// found turns a plan into a finding. The plan is proved the best if it is exact, or places all
// members without victims.
func found(p *gangPlan, err error) (finding, error) {
	if err == nil && p != nil && (p.exact || p.free()) {
		return finding{p, provedBest}, nil
	}
	return finding{plan: p}, err
}

// A gangChain is one run through the attempts.
type gangChain struct {
	*gangQuery
	best, evict, tenants bool
	custom               Placer

	leader  *gangPlan // the best so far
	counted bool      // an attempt has proved provedCounted
	// triedRoles keeps roleByRole from running twice where two lists are joined.
	triedRoles bool
}

func (c *gangChain) starts() bool    { return c.leader != nil && c.leader.starts() }
func (c *gangChain) placesAll() bool { return c.starts() && !slices.Contains(c.leader.nodes, nil) }

// run returns the best plan of the attempts, or a refusal.
func (c *gangChain) run() (*gangPlan, error) {
	c.tenants = c.cluster.hasTenants()
	for _, attempt := range c.attempts() {
		if !attempt.runs(c) {
			continue
		}
		f, err := attempt.try(c)
		if err == nil {
			f, err = c.take(attempt.name, f)
		}
		switch ended := c.ctx.Err() != nil; {
		case err == nil && f.proof == provedBest:
			return c.leader, nil
		case ended && c.leader != nil:
			return c.leader, nil
		case err != nil:
			return nil, err
		}
	}
	if c.leader == nil {
		return c.refusal(unschedulable(noRoom)), context.Cause(c.ctx)
	}
	return c.leader, nil
}

// take keeps an attempt's plan if it is the best so far and passes the last check. It returns the
// finding, or an empty one if the plan fails that check.
func (c *gangChain) take(attempt string, f finding) (finding, error) {
	p, exact := f.plan, f.proof == provedBest
	switch {
	case p == nil:
	case !p.starts():
		if c.explainsBetter(p) {
			c.leader = p
		}
		c.leader.exact = exact && !c.starts()
	case exact || c.beatsLeader(p):
		if passes, err := c.passes(attempt, p); err != nil || !passes {
			return finding{}, err
		}
		c.leader, p.exact = p, exact
	}
	c.counted = c.counted || f.proof == provedCounted
	return f, nil
}

// beatsLeader reports whether a plan is to replace the best one so far.
func (c *gangChain) beatsLeader(p *gangPlan) bool {
	if c.leader == nil || c.better(p, c.leader) {
		return true
	}
	return c.winsTies(p) && !c.better(c.leader, p)
}

// explainsBetter reports whether a refusal is to replace the result so far. It never replaces a
// plan with which the gang starts.
func (c *gangChain) explainsBetter(refusal *gangPlan) bool {
	if c.leader == nil || c.leader.unexplained() {
		return true
	}
	return !c.starts() && !refusal.unexplained() && c.winsTies(refusal)
}

// winsTies reports whether a plan replaces the best one so far if both are equally good. The first
// stays, except that BestPlacement prefers its own plans to a placer's, since they say more about
// what is in the way.
func (c *gangChain) winsTies(p *gangPlan) bool {
	return c.best && c.evict && c.leader.given && !p.given
}

// passes applies [tenancy.check] to a plan, unless that is kube-scheduler's own.
func (q *gangQuery) passes(attempt string, p *gangPlan) (bool, error) {
	if q.upstream {
		return true, nil
	}
	defer q.outlastContext()()
	t := q.tenancy()
	defer t.plan.Clear()
	t.request(+1, p.members()...)
	return t.check(attempt, q.gang.Members, p.nodes, p.victims, func() (Status, error) {
		_, status, _, err := q.startRuns(p.nodes, p.victims)
		return status, err
	})
}

// outlastContext lets a plan that was found in time be confirmed after the context's end, if the
// filters are the built-in ones, which take little time. It returns what undoes that.
func (q *gangQuery) outlastContext() (undo func()) {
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
