package preemption

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"example.com/preemption/internal/score"
)

// tenantPlanner plans for a gang in a cluster with tenants, in place of the planner that was asked
// for. In a small cluster [BestPlacement] goes through all plans. Otherwise members are placed one
// by one, each where it adds least to a plan that is legal at every step.
type tenantPlanner struct {
	asked Planner
	q     *gangQuery
	t     *tenancy
	best  bool // BestPlacement was asked for
}

func (q *gangQuery) newTenantPlanner(asked Planner) *tenantPlanner {
	g := &tenantPlanner{asked: asked, q: q, t: q.newTenancy(q.ctx, q.cluster, q.gang.Priority, q.gang.Members...)}
	g.t.byCost = true
	switch asked.(type) {
	case BestPlacement, *BestPlacement:
		g.best = true
	}
	return g
}

func (g *tenantPlanner) placer() Placer { return g.asked.placer() }

func (g *tenantPlanner) plan(q *gangQuery, evict bool) (*gangPlan, error) {
	if !evict {
		return g.withinLimits()
	}
	var attempts []func() (*gangPlan, error)
	inOrder := func(order []int, at []*Node, steered bool) {
		attempts = append(attempts, func() (*gangPlan, error) {
			if steered && !q.vetoed {
				return nil, nil
			}
			return g.oneByOne(order, at, steered)
		})
	}
	listed := upTo(len(q.gang.Members))
	switch {
	case g.best && g.t.small:
		attempts = append(attempts, g.exhaustive)
	case g.placer() == nil && g.beaten():
		return q.refusal(Status{Code: Unschedulable}), nil
	}
	if g.best || g.placer() == nil {
		// A launcher that requests nothing governed can reclaim only beside the workers.
		orders := [][]int{listed}
		if len(q.sorted.byKind()) > 1 {
			orders = slices.CompactFunc(append(orders, q.largestFirst(q.gang.Required), q.largestFirst(0)), slices.Equal)
		}
		for _, order := range orders {
			inOrder(order, nil, false)
		}
		inOrder(orders[len(orders)-1], nil, true)
	}
	if g.placer() != nil {
		attempts = append(attempts, func() (*gangPlan, error) {
			at, err := g.askPlacer()
			if err != nil {
				return nil, err
			}
			return g.oneByOne(listed, at, false)
		})
	}
	return q.bestOf(attempts...)
}

// withinLimits returns the plan without evictions, less the members that would break a limit.
func (g *tenantPlanner) withinLimits() (*gangPlan, error) {
	p, err := g.asked.plan(g.q, false)
	if err != nil {
		return nil, err
	}
	defer g.clear()
	for i, m := range g.q.gang.Members {
		if p.nodes[i] == nil {
			continue
		}
		g.t.request(+1, m)
		if b := g.t.plan.limit(); b.found() {
			reason := g.t.plan.describe(b)
			p.refused(i, reason, Status{Code: Unschedulable, Reasons: []string{reason}})
			p.exact = p.exact && len(g.q.sorted.byKind()) == 1
			g.t.request(-1, m)
		}
	}

	if g.q.sorted.local {
		return p, nil
	}

	// A later member may have been feasible only beside one that is left out.
	if _, status, _, err := g.q.startRuns(p.nodes, nil); err != nil || !status.Fits() {
		return g.q.refusal(status), err
	}
	return p, nil
}

// clear empties the plan.
func (g *tenantPlanner) clear() {
	t := g.t
	t.reset(nil)
	t.plan.after.Add(t.plan.home, t.plan.requested, -1)
	clear(t.plan.requested)
}

// askPlacer shows the placer the cluster without the pods that the whole gang might evict.
func (g *tenantPlanner) askPlacer() ([]*Node, error) {
	q, t := g.q, g.t
	defer g.clear()
	t.request(+1, q.gang.Members...)
	t.surveyLeaves()
	q.reclaimable = func(v *Victim) bool {
		p := v.Pods[0]
		access := t.accessTo(q.cluster.pods.find(p.Namespace, p.Name))
		return access == accessReclaim || access == accessOwn
	}
	defer func() { q.reclaimable = nil }()
	return q.place(g.placer(), &gangView{q.cluster, q, q.domain.nodes, true})
}

// beaten reports whether an estimate from the bounds of its nodes makes the domain no better than
// one before it. The estimate is for the commonest kind of members, each in the cheapest place left.
func (g *tenantPlanner) beaten() bool {
	q, t, rival := g.q, g.t, g.q.rival
	if rival == nil {
		return false
	}
	kind := q.sorted.commonest()
	wanted := max(rival.placed(), q.gang.minCount()) - (len(q.gang.Members) - len(kind))
	if wanted <= 0 {
		return false
	}
	defer g.clear()
	m, complete := q.gang.Members[kind[0]], rival.placed() == len(rival.nodes) && rival.cost != nil
	t.request(+1, m)
	t.surveyLeaves()
	bounds := t.newBounds(m, q.sorted.resources, nil, nil)
	if complete {
		bounds.beat(*rival.cost)
	}
	var places []score.Plan // what each further member on a node adds
	for _, node := range q.domain.indices {
		bounds.read(node)
		for k, before := 1, score.Free; k <= wanted; k++ {
			cost := bounds.of(node, k)
			if !cost.Reachable() {
				break
			}
			added := cost
			added.Sum, added.Pods = max(cost.Sum-before.Sum, 0), max(cost.Pods-before.Pods, 0)
			places, before = append(places, added), cost
		}
	}
	if len(places) < wanted || !complete {
		return len(places) < wanted
	}
	slices.SortFunc(places, func(a, b score.Plan) int {
		return cmp.Or(cmp.Compare(a.Own, b.Own), cmp.Compare(a.Top, b.Top), cmp.Compare(b.Start, a.Start))
	})
	estimate := places[wanted-1]
	if bounds.unmetCost != score.Free { // which every place would count again
		estimate.Sum, estimate.Pods = 0, 0
		return estimate.Compare(*rival.cost) >= 0
	}
	places = slices.DeleteFunc(places, func(c score.Plan) bool {
		return c.Own > estimate.Own || c.Own == estimate.Own && c.Top > estimate.Top
	})
	slices.SortFunc(places, func(a, b score.Plan) int { return cmp.Compare(a.Sum, b.Sum) })
	estimate.Sum, estimate.Pods = 0, 0
	for _, c := range places[:wanted] {
		estimate.Sum, estimate.Pods = estimate.Sum+c.Sum, estimate.Pods+c.Pods
	}
	return estimate.Compare(*rival.cost) >= 0
}

// oneByOne places the members in an order, on the nodes given or else in the domain.
func (g *tenantPlanner) oneByOne(order []int, at []*Node, steered bool) (*gangPlan, error) {
	q, t, p := g.q, g.t, g.q.newPlan()
	defer g.clear()
	p.given = at != nil
	exact, failed := g.best && len(order) == 1 && at == nil, none
	for _, i := range order {
		nodes := q.domain.indices
		switch {
		case at != nil && at[i] == nil:
			p.refused(i, noNode, Status{Code: Unschedulable, Reasons: []string{noNode}})
			continue
		case at != nil:
			nodes = []int{q.cluster.indexOf(at[i])}
		case failed != none && q.sorted.kinds[failed] == q.sorted.kinds[i]:
			p.refused(i, p.reasons[failed], p.status)
			continue
		}
		t.request(+1, q.gang.Members[i])
		t.surveyLeaves()
		step := memberStep{tenantPlanner: g, member: i, placed: p.nodes, steered: steered}
		if err := step.cheapest(nodes); err != nil {
			return nil, err
		}
		if exact = exact && !step.cut && !t.narrowed; step.node != nil {
			p.nodes[i], failed = step.node, none
			t.reset(step.evictions)
			continue
		}
		status, err := step.whyNot(nodes)
		if err != nil {
			return nil, err
		}
		p.refused(i, status.Message(), status)
		t.request(-1, q.gang.Members[i])
		failed = i
	}
	if q.ctx.Err() != nil {
		return nil, context.Cause(q.ctx)
	}
	if p.exact = exact; !p.starts() {
		return p, nil
	}

	// Each member was cheapest for itself. Together they may spare victims of earlier ones.
	runs, status, _, err := q.startRuns(p.nodes, t.victimsOf(t.plan.evictions))
	if err != nil || !status.Fits() {
		return q.refusal(status), err
	}
	s := t.newSearch(timedTrial{runs, q.ctx}, nil, firstPlanSteps)
	if s.minimize(); s.err != nil {
		return nil, s.err
	}
	return g.finish(p), nil
}

// finish gives a placement the evictions of the plan, and asks Accept.
func (g *tenantPlanner) finish(p *gangPlan) *gangPlan {
	t := g.t
	cost := t.priceOf(t.plan.evictions)
	p.victims, p.violations, p.cost = t.victimsOf(t.plan.evictions), int(cost.Violations), &cost
	p.borrowings = t.borrowings(p.victims)
	return g.q.accepted(p)
}

// A memberStep finds the place of one more member.
type memberStep struct {
	*tenantPlanner
	member   int
	placed   []*Node
	steered  bool // Accept is asked
	prepared Prepared

	node      *Node // the best so far, with the evictions of the whole plan and their cost
	evictions []*eviction
	cost      score.Plan
	searched  int  // nodes
	cut       bool // a search ended early
}

// nodesToSearch is how many nodes are searched for a member as they come, and how many more in the
// order of their bounds once there is a plan. It matters only where the bounds are loose.
const nodesToSearch = 16

func (m *memberStep) cheapest(nodes []int) (err error) {
	q, t := m.q, m.t
	pod := q.gang.Members[m.member]
	if m.prepared, err = q.sorted.prepareBeside(pod, q.cluster, m.placed); err != nil {
		return err
	}
	type bounded struct {
		node int
		cost score.Plan
	}
	var later []bounded
	bounds, base := t.newBounds(pod, q.sorted.resources, q.gang.Members, m.placed), t.priceOf(t.plan.evictions)
	mayWin := func(cost score.Plan) bool { return m.node == nil || cost.Compare(m.cost) < 0 }
	for i := 0; i < len(nodes) && bounds.unmetCost.Reachable() && mayWin(base); i++ {
		bounds.read(nodes[i])
		bound := bounds.of(nodes[i], 1)
		switch {
		case !bound.Reachable() || !mayWin(base.Plus(bound)):
		case m.searched >= nodesToSearch:
			later = append(later, bounded{nodes[i], base.Plus(bound)})
		default:
			if err := m.try(nodes[i]); err != nil {
				return err
			}
			if m.node != nil {
				bounds.beat(m.cost)
			}
		}
	}
	slices.SortStableFunc(later, func(a, b bounded) int { return a.cost.Compare(b.cost) })
	for ; len(later) > 0 && mayWin(later[0].cost) && err == nil; later = later[1:] {
		if m.node != nil && m.searched >= 2*nodesToSearch {
			m.cut = true
			break
		}
		err = m.try(later[0].node)
	}
	return err
}

// try takes a node for the best so far if it is.
func (m *memberStep) try(node int) error {
	s, err := m.search(node)
	if s == nil || err != nil {
		return err
	}
	if m.searched++; !s.found || m.node != nil && s.bestCost.Compare(m.cost) >= 0 {
		return nil
	}
	n := m.q.cluster.nodes[node]
	if !m.steered || len(s.best) == 0 || m.q.Accept(m.q.gang.Members[m.member], n, m.t.victimsOf(s.best)).Fits() {
		m.node, m.evictions, m.cost = n, s.best, s.bestCost
	}
	return nil
}

// search looks for victims on a node. It returns nil if a filter rejects the node whatever is
// evicted.
func (m *memberStep) search(node int) (*tenantSearch, error) {
	q, n := m.q, m.q.cluster.nodes[node]
	if q.ctx.Err() != nil {
		return nil, context.Cause(q.ctx)
	}
	if rejected, err := q.sorted.rejects(m.member, n); rejected {
		return nil, err
	}
	run, err := m.prepared.Begin(n)
	if err != nil {
		return nil, &StepError{Step: "begin", Node: n.Name, Err: err}
	}
	test := &fitTest{node: n, run: run, nominated: q.holding(q.gang.Members[m.member], n)}
	for i, on := range m.placed {
		if on == n || on != nil && !q.sorted.local {
			if err := test.addMember(q.gang.Members[i], on); err != nil {
				return nil, err
			}
		}
	}
	var compare func(a, b score.Plan) int
	steps := firstPlanSteps
	if m.best { // a gang's plan is not exact anyway, so its members share the steps
		steps = max(bestPlanSteps/len(q.gang.Members), firstPlanSteps)
		compare = score.Plan.Compare
	}
	s := m.t.searchNode(test, node, m.prepared, compare, steps)
	m.cut = m.cut || s.cut
	return s, s.err
}

// nodesToExplain is on how many nodes whyNot looks for reasons.
const nodesToExplain = 8

// whyNot says what stands in the member's way on the first nodes.
func (m *memberStep) whyNot(nodes []int) (Status, error) {
	var reasons []string
	for left := nodesToExplain; len(nodes) > 0 && left > 0; nodes = nodes[1:] {
		s, err := m.search(nodes[0])
		if err != nil {
			return Status{}, err
		}
		if s != nil && !s.found {
			reasons, left = append(reasons, s.refusal(nodes[0]).Reasons...), left-1
			if s.err != nil {
				return Status{}, s.err
			}
		}
	}
	slices.Sort(reasons)
	text := "no node takes it beside the others"
	if len(reasons) > 0 {
		text += ": " + strings.Join(slices.Compact(reasons), "; ")
	}
	return Status{Code: Unschedulable, Reasons: []string{text}}, nil
}
