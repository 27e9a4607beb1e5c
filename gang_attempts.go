package preemption

import (
	"context"
	"slices"
)

// Both planners are one chain of attempts. The table says which run; the best plan of those that
// pass [tenancy.check] is the answer. The chain ends at a plan that is proved the best, and when the
// context ends.
//
// BestPlacement runs the default planner's attempts too. They are quick, so there is a plan if the
// context ends, and it is never the worse of the two.
var gangAttempts = []gangAttempt{
	// Without evictions.
	{"placing as it is", (*gangChain).placeAsIs, func(c *gangChain) bool { return !c.evict }},
	{"placing by counting", searchingSets(bestSetSteps, false), func(c *gangChain) bool {
		return !c.evict && c.best && !(c.sorted.local && len(c.sorted.byKind()) == 1) // else the first is exact
	}},

	// With evictions, the one attempt that mostly ends the chain at once.
	{"the exact search", (*gangChain).exactly, func(c *gangChain) bool { return c.evict && c.best && !c.tenants }},

	// The default planner.
	{"kube-scheduler's method", (*gangChain).asUpstream, func(c *gangChain) bool { return c.evict && !c.tenants }},
	{"a short search over sets", searchingSets(defaultSetSteps, false), (*gangChain).searches},
	{"the same, asking Accept", searchingSets(defaultSetSteps, true), func(c *gangChain) bool {
		return c.searches() && c.vetoed
	}},
	{"first victims, member by member", placingOneByOne(false), func(c *gangChain) bool {
		return c.searches() && !(c.counted && (c.starts() || !c.tenants)) // with tenants it has the reasons
	}},
	{"kube-scheduler's method among tenants", (*gangChain).asUpstreamIfLegal, func(c *gangChain) bool {
		return c.searches() && c.tenants && !c.placesAll()
	}},
	{"first victims on the placer's nodes", reclaimingAtPlacer(false), (*gangChain).asksPlacer},

	// BestPlacement.
	{"all plans", (*gangChain).allPlans, func(c *gangChain) bool {
		return c.evict && c.best && c.tenants && c.cluster.small()
	}},
	{"best victims for one member", placingOneByOne(true), func(c *gangChain) bool {
		return c.evict && c.best && c.tenants && len(c.gang.Members) == 1
	}},
	{"the search over sets", searchingSets(bestSetSteps, false), func(c *gangChain) bool { return c.evict && c.best }},
	{"the same, asking Accept", searchingSets(bestSetSteps, true), func(c *gangChain) bool {
		return c.evict && c.best && c.vetoed
	}},
	{"best victims, member by member", placingOneByOne(true), func(c *gangChain) bool {
		return c.evict && c.best && !(c.counted && c.starts()) && !(c.tenants && len(c.gang.Members) == 1)
	}},
	{"best victims on the placer's nodes", reclaimingAtPlacer(true), func(c *gangChain) bool {
		return c.best && c.asksPlacer()
	}},
}

// A gangAttempt is one way to a plan.
type gangAttempt struct {
	name string
	try  func(*gangChain) (finding, error)
	runs func(*gangChain) bool
}

// A finding is the result of an attempt: a plan, a refusal or neither, and what that proves.
type finding struct {
	plan  *gangPlan
	proof proof
}

type proof uint8

const (
	provedNothing proof = iota
	// provedCounted: the numbers of the search over sets held every constraint, so placing members one
	// by one would do no better.
	provedCounted
	// provedBest: no plan is better; of a refusal, there is none.
	provedBest
)

// found is the finding of an attempt whose plan says whether it is exact.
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
}

func (c *gangChain) starts() bool    { return c.leader != nil && c.leader.starts() }
func (c *gangChain) placesAll() bool { return c.starts() && !slices.Contains(c.leader.nodes, nil) }

// searches reports whether the default planner's searches run. With tenants they are its method.
// Without, they only make up for a placer that knows nothing of respected PDBs and Accept.
func (c *gangChain) searches() bool {
	switch {
	case !c.evict:
		return false
	case c.tenants:
		return c.best || c.custom == nil
	}
	return (c.Budgets == BudgetsRespected || c.Accept != nil) && c.custom == nil && !c.placesAll()
}

func (c *gangChain) asksPlacer() bool { return c.evict && c.tenants && c.custom != nil }

// run returns the best plan of the attempts, or a refusal.
func (c *gangChain) run() (*gangPlan, error) {
	c.tenants = c.cluster.hasTenants()
	for _, attempt := range gangAttempts {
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

// yields reports whether the leader gives way to a plan that is as good. Of equals the first stays,
// but BestPlacement prefers its own to a placer's, since they say more of what is in the way.
func (c *gangChain) yields(p *gangPlan) bool { return c.best && c.evict && c.leader.given && !p.given }

// take makes an attempt's plan the leader if it is better and passes the last check. A refusal needs
// a reason to stay. It returns what is left of the finding.
func (c *gangChain) take(attempt string, f finding) (finding, error) {
	p, exact := f.plan, f.proof == provedBest
	switch {
	case p == nil:
	case !p.starts():
		if c.leader == nil || c.leader.unexplained() || !c.starts() && c.yields(p) && !p.unexplained() {
			c.leader = p
		}
		c.leader.exact = exact && !c.starts()
	case c.leader == nil || exact || c.better(p, c.leader) || c.yields(p) && !c.better(c.leader, p):
		if passes, err := c.passes(attempt, p); err != nil || !passes {
			return finding{}, err
		}
		c.leader, p.exact = p, exact
	}
	c.counted = c.counted || f.proof == provedCounted
	return f, nil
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
