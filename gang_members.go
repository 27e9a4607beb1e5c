package preemption

import (
	"context"
	"maps"
	"slices"
	"strings"

	"example.com/preemption/internal/reclaim"
	"example.com/preemption/internal/score"
)

// Placing members one by one, each where it adds least to a plan that is legal at every step. That
// charges a victim to one member although it may make room for many. So it serves only what
// counting cannot state: custom filters, affinity and spread towards running pods, many kinds of
// members, and custom placers. It also says why a member has no place.

// A memberPlan is a way to do so.
type memberPlan struct {
	order   []int
	at      []*Node // by member; nil: any node of the domain
	best    bool    // each gets its best victims, not the first
	steered bool    // Accept is asked at every step
}

// domainsToExplain is how many domains are tried member by member where the search over sets, with
// all that matters in its numbers, has found no plan. That is mostly for the reasons.
const domainsToExplain = 8

// placingOneByOne returns the attempt that gives each member its best victims, or the first.
func placingOneByOne(best bool) func(*gangChain) (finding, error) {
	return func(c *gangChain) (finding, error) {
		all := c.domains
		if g := c.problems[c.evict]; g != nil && !c.starts() {
			all = slices.Concat(all, g.affinityDomains())
		}
		domains := all
		if c.counted {
			domains = all[:min(len(all), domainsToExplain)]
		}
		p, err := c.inBestDomain(domains, func(*gangPlan) (*gangPlan, error) { return c.inEachOrder(best) })
		if err == nil && len(domains) < len(all) {
			p.exact = false
		}
		return found(p, err)
	}
}

// affinityDomains returns the domains of which workers that attract each other share one. Placed one by
// one in the whole cluster, they would all depend on the domain that is cheapest for the first.
func (g *gangProblem) affinityDomains() (list []domain) {
	q := g.query
	if len(g.shape.together) == 0 || len(q.gang.Members) == 1 {
		return nil
	}
	for _, indices := range g.shape.split(q.domains) {
		d := domain{indices: indices}
		for _, i := range indices {
			d.nodes = append(d.nodes, q.cluster.nodes[i])
		}
		list = append(list, d)
	}
	return list
}

// inEachOrder returns the best plan of some orders of the members, in the current domain: a launcher
// that requests nothing governed can reclaim only beside the workers. After a veto the last order is
// tried again with Accept.
func (q *gangQuery) inEachOrder(best bool) (leader *gangPlan, err error) {
	orders := [][]int{upTo(len(q.gang.Members))}
	if len(listByFirst(q.sorted.alike)) > 1 {
		orders = slices.CompactFunc(append(orders, q.largestFirst(q.gang.Required), q.largestFirst(0)), slices.Equal)
	}
	for i := 0; i < len(orders) || i == len(orders) && q.vetoed; i++ {
		p, err := q.oneByOne(memberPlan{order: orders[min(i, len(orders)-1)], best: best, steered: i == len(orders)})
		switch {
		case err != nil && leader != nil && q.ctx.Err() != nil:
			return leader, nil
		case err != nil || p.exact || p.free():
			return p, err
		}
		leader = q.betterOf(leader, p)
	}
	return leader, nil
}

// largestFirst returns so many first members and then the others, each by compareSizes.
func (q *gangQuery) largestFirst(required int) []int {
	larger := func(i, j int) int { return q.compareSizes(j, i) }
	order := upTo(len(q.gang.Members))
	slices.SortStableFunc(order[:required], larger)
	slices.SortStableFunc(order[required:], larger)
	return order
}

// compareSizes compares members by their greatest share of what the largest node has of a resource.
// Equals go by their requests, so that the order of the members does not decide.
func (q *gangQuery) compareSizes(i, j int) int {
	return slices.Compare(q.sizes()[i], q.sizes()[j])
}

func (q *gangQuery) findSizes() [][]float64 {
	largest := Resources{}
	for _, m := range q.gang.Members {
		for name := range m.Requests {
			if largest[name] > 0 {
				continue
			}
			for _, n := range q.cluster.nodes {
				largest[name] = max(largest[name], n.Allocatable[name], 1)
			}
		}
	}
	names := slices.Sorted(maps.Keys(largest))
	sizes := make([][]float64, len(q.gang.Members))
	for i, m := range q.gang.Members {
		size := []float64{0}
		for _, name := range names {
			size = append(size, float64(m.Requests[name]))
			size[0] = max(size[0], float64(m.Requests[name])/float64(largest[name]))
		}
		sizes[i] = size
	}
	return sizes
}

// oneByOne carries a memberPlan out in the current domain.
func (q *gangQuery) oneByOne(way memberPlan) (*gangPlan, error) {
	t, p := q.tenancy(), q.newPlan()
	defer t.plan.Clear()
	p.given = way.at != nil
	// For one member the search sees every plan, unless victims on other nodes could make room.
	complete := len(way.order) == 1 && way.at == nil && !way.steered && q.sorted.local
	failed := none // the member before, if it found no node
	for _, i := range way.order {
		nodes := q.domain.indices
		switch {
		case way.at != nil && way.at[i] == nil:
			p.refused(i, noNode, unschedulable(noNode))
			continue
		case way.at != nil:
			nodes = []int{q.cluster.indexOf(way.at[i])}
		case failed != none && q.sorted.builtin && q.sorted.alike[failed] == q.sorted.alike[i]:
			p.refused(i, p.reasons[failed], p.status)
			continue
		}
		t.request(+1, q.gang.Members[i])
		t.survey()
		step := memberStep{query: q, way: way, member: i, placed: p.nodes}
		if err := step.cheapest(nodes); err != nil {
			return nil, err
		}
		complete = complete && !step.cut && !t.narrowed()
		if step.node != nil {
			p.nodes[i], failed = step.node, none
			t.plan.Reset(step.evictions)
			continue
		}
		q.cutShort = q.cutShort || step.cut || t.gaveUp()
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
	p.exact = complete && (!p.starts() || way.best && q.cluster.hasTenants()) // else violations count as upstream's
	if !p.starts() {
		return p, nil
	}

	// Each member was cheapest for itself. Together they may spare victims of earlier ones.
	evictions := slices.Clone(t.plan.Evictions)
	t.plan.Clear()
	return q.confirm(p, evictions)
}

// A memberStep finds the place of one more member.
type memberStep struct {
	query    *gangQuery
	way      memberPlan
	member   int
	placed   []*Node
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

// mayWin reports whether a plan that costs at least so much may be better than the best so far.
func (m *memberStep) mayWin(cost score.Plan) bool { return m.node == nil || cost.Compare(m.cost) < 0 }

// cheapest searches those of the nodes whose bounds leave them a chance.
func (m *memberStep) cheapest(nodes []int) (err error) {
	q, t := m.query, m.query.tenancy()
	pod := q.gang.Members[m.member]
	if m.prepared, err = q.sorted.prepareBeside(pod, q.cluster, m.placed); err != nil {
		return err
	}
	type bounded struct {
		node int
		cost score.Plan
	}
	var later []bounded
	bounds, base := t.newBounds(pod, q.sorted.resources, q.gang.Members, m.placed), t.plan.Price(t)
	for _, node := range nodes {
		if !bounds.unmetCost.Reachable() || !m.mayWin(base) {
			break
		}
		bounds.read(node)
		bound := bounds.of(node)
		if !bound.Reachable() || !m.mayWin(base.Plus(bound)) {
			continue
		}
		if m.searched >= nodesToSearch {
			later = append(later, bounded{node, base.Plus(bound)})
			continue
		}
		if err := m.try(node); err != nil {
			return err
		}
		if m.node != nil {
			bounds.beat(m.cost)
		}
	}
	slices.SortStableFunc(later, func(a, b bounded) int { return a.cost.Compare(b.cost) })
	for _, next := range later {
		if !m.mayWin(next.cost) {
			break
		}
		if m.node != nil && m.searched >= 2*nodesToSearch {
			m.cut = true
			break
		}
		if err := m.try(next.node); err != nil {
			return err
		}
	}
	return nil
}

// try takes a node for the best so far if it is.
func (m *memberStep) try(node int) error {
	s, err := m.search(node)
	if s == nil || err != nil {
		return err
	}
	m.searched++
	if !s.Found || !m.mayWin(s.Cost) {
		return nil
	}
	q, n := m.query, m.query.cluster.nodes[node]
	asked := m.way.steered && len(s.Best) > 0
	if !asked || q.Accept(q.gang.Members[m.member], n, q.tenancy().victimsOf(s.Best)).Fits() {
		m.node, m.evictions, m.cost = n, s.Best, s.Cost
	}
	return nil
}

// search looks for victims on a node. It returns nil if a filter rejects the node whatever is
// evicted.
func (m *memberStep) search(node int) (*nodeSearch, error) {
	q, n := m.query, m.query.cluster.nodes[node]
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
		if on == nil || on != n && q.sorted.local {
			continue
		}
		if err := test.addMember(q.gang.Members[i], on); err != nil {
			return nil, err
		}
	}
	goal := searchGoal{steps: firstPlanSteps}
	if m.way.best { // a gang's plan is not exact anyway, so its members share the steps
		goal = searchGoal{compare: score.Plan.Compare, steps: max(bestPlanSteps/len(q.gang.Members), firstPlanSteps)}
	}
	s := q.tenancy().searchNode(test, node, m.prepared, goal)
	m.cut = m.cut || s.Cut
	return s, s.Err
}

// nodesToExplain is on how many nodes whyNot looks for reasons.
const nodesToExplain = 8

// whyNot says what stands in the member's way: with tenants, by the rules on the first nodes.
func (m *memberStep) whyNot(nodes []int) (Status, error) {
	text := "no node takes it beside the others"
	if !m.query.cluster.hasTenants() {
		return unschedulable(text + ", whoever is evicted"), nil
	}
	var reasons []string
	for left := nodesToExplain; len(nodes) > 0 && left > 0; nodes = nodes[1:] {
		s, err := m.search(nodes[0])
		if err != nil {
			return Status{}, err
		}
		if s == nil || s.Found {
			continue
		}
		status, err := s.refusal()
		if err != nil {
			return Status{}, err
		}
		reasons = append(reasons, status.Reasons...)
		left--
	}
	if len(reasons) > 0 {
		slices.Sort(reasons)
		text += ": " + strings.Join(slices.Compact(reasons), "; ")
	}
	return unschedulable(text), nil
}

// What tenants add to a placement that was made without regard to queues.

// withinLimits returns a plan without evictions, less the members that would break a limit.
func (q *gangQuery) withinLimits(p *gangPlan) (*gangPlan, error) {
	if len(q.cluster.queues.list) == 0 {
		return p, nil
	}
	t := q.tenancy()
	defer t.plan.Clear()
	for i, m := range q.gang.Members {
		if p.nodes[i] == nil {
			continue
		}
		t.request(+1, m)
		if b := t.plan.OverLimit(); b.Found() {
			reason := t.describe(b)
			p.refused(i, reason, unschedulable(reason))
			p.exact = p.exact && len(q.sorted.byKind()) == 1
			t.request(-1, m)
		}
	}
	if q.sorted.local {
		return p, nil
	}

	// A later member may have been feasible only beside one that is left out.
	if _, status, _, err := q.startRuns(p.nodes, nil); err != nil || !status.Fits() {
		return q.refusal(status), err
	}
	return p, nil
}

// amongReclaimable calls try while the gang's potential victims are only those that the whole gang
// might evict without earning a claim first. That is what a placer is shown as gone.
func (q *gangQuery) amongReclaimable(try func() error) error {
	t := q.tenancy()
	t.request(+1, q.gang.Members...)
	t.survey()
	t.plan.Clear()
	q.reclaimable = func(v *Victim) bool {
		tree := t.plan.Tree()
		queue, _ := tree.Find(v.Pods[0].Queue)
		access := t.plan.Access(queue, tree.Governs(q.cluster.quotaOf(v.Pods...)), v.Priority < q.gang.Priority)
		return access <= reclaim.Own || len(runningPart(v).Pods) == 0
	}
	defer func() { q.reclaimable = nil }()
	return try()
}

// reclaimingAtPlacer returns the attempt that finds legal victims, the best or the first, for the
// members on the nodes of a custom placer.
func reclaimingAtPlacer(best bool) func(*gangChain) (finding, error) {
	return func(c *gangChain) (finding, error) {
		return found(c.inBestDomain(c.domains, func(*gangPlan) (*gangPlan, error) {
			var at []*Node
			err := c.amongReclaimable(func() (err error) {
				at, err = c.place(c.custom, &gangView{c.cluster, c.gangQuery, c.domain.nodes, true})
				return err
			})
			if err != nil {
				return nil, err
			}
			return c.oneByOne(memberPlan{order: upTo(len(at)), at: at, best: best})
		}))
	}
}

// asUpstreamIfLegal is the attempt of kube-scheduler's method with tenants. It knows no quota, but
// every filter and victims on any node, so a queue that changes no rule loses no plan.
func (c *gangChain) asUpstreamIfLegal() (finding, error) {
	p, err := c.inBestDomain(c.domains, func(*gangPlan) (p *gangPlan, err error) {
		err = c.amongReclaimable(func() (err error) {
			p, err = c.atPlacement(nil, true)
			return err
		})
		if err != nil || !p.starts() {
			return p, err
		}
		evictions, ok := c.tenancy().evictionsFor(p.victims)
		if !ok {
			return c.refusal(Status{Code: Unschedulable}), nil
		}
		return c.confirm(p, evictions)
	})
	if err != nil || !p.starts() {
		return finding{}, err // the searches have the better reasons
	}
	return finding{plan: p}, nil
}
