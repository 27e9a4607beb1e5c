package preemption

import (
	"context"
	"slices"
	"sort"

	"example.com/preemption/internal/score"
	"example.com/preemption/internal/victimset"
)

// The search over sets of victims, internal/victimset, proposes a plan from the numbers of
// gang_problem.go. Dry runs of all filters and the rules between tenants confirm it.

// Steps of that search for each level of the cost. A step takes some tens of nanoseconds.
const (
	defaultSetSteps = 30_000
	bestSetSteps    = 300_000
)

// searchSets returns the plan of that search, nil if it has none or the dry runs reject it. Without
// evict it has no victims.
func (q *gangQuery) searchSets(evict bool, steps int) (*gangPlan, error) {
	problem, err := q.problem(evict)
	if problem == nil || err != nil {
		return nil, err
	}

	// If not all members can be placed, those are left out that are optional and largest.
	order := q.largestFirst(q.gang.Required)
	optional := order[q.gang.Required:]
	slices.SortStableFunc(optional, q.compareSizes)
	count := len(order)
	found, ok := problem.solve(order, steps, false)
	if least := q.gang.minCount(); !ok && least < count {
		count = least - 1 + sort.Search(count-least, func(more int) bool {
			members := order[:least+more]
			plan, possible := problem.solve(members, steps/8, true)
			if possible {
				found, ok = plan, true
			}
			return !possible
		})
		if ok {
			if plan, possible := problem.solve(order[:count], steps, false); possible && plan.cost.Compare(found.cost) <= 0 {
				found = plan
			}
		}
	}
	q.noSet = evict && !ok && problem.complete
	if !ok {
		return nil, context.Cause(q.ctx)
	}
	p := q.newPlan()
	copy(p.nodes, found.nodes)
	reason := noRoom
	if q.ctx.Err() != nil {
		reason = "the search was cut short"
	}
	for _, i := range order[count:] {
		p.refused(i, reason, Status{Code: Unschedulable, Reasons: []string{reason}})
	}

	// The built-in filters take little time, so a plan that was found in time is kept.
	if ctx := q.ctx; q.sorted.builtin {
		q.setContext(context.WithoutCancel(ctx))
		defer q.setContext(ctx)
	}
	if p, err = q.confirm(p, found.evictions); err != nil || !p.starts() {
		return nil, err
	}
	sameKind := !slices.ContainsFunc(optional, func(i int) bool { return q.sorted.alike[i] != q.sorted.alike[optional[0]] })
	p.thorough = problem.complete && (count == len(order) || sameKind)
	return p, nil
}

// noRoom is why a member is left out where others are placed.
const noRoom = "no node has room for more members"

func (q *gangQuery) setContext(ctx context.Context) { q.ctx, q.tenancy().ctx = ctx, ctx }

// confirm completes a placement by those of some evictions that it needs. It returns a refusal if
// the filters, the rules between tenants or Accept reject that.
func (q *gangQuery) confirm(p *gangPlan, evictions []*eviction) (*gangPlan, error) {
	t := q.tenancy()
	defer t.clear()
	for i, n := range p.nodes {
		if n != nil {
			t.request(+1, q.gang.Members[i])
		}
	}
	t.reset(evictions)
	if b := t.plan.breach(); b.found() {
		return q.refusal(Status{Code: Unschedulable, Reasons: []string{t.plan.describe(b)}}), nil
	}
	runs, status, _, err := q.startRuns(p.nodes, t.victimsOf(evictions))
	if err != nil || !status.Fits() {
		return q.refusal(status), err
	}
	s := t.newSearch(q.trialOf(p.nodes, runs, t.victimsOf(evictions)), nil, firstPlanSteps)
	s.minimize()
	if s.err != nil {
		return nil, s.err
	}
	return q.finish(p)
}

// finish gives a placement the evictions of the tenancy, and asks Accept.
func (q *gangQuery) finish(p *gangPlan) (*gangPlan, error) {
	t := q.tenancy()
	cost := t.priceOf(t.plan.evictions)
	p.victims, p.violations = t.victimsOf(t.plan.evictions), int(cost.Violations)
	if q.cluster.hasTenants() {
		p.cost, p.borrowings = &cost, t.borrowings(p.victims)
		return q.accepted(p), nil
	}
	if len(p.victims) == 0 || q.Budgets == BudgetsRespected {
		return p.sortedFor(q, nil), nil
	}
	violating, err := q.violating()
	if err != nil {
		return nil, err
	}
	if q.Budgets == BudgetsAsUpstream {
		p.violations = 0
		for _, v := range p.victims {
			p.violations += violating[v.Pods[0]]
		}
	}
	return p.sortedFor(q, violating), nil
}

// sortedFor lists the victims as the release does, given which violate a PDB, and asks Accept.
func (p *gangPlan) sortedFor(q *gangQuery, violating map[*Pod]int) *gangPlan {
	if q.cluster.groupRelease().rules().gangVictimsAsTried {
		slices.SortStableFunc(p.victims, func(a, b *Victim) int { return compareBools(violating[b.Pods[0]] > 0, violating[a.Pods[0]] > 0) })
	}
	return q.accepted(p)
}

// findViolating counts, by the first pod of a victim, its pods that violate a PDB as kube-scheduler
// sees it: with all potential victims of the cluster charged, wherever the members go.
func (q *gangQuery) findViolating() (map[*Pod]int, error) {
	victims := q.gather(q.cluster.coveredAt)
	sortByImportance(victims, q.comparison())
	if q.interrupted {
		return nil, context.Cause(q.ctx)
	}
	return q.cluster.violatingPods(victims), nil
}

func (c *Cluster) violatingPods(victims []*Victim) map[*Pod]int {
	violating, _ := c.classify(victims)
	pods := make(map[*Pod]int, len(violating))
	for _, v := range violating {
		pods[v.Victim.Pods[0]] = v.Pods
	}
	return pods
}

// gangQuota shows the search the rules between tenants, and Eligible.
type gangQuota struct {
	problem *gangProblem
	tenancy *tenancy
	perSlot []int64 // by resource: how much of it counts as one worker
}

func (g *gangQuota) Take(unit int32)    { g.tenancy.take(g.problem.eviction(unit)) }
func (g *gangQuota) Release(unit int32) { g.tenancy.release(g.problem.eviction(unit)) }

func (g *gangQuota) Allows(unit int32) bool {
	e := g.problem.eviction(unit)
	return e != nil && g.tenancy.plan.allows(e)
}

// The terms are the claims of the preemptor's queue and its ancestors, a bit for each from the
// leaf up, and rule 7.
const termStay = 1

func termOfClaim(height int) uint64 { return 2 << min(height, 62) }

func (g *gangQuota) Shortfall(terms uint64) int64 {
	p, total := &g.tenancy.plan, int64(0)
	for height, queue := 0, p.home; queue >= 0; height, queue = height+1, p.after.Parent(queue) {
		claims := terms&termOfClaim(height) != 0
		stays := height == 0 && terms&termStay != 0
		for r, perSlot := range g.perSlot {
			if p.requested[r] == 0 {
				continue
			}
			excess := p.after.OverLimit(queue, r)
			if p.standing == inQuota && p.asked(r) && (claims || stays && p.before.OverGuarantee(queue, r) <= 0) {
				excess = max(excess, p.after.OverGuarantee(queue, r))
			}
			if excess > 0 {
				const most = 1 << 20 // workers; sums of shortfalls must not overflow
				total += min(excess/perSlot, most)*victimset.Slot + score.Share(victimset.Slot, excess%perSlot, perSlot)
			}
		}
	}
	return total
}
