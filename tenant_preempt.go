package preemption

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"example.com/preemption/internal/best"
	"example.com/preemption/internal/score"
)

// podArbiter is the [arbiter] for one pod in a cluster with tenants.
type podArbiter struct {
	fixed   *tenancy  // never searched with, so that workers may read it
	workers sync.Pool // of *tenancy
	limit   Status
}

// newArbiter returns nil for a cluster without tenants.
func (e *Evaluator) newArbiter(ctx context.Context, c *Cluster, preemptor *Pod) arbiter {
	if !c.hasTenants() {
		return nil
	}
	begin := func() *tenancy {
		t := e.newTenancy(ctx, c, preemptor.Priority, preemptor)
		t.reordered = !slices.Equal(leadingCriteria(e.Orders), best.Default)
		t.byCost = slices.Contains(leadingCriteria(e.Orders), best.Cost)
		t.request(+1, preemptor)
		t.surveyLeaves(t.small)
		return t
	}
	a := &podArbiter{fixed: begin()}
	a.workers.New = func() any { return begin() }
	if b := a.fixed.plan.limit(); b.found() {
		a.limit = Status{Code: Unschedulable, Reasons: []string{a.fixed.plan.describe(b)}}
	}
	return a
}

func (a *podArbiter) overLimit() Status { return a.limit }

func (a *podArbiter) selectOn(test *fitTest, node int, prepared Prepared) (Selection, error) {
	t := a.workers.Get().(*tenancy)
	var compare func(a, b score.Plan) int
	steps := firstPlanSteps
	if t.evaluator.Victims == VictimsBest {
		compare, steps = t.comparePlans(), bestPlanSteps
	}
	s := t.searchNode(test, node, prepared, compare, steps)
	selection := Selection{Exact: !s.cut && !t.narrowed}
	if s.found {
		selection.Victims, selection.Violations = t.victimsOf(s.best), int(s.bestCost.Violations)
	} else {
		selection.Status = s.refusal(node)
	}
	s.noteContext()
	if s.err != nil {
		return Selection{}, s.err
	}
	a.workers.Put(t)
	return selection, nil
}

// comparePlans returns the order of plans for the evaluator's built-in Orders.
func (t *tenancy) comparePlans() func(a, b score.Plan) int {
	if !t.reordered {
		return score.Plan.Compare
	}
	criteria := leadingCriteria(t.evaluator.Orders)
	return func(a, b score.Plan) int {
		own := cmp.Compare(a.Own, b.Own)
		if criteria[0] != best.Violations && own != 0 {
			return own
		}
		for _, criterion := range criteria {
			d := cmp.Compare(b.Start, a.Start)
			switch criterion {
			case best.Violations:
				d = cmp.Or(cmp.Compare(a.Violations, b.Violations), own)
			case best.Top:
				d = cmp.Or(cmp.Compare(a.Top, b.Top), cmp.Compare(a.Ended, b.Ended))
			case best.Sum:
				d = cmp.Compare(a.Sum, b.Sum)
			case best.Cost:
				d = a.Cost.Compare(b.Cost)
			case best.Pods:
				d = cmp.Compare(a.Pods, b.Pods)
			}
			if d != 0 {
				return d
			}
		}
		return 0
	}
}

func (a *podArbiter) orders() []Order {
	return a.fixed.evaluator.tenantOrders(a.fixed.cluster, a.fixed.preemptor)
}

// tenantOrders returns the evaluator's orders with those of tenants. Sparing the preemptor's own queue
// comes first, or second after FewestViolations. The top priority is the highest of any pod, and
// the number of groups that end follows it.
func (e *Evaluator) tenantOrders(c *Cluster, preemptor *Pod) (list []Order) {
	by := func(name string, criterion func(score.Plan) int64) Order {
		return Order{name, func(x, y *Candidate) int {
			return cmp.Compare(criterion(c.costOf(preemptor, x.Victims...)), criterion(c.costOf(preemptor, y.Victims...)))
		}}
	}
	for _, o := range e.orders() {
		if o.same(LowestHighestPriority) {
			list = append(list, by(o.Name, func(c score.Plan) int64 { return c.Top }), by("fewest groups ended", func(c score.Plan) int64 { return c.Ended }))
		} else {
			list = append(list, o)
		}
	}
	at := 0
	if list[0].same(FewestViolations) {
		at = 1
	}
	return slices.Insert(list, at, by("no victim in its own queue", func(c score.Plan) int64 { return c.Own }))
}

// legal reports whether evicting exactly the pods of these victims keeps rules 2 to 7.
func (a *podArbiter) legal(victims []*Victim) bool {
	t := a.workers.Get().(*tenancy)
	defer a.workers.Put(t)
	defer t.reset(nil)
	c, left := t.cluster, make(map[int32]bool)
	var list []*eviction
	for _, p := range (&Candidate{Victims: victims}).Pods() {
		id := c.pods.find(p.Namespace, p.Name)
		if id < 0 || c.slotOf(id) == nil {
			return false
		}
		left[id] = true
		if c.unitOf[id] == nil {
			list = t.appendPod(list, id)
		} else {
			list = t.appendUnit(list, c.unitOf[id])
		}
	}
	for _, e := range list { // the end of a group comes before its single pods
		if slices.ContainsFunc(e.pods, func(id int32) bool { return !left[id] }) {
			continue
		}
		for _, id := range e.pods {
			delete(left, id)
		}
		t.take(e)
		if e.minimum().found() {
			return false
		}
	}
	return len(left) == 0 && !t.plan.borrowed().found() && !t.plan.unmet().found()
}

// complete adds to a result who had borrowed, or the limit that no victims can meet.
func (a *podArbiter) complete(r *Result) {
	t := a.fixed
	r.Borrowings = t.borrowings(r.Victims)
	if b := t.plan.limit(); r.Outcome == OutcomeUnhelpful && r.Reason == "" && !t.costToFix(b, accessIfClaims).Reachable() {
		r.Reason = t.plan.describe(b)
	}
}

// borrowings lists the queues on the sides of foreign victims that were over in an asked resource.
func (t *tenancy) borrowings(victims []*Victim) (list []Borrowing) {
	seen := make(map[int]bool)
	for _, p := range (&Candidate{Victims: victims}).Pods() {
		leaf, _ := t.plan.before.Find(p.Queue)
		reclaimed := t.plan.standing != critical && t.cluster.standingOf(p.Queue, p.Priority) == inQuota
		for _, q := range t.plan.before.Side(leaf, t.plan.home) {
			if seen[q] || p.Termination != NotTerminating || !reclaimed {
				break
			}
			seen[q] = true
			for r, resource := range t.plan.before.Resources() {
				if t.plan.asked(r) && t.plan.before.OverGuarantee(q, r) > 0 {
					list = append(list, Borrowing{t.plan.before.Name(q), resource, t.plan.before.Use(q, r), t.plan.before.Guarantee(q, r)})
				}
			}
		}
	}
	return list
}

// refusal says why a search on a node found no plan: what the filters miss, and the rules that
// stood in the way.
func (s *tenantSearch) refusal(node int) Status {
	status := Status{Code: Unschedulable}
	if s.err == nil {
		var asIs Status
		asIs, s.err = s.room.fits()
		status.Filter, status.Reasons = asIs.Filter, slices.Clone(asIs.Reasons)
	}
	var breaches [ruleStay + 1]breach
	breaches[s.obstacle.rule] = s.obstacle
	if len(status.Reasons) > 0 {
		for ref := range s.tenancy.cluster.engine.table.Ranks(node, 0) {
			if b, p := s.protection(ref); b.found() && !breaches[b.rule].found() && s.inTheWay(p) {
				breaches[b.rule] = b
			}
		}
	}
	for _, b := range breaches[ruleLimit:] {
		if b.found() {
			if s.tenancy.reasons[b] == "" {
				s.tenancy.reasons[b] = s.tenancy.plan.describe(b)
			}
			status.Reasons = append(status.Reasons, s.tenancy.reasons[b])
		}
	}
	if s.guarded != nil {
		status.Reasons = append(status.Reasons, protectedStatus(s.guarded).Reasons...)
	}
	if s.cut {
		status.Reasons = append(status.Reasons, "The search for victims ended early")
	}
	return status
}

// protection returns the rule by which a resident may not be evicted at all, and a pod of it.
func (s *tenantSearch) protection(ref int32) (breach, *Pod) {
	c, id, evictable := s.tenancy.cluster, ref, false
	if ref < 0 {
		u := c.engine.units[^ref]
		id, evictable = u.members[0], len(s.tenancy.ofUnit[u]) > 0
	}
	q, _ := c.queueOf(id)
	p, l := c.pods.at(id).pod, &s.tenancy.leaves[q]
	switch access := s.tenancy.accessTo(id); {
	case access == accessNone:
		return l.barred, p
	case evictable || ref >= 0 && s.tenancy.ofPod[id] != nil:
		return breach{}, p
	}
	if c.standingOf(p.Queue, p.Priority) == inQuota {
		q = s.tenancy.plan.home
	}
	return breach{rule: rulePriority, queue: q}, p
}

// inTheWay reports whether a pod holds some of what is missing, if that is known.
func (s *tenantSearch) inTheWay(p *Pod) bool {
	return len(s.lacks) == 0 || slices.ContainsFunc(s.lacks, func(l lack) bool { return l.of(p) > 0 })
}

// preemptByBounds is preemptFast for a cluster with tenants, where priority bounds nothing. It
// takes a bound of every node, and searches those that may beat the best so far.
func (e *Evaluator) preemptByBounds(ctx context.Context, c *Cluster, preemptor *Pod) (*Result, bool) {
	if e.Sampling != nil || e.extended(preemptor) || !slices.Equal(leadingCriteria(e.Orders), best.Default) {
		return nil, false
	}
	a := e.newArbiter(ctx, c, preemptor).(*podArbiter)
	f := c.engine.borrow()
	defer c.engine.giveBack(f)
	f.query, f.ctx = query{Evaluator: e, cluster: c, preemptor: preemptor, tenants: a}, ctx
	if !f.aim() {
		return nil, false
	}
	r := f.withoutVictims()
	if r == nil && !f.failed {
		r = a.reclaim(f)
	}
	if f.stopped() {
		return nil, false
	}
	r.Preemptor, r.FilterRuns = preemptor, f.filterRuns
	a.complete(r)
	return r, true
}

// reclaim finds the best candidate.
func (a *podArbiter) reclaim(f *fastSearch) *Result {
	c, ties := f.cluster, len(f.Orders) > len(best.Default)
	bounds := a.fixed.newBounds(f.preemptor, true, nil, nil)
	var leaders []*Candidate
	least := score.Unreachable
	for node := 0; node < len(c.slots) && !f.failed && bounds.unmetCost.Reachable(); node++ {
		bounds.read(node)
		bound := bounds.of(node, 1)
		if d := bound.Compare(least); !bound.Reachable() || d > 0 || d == 0 && !ties {
			continue
		}
		s := c.slots[node]
		if f.stopped() || f.status(node) == knownStatus(Unresolvable) || f.refuses(s) {
			continue
		}
		k, err := f.candidateOn(s, nil)
		if err != nil {
			f.fail(err)
		}
		if k == nil {
			continue
		}
		cost := c.costOf(f.preemptor, k.Victims...)
		cost.Violations = int64(k.Violations)
		if d := cost.Compare(least); d < 0 {
			leaders, least = append(leaders[:0], k), cost
			bounds.beat(cost)
		} else if d == 0 {
			leaders = append(leaders, k)
		}
	}
	k, _, err := pickOneNode(f.ctx, leaders, a.orders())
	r := Result{Outcome: OutcomeUnhelpful, Nomination: ClearNomination}
	if k != nil {
		r = c.preempt(f.preemptor, k)
	} else if err != nil || f.idle {
		f.fail(err)
	}
	r.Exact = f.Victims == VictimsBest && !f.inexact && !a.fixed.narrowed
	return &r
}

// overLimit reports whether a pod would take a queue over its limit.
func (e *Evaluator) overLimit(ctx context.Context, c *Cluster, p *Pod) bool {
	if len(c.queues.list) == 0 {
		return false
	}
	t := e.newTenancy(ctx, c, p.Priority, p)
	t.request(+1, p)
	return t.plan.limit().found()
}
