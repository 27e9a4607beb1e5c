package preemption

import (
	"context"
	"slices"
	"sort"

	"example.com/preemption/internal/reclaim"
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
		p.refused(i, reason, unschedulable(reason))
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
	defer t.plan.Clear()
	for i, n := range p.nodes {
		if n != nil {
			t.request(+1, q.gang.Members[i])
		}
	}
	t.plan.Reset(evictions)
	if b := t.plan.Breach(); b.Found() {
		return q.refusal(t.breachStatus(b)), nil
	}
	runs, status, _, err := q.startRuns(p.nodes, t.victimsOf(evictions))
	if err != nil || !status.Fits() {
		return q.refusal(status), err
	}
	s := reclaim.Search{Plan: t.plan, Cluster: t, Room: tenantRoom{t, q.trialOf(p.nodes, runs, t.victimsOf(evictions))}}
	s.Minimize()
	if s.Err != nil {
		return nil, s.Err
	}
	return q.finish(p)
}

// finish gives a placement the evictions of the tenancy, and asks Accept.
func (q *gangQuery) finish(p *gangPlan) (*gangPlan, error) {
	p.victims = q.tenancy().victimsOf(q.tenancy().plan.Evictions)
	if err := q.countViolations(p); err != nil {
		return nil, err
	}
	return q.accepted(p), nil
}

// countViolations counts those of a plan's running pods, as the policy says. Without tenants it lists
// the victims as the release does.
func (q *gangQuery) countViolations(p *gangPlan) error {
	c := q.cluster
	p.violations = c.violationsBy(p.victims)
	if c.hasTenants() || len(p.victims) == 0 || q.Budgets == BudgetsRespected {
		return nil
	}
	violating, err := q.violating()
	if err != nil {
		return err
	}
	if q.Budgets == BudgetsAsUpstream {
		p.violations = 0
		for _, v := range p.victims {
			p.violations += violating[v.Pods[0]]
		}
	}
	if c.groupRelease().rules().gangVictimsAsTried {
		slices.SortStableFunc(p.victims, func(a, b *Victim) int {
			return compareBools(violating[b.Pods[0]] > 0, violating[a.Pods[0]] > 0)
		})
	}
	return nil
}

// findViolating counts, by the first pod of a victim, its running pods that violate a PDB as
// kube-scheduler sees it: with all potential victims of the cluster charged, wherever the members go.
func (q *gangQuery) findViolating() (map[*Pod]int, error) {
	victims := q.gather(q.cluster.coveredAt)
	sortByImportance(victims, q.comparison())
	if q.interrupted {
		return nil, context.Cause(q.ctx)
	}
	running := q.cluster.violatingPods(withoutTerminating(victims))
	violating := make(map[*Pod]int, len(running))
	for _, v := range victims {
		if part := runningPart(v); len(part.Pods) > 0 && running[part.Pods[0]] > 0 {
			violating[v.Pods[0]] = running[part.Pods[0]]
		}
	}
	return violating, nil
}

func (c *Cluster) violatingPods(victims []*Victim) map[*Pod]int {
	violating, _ := c.classify(victims)
	pods := make(map[*Pod]int, len(violating))
	for _, v := range violating {
		pods[v.Victim.Pods[0]] = v.Pods
	}
	return pods
}
