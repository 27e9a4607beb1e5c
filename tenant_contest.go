package preemption

import (
	"math"
	"slices"

	"example.com/preemption/internal/best"
	"example.com/preemption/internal/columnar"
	"example.com/preemption/internal/reclaim"
	"example.com/preemption/internal/score"
)

// Which node is the best for one pod in a cluster with tenants? A pod may reclaim from any priority
// there, so the engine's bounds by priority do not hold. This file does a branch and bound over the
// nodes with the lower bounds of tenant_bounds.go: it searches a node (tenant_search.go) only if
// its bound may beat the best plan so far. A node that is skipped could not have won, so the answer
// is that of searching every node.

// A contest keeps the best candidates of the nodes that have been searched.
type contest struct {
	fast     *fastSearch
	bounds   *nodeBounds
	ties     bool // custom orders choose among the leaders
	least    score.Plan
	leader   int         // the first node at that cost
	limit    score.Score // least pods that cost more cannot win
	costs    groupMemo[score.Plan]
	failures int  // nodes that were searched in vain
	needsOwn bool // each eviction is a last resort

	coming           *columnar.Coming
	highestVictim    int64 // no running pod of a higher own priority may go
	leastRunning     []leastPod
	hasRoom, mayWait columnar.NodeSet // the latter also has the nodes where the terminating pods may leave enough
	mayBeAsLight     columnar.NodeSet // with a weighing, the nodes where one victim may beat the best
}

// After so many failures the bounds apply the rank rule too. Most decisions are quicker without it, but a pod that only this
// rule refuses would be searched for on every node.
const failuresBeforeRanks = 8

// against compares a cost with that of the leaders.
func (c *contest) against(cost score.Plan) int {
	if c.ties { // further orders come before the number of pods to wait for
		cost.Waits = c.least.Waits
	}
	return cost.Compare(c.least)
}

func (c *contest) mayWin(node int, cost score.Plan) bool {
	order := c.against(cost)
	return order < 0 || order == 0 && (c.ties || node < c.leader)
}

// bound returns what a plan on a node costs at least.
func (c *contest) bound(node int) score.Plan {
	if c.fast.search.Refused.Has(node) {
		return score.Unreachable
	}
	c.bounds.readNode(node)
	bound := c.bounds.lowerBound(node, c.fast.holding(c.fast.cluster.slots[node].node)...)
	if bound.Compare(score.Free) == 0 { // a plan that evicts anybody costs more than any number of waits
		bound.Waits = c.bounds.fewestWaits()
	}
	return bound
}

// leastPods reads only the end of a row, which mostly shows that a node cannot win. No victims cost less than as many of the least
// important pods that may go. It reports false if those cost more than a limit, or are too few.
func (c *contest) leastPods(node int, limit *score.Score) (least score.Score, isWithin bool) {
	if c.losesByOnePod(node, limit) {
		return least, false
	}
	t, cluster, table := c.bounds.tenancy, c.fast.cluster, c.fast.cluster.engine.table
	if least = score.None; t.costFirst || c.mayWait.Has(node) {
		return least, true
	}
	first := c.leastRunning[node]
	if first == noRunningPod {
		return least, false
	}
	least.AddPod(int32(first.priority), first.start)
	c.weigh(node, &least, limit)
	if isWithin = least.Compare(limit) <= 0; !isWithin || len(cluster.unitOf) > 0 && table.HasUnits(node) {
		return least, isWithin
	}
	pods := c.fewestVictims(node)
	if _, isWithin := c.lastOfRow(node, pods, limit, false); !isWithin { // this spares most nodes the look at their pods' queues
		return least, false
	}
	return c.lastOfRow(node, pods, limit, true)
}

// lastOfRow returns what so many of a node's least running pods cost, and false if that is above a limit or they are too few.
func (c *contest) lastOfRow(node int, pods int64, limit *score.Score, skipsBarred bool) (score.Score, bool) {
	cluster, table := c.fast.cluster, c.fast.cluster.engine.table
	least, priorities := score.None, table.Priorities(node)
	for i := len(priorities) - 1; i >= 0 && least.Pods < pods; i-- {
		id := table.Ref(node, i)
		if cluster.isLeaving(id) || skipsBarred && c.bounds.tenancy.accessTo(id, priorities[i], false) == reclaim.Barred {
			continue
		}
		least.AddPod(priorities[i], table.Start(node, i))
		least.Top = least.Highest
	}
	c.weigh(node, &least, limit)
	return least, least.Pods == pods && least.Compare(limit) <= 0
}

// weigh adds the devices to a bound that ties with a limit in all criteria before them.
func (c *contest) weigh(node int, least, limit *score.Score) {
	w := c.fast.weighing
	if w == nil || least.Top != limit.Top || least.Sum != limit.Sum || least.Pods != limit.Pods {
		return
	}
	if demands := c.fast.search.Demands; least.Pods == 1 {
		alone := w.Alone(node, demands, c.roomOn, columnar.Heaviest)
		least.Devices, least.Start = alone.Devices, min(least.Start, alone.Start)
	} else {
		least.Devices = w.Least(least.Pods, demands, func(dim int) int64 { return c.roomOn(node, dim) })
	}
}

// roomOn counts the terminating pods as gone.
func (c *contest) roomOn(node, dim int) int64 {
	return c.fast.cluster.engine.table.RoomAfter(c.coming, &c.fast.search, node, dim)
}

// runByDevices is run for a pass with a weighing.
func (c *contest) runByDevices(w *weighing) {
	ceiling := c.bounds.tenancy.costOf(w.standing.Victims...)
	ceiling.Violations, ceiling.Start, ceiling.Waits = int64(w.standing.Violations), w.start, math.MaxInt64
	if c.limitTo(ceiling); c.limit.Pods == 1 {
		if node := w.Likeliest(c.mayBeAsLight, columnar.Heaviest, c.fast.search.Demands, c.roomOn, nil); node != none {
			c.enter(node)
		}
	}
	c.run()
}

// losesByOnePod needs no row, and is right about nearly all nodes if one victim is enough somewhere.
func (c *contest) losesByOnePod(node int, limit *score.Score) bool {
	p := c.leastRunning[node]
	isDearer := p.priority > min(limit.Top, c.highestVictim) || p.priority == limit.Top && limit.Pods == 1 && c.losesTie(node, limit)
	return isDearer && !c.mayWait.Has(node) && !c.bounds.tenancy.costFirst
}

func (c *contest) losesTie(node int, limit *score.Score) bool {
	if c.fast.weighing != nil {
		return !c.mayBeAsLight.Has(node)
	}
	return c.leastRunning[node].start < limit.Start
}

func (c *contest) fewestVictims(node int) (pods int64) {
	table := c.fast.cluster.engine.table
	for _, d := range c.fast.search.Demands {
		if missing := saturated(d.Amount, -c.roomOn(node, d.Dim)); missing > 0 {
			pods = max(pods, (missing-1)/max(table.Largest(node, d.Dim), 1)+1)
		}
	}
	return pods
}

// planOf turns a result of leastPods into a bound.
func (c *contest) planOf(least score.Score) score.Plan {
	bound := score.Plan{Top: least.Top, Sum: least.Sum, Pods: least.Pods, Devices: least.Devices, Start: least.Start}
	if c.needsOwn && least.Pods > 0 {
		bound.Own = 1
	}
	return bound
}

func limitOf(cost score.Plan) score.Score {
	return score.Score{Top: cost.Top, Sum: cost.Sum, Pods: cost.Pods, Devices: cost.Devices, Start: cost.Start}
}

// lead makes a plan the best so far.
func (c *contest) lead(node int, k *Candidate, cost score.Plan) {
	c.fast.leaders, c.leader = append(c.fast.leaders[:0], k), node
	c.limitTo(cost)
}

// limitTo rules out the plans that cost more.
func (c *contest) limitTo(cost score.Plan) {
	c.least = cost
	c.bounds.tightenTo(cost)
	c.needsOwn = cost.Own > 0 && !c.bounds.tenancy.plan.MayAvoidLastResorts()
	switch {
	case cost.Violations > 0 || cost.Own > 0 && !c.needsOwn:
		c.limit = score.Worst
	case cost.Ended > 0:
		c.limit = score.Score{Top: cost.Top, Sum: math.MaxInt64}
	default:
		c.limit = limitOf(cost)
	}
	if f, limit := c.fast, (columnar.Weight{Devices: cost.Devices, Start: cost.Start}); f.weighing != nil && c.limit.Pods == 1 {
		c.mayBeAsLight = f.weighing.OpenAfterOne(limit, f.cluster.engine.table.ByRoom(&f.search, c.coming.Nodes))
		c.mayBeAsLight.Subtract(f.search.Refused)
	}
}

// enterLikeliest enters the node with the cheapest least pods. In the order of the nodes, about ten would take the lead in turn, and
// each needs a search. It reports true if that has shown that no other node can win.
func (c *contest) enterLikeliest() (likeliest int, isDecided bool) {
	likeliest, cheapest, hasBounds, hasEqual := none, score.Worst, true, false
	for node := range c.fast.cluster.slots {
		if c.losesByOnePod(node, &cheapest) || c.fast.search.Refused.Has(node) {
			continue
		}
		switch least, isWithin := c.leastPods(node, &cheapest); {
		case !isWithin:
		case least.Pods == 0:
			hasBounds = false
		case least.Compare(&cheapest) < 0:
			likeliest, cheapest, hasEqual = node, least, false
		default:
			hasEqual = true
		}
	}
	if likeliest == none {
		return none, hasBounds
	}
	c.enter(likeliest)
	bound := c.planOf(cheapest)
	if !hasEqual {
		bound.Waits = c.least.Waits
	}
	return likeliest, hasBounds && c.against(bound) == 0
}

// search returns a node's plan and its cost, or nil.
func (c *contest) search(node int) (*Candidate, score.Plan) {
	s := c.fast.cluster.slots[node]
	if c.fast.stopped() || c.fast.refuses(s) {
		return nil, score.Unreachable
	}
	c.fast.search.Budget.Grant(best.NodeSteps)
	k, err := c.fast.candidateOn(s, nil)
	c.fast.inexact = c.fast.inexact || c.fast.search.Budget.CutShort
	if err != nil {
		c.fast.fail(err)
	}
	if k == nil {
		c.failures++
		c.bounds.tenancy.boundsByRank = c.failures >= failuresBeforeRanks
		return nil, score.Unreachable
	}
	cost := score.Free
	for _, v := range k.Victims {
		cost = cost.Plus(c.costs.of(v, func(v *Victim) score.Plan { return c.bounds.tenancy.costOf(v) }))
	}
	cost.Violations = int64(k.Violations)
	if !cost.CostFirst {
		cost.Cost = score.Total{} // LowestCost is not among the leading orders
	}
	return k, cost
}

// enter searches a node if its bound may beat the best so far. It returns the cost of the plan, if it finds one.
func (c *contest) enter(node int) score.Plan {
	if least, isWithin := c.leastPods(node, &c.limit); !isWithin || !c.mayWin(node, c.planOf(least)) {
		return score.Unreachable
	}
	if bound := c.bound(node); !bound.Reachable() || !c.mayWin(node, bound) {
		return score.Unreachable
	}
	k, cost := c.search(node)
	if k == nil || !c.mayWin(node, cost) {
		return cost
	}
	switch passes, err := c.fast.passes(k, &c.fast.filterRuns); {
	case err != nil:
		c.fast.fail(err)
	case passes && (c.against(cost) < 0 || !c.ties):
		c.lead(node, k, cost)
	case passes:
		c.fast.leaders = append(c.fast.leaders, k)
	}
	return cost
}

// run enters all nodes. Once the steps for the best plans are used up, a node gets only its first plan. The few
// nodes where that is the cheapest get a full search in the end.
func (c *contest) run() {
	// The order matters only to ties, and to which nodes get the steps.
	entered := none
	if !c.ties && c.fast.victimSearch != bestVictims && c.bounds.unmetCost.Reachable() {
		var isDecided bool
		if entered, isDecided = c.enterLikeliest(); isDecided {
			return
		}
	}
	var late []int
	costs := make(map[int]score.Plan)
	for node := 0; node < len(c.fast.cluster.slots) && !c.fast.failed && c.bounds.unmetCost.Reachable(); node++ {
		if node == entered || c.fast.search.Refused.Has(node) || c.losesByOnePod(node, &c.limit) {
			continue
		}
		exhausted := c.fast.search.Budget.Exhausted()
		cost := c.enter(node)
		if exhausted && cost.Reachable() {
			late, costs[node] = append(late, node), cost
		}
	}
	slices.SortStableFunc(late, func(a, b int) int { return costs[a].Compare(costs[b]) })
	spent := c.fast.search.Budget.Spent
	c.fast.search.Budget.Spent = 0
	for _, node := range late[:min(len(late), finalists)] {
		c.enter(node)
	}
	c.fast.search.Budget.Spent += spent
}

// findPlanThatOnlyWaits enters only the nodes where the terminating pods may leave enough, because such a plan beats any
// eviction. If there is none, it leaves the search as it was.
func (c *contest) findPlanThatOnlyWaits() bool {
	f, cluster := c.fast, c.fast.cluster
	if len(cluster.leaving) == 0 || c.bounds.tenancy.costFirst || c.bounds.unmetCost.Compare(score.Free) != 0 {
		return false
	}
	open := slices.Clone(c.mayWait)
	spent, inexact := f.search.Budget.Spent, f.inexact
	onlyWaits := func() bool { return c.least.Reachable() && c.least.Pods == 0 }
	for node := range open.All {
		was := c.least
		if c.enter(node); f.failed || onlyWaits() && c.least.Waits <= 1 && !c.ties {
			break
		}
		if onlyWaits() && c.least != was && !c.ties { // a better plan waits for fewer pods
			better := cluster.openAfter(anyDeparture, &f.search, int(c.least.Waits)-1)
			better.Add(c.hasRoom)
			open.Intersect(better)
		}
	}
	if !onlyWaits() {
		f.leaders, f.search.Budget.Spent, f.inexact, c.bounds.tenancy.boundsByRank = nil, spent, inexact, false
	}
	return onlyWaits()
}

func (a *podArbiter) newContest(f *fastSearch) *contest {
	bounds := a.sharedTenancy.newBounds(f.preemptor, true, nil, nil)
	bounds.skipHigherPods()
	c := &contest{fast: f, bounds: bounds, ties: len(f.Orders) > len(leadingCriteria(f.Orders)), least: score.Unreachable, limit: score.Worst}
	c.coming, c.leastRunning = f.cluster.comingRoom(anyDeparture).Coming, f.cluster.leastRunningPods()
	c.mayWait = f.cluster.openAfter(anyDeparture, &f.search, columnar.AllDepartures)
	if c.highestVictim = bounds.highestVictim; f.cluster.engine.table.HasOddUnits() { // a group may lower its pods
		c.highestVictim = math.MaxInt64
	}
	c.hasRoom = f.cluster.openNow(&f.search)
	c.mayWait.Add(c.hasRoom)
	return c
}

// bestNode finds the best candidate.
func (a *podArbiter) bestNode(f *fastSearch) *Result {
	a.sharedTenancy.classifyQueues()
	f.refuseUnselected()
	all := a.newContest(f)
	if w := f.weighing; w != nil {
		all.runByDevices(w)
	} else if !all.findPlanThatOnlyWaits() {
		if all.least.Reachable() || all.failures > 0 {
			all = a.newContest(f)
		}
		all.run()
	}
	orders := a.orders()
	k, _, err := pickOneNode(f.ctx, f.leaders, orders)
	r := Result{Outcome: OutcomeUnhelpful, Nomination: ClearNomination}
	if k != nil {
		r = f.cluster.preempt(f.preemptor, all.sparingWorkloads(k, orders))
	} else if err != nil || f.idle {
		f.fail(err)
	}
	r.Exact = f.victimSearch == bestVictims && !f.inexact && !a.sharedTenancy.skippedAnyClaim()
	return &r
}
