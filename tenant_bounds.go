package preemption

import (
	"cmp"
	"math"
	"slices"

	"example.com/preemption/internal/columnar"
	"example.com/preemption/internal/score"
)

// Lower bounds on the cost of plans, so that few nodes and few branches are searched.

// An offer is an amount that one eviction frees, and its cost.
type offer struct {
	cost   score.Plan
	amount int64
}

type offers []offer

func (list offers) enough(missing int64) bool {
	for i := 0; i < len(list) && missing > 0; i++ {
		missing -= list[i].amount
	}
	return missing <= 0
}

// least bounds the cost of any of the offers that cover what is missing, which is more than zero:
// each criterion by itself, and the start given that top. It reorders the list.
func (list offers) least(missing int64) (cost score.Plan, possible bool) {
	if !list.enough(missing) {
		return cost, false
	}

	// It takes as many as the largest need.
	slices.SortFunc(list, func(a, b offer) int { return cmp.Compare(b.amount, a.amount) })
	n := 0
	for left := missing; left > 0; n++ {
		left -= list[n].amount
	}

	// One of them is the offer that completes the cheapest, or a dearer one.
	slices.SortFunc(list, func(a, b offer) int {
		return cmp.Or(cmp.Compare(a.cost.Top, b.cost.Top), cmp.Compare(b.cost.Start, a.cost.Start))
	})
	foreign := missing
	for i, left := 0, missing; i < len(list); i++ {
		if left > 0 {
			cost.Top, cost.Start = list[i].cost.Top, list[i].cost.Start
			left -= list[i].amount
		}
		if list[i].cost.Own == 0 && foreign > 0 {
			foreign -= list[i].amount
		}
	}
	if foreign > 0 {
		cost.Own = 1
	}

	slices.SortFunc(list, func(a, b offer) int { return cmp.Compare(a.cost.Sum, b.cost.Sum) })
	fewest := slices.MinFunc(list, func(a, b offer) int { return cmp.Compare(a.cost.Pods, b.cost.Pods) }).cost.Pods
	for _, o := range list[:n-1] {
		cost.Sum += o.cost.Sum
	}
	cost.Sum += max(list[n-1].cost.Sum, score.Weight(int32(cost.Top)))
	cost.Pods = int64(n) * fewest

	if slices.ContainsFunc(list, func(o offer) bool { return o.cost.Cost != score.Total{} }) {
		slices.SortFunc(list, func(a, b offer) int { return a.cost.Cost.Compare(b.cost.Cost) })
		for _, o := range list[:n] {
			cost.Cost = cost.Cost.Plus(o.cost.Cost)
		}
	}
	return cost, true
}

// nodeBounds bounds what it costs to place a member on each node, beside the plan so far. It reads
// the engine's rows, and leaves out filters, nominated pods, Eligible and PDBs, which only add to
// the cost.
type nodeBounds struct {
	tenancy *tenancy
	demands []columnar.Demand
	changed map[int][]int64 // by node and demand: what the plan's members take and its victims free
	gone    map[int32]bool  // the pods of the plan's victims
	top     int64           // plans with victims above it are of no interest
	// onlyAsked is the asked resource and lent its demand, both none unless just one is asked.
	onlyAsked, lent int

	// What victims cost at least that free quota: for the rules that the plan breaks now, for rule 7,
	// and for the easiest claim that is not met. The last two are found when first needed.
	unmetCost           score.Plan
	stayCost, claimCost *score.Plan

	// Of the node in turn.
	items   []boundItem
	amounts []int64 // by item, then demand
	missing []int64
	offered offers
}

type boundItem struct {
	cost     score.Plan
	access   access
	exempt   bool // from rule 7
	borrower int  // the queue whose excess limits how much of such items goes, none if nothing does
}

// newBounds returns the bounds for a member that the plan has requested. The others are the members
// on their nodes so far.
func (t *tenancy) newBounds(m *Pod, resources bool, others []*Pod, nodes []*Node) *nodeBounds {
	c := t.cluster
	b := &nodeBounds{tenancy: t, top: math.MaxInt64, changed: make(map[int][]int64), gone: make(map[int32]bool), unmetCost: t.costToFix(t.plan.unmet(), accessIfClaims)}
	if resources {
		b.demands, _, _ = c.engine.demandsOf(m, nil, nil)
	}
	b.findLent()
	change := func(p *Pod, n *Node, sign int64) {
		i := c.indexOf(n)
		if b.changed[i] == nil {
			b.changed[i] = make([]int64, len(b.demands))
		}
		for j, d := range b.demands {
			b.changed[i][j] += sign * c.engine.amount(p, d.Dim)
		}
	}
	for i, n := range nodes {
		if n != nil {
			change(others[i], n, -1)
		}
	}
	for _, e := range t.plan.evictions {
		for k, id := range e.pods {
			b.gone[id] = true
			change(e.victim.Pods[k], e.victim.Nodes[k], +1)
		}
	}
	return b
}

// findLent looks for the one asked resource. With several, rule 6 may hold by any, and bounds none.
func (b *nodeBounds) findLent() {
	b.onlyAsked, b.lent = none, none
	for r := range b.tenancy.plan.requested {
		if b.tenancy.plan.asked(r) && b.onlyAsked != none {
			b.onlyAsked = none
			return
		} else if b.tenancy.plan.asked(r) {
			b.onlyAsked = r
		}
	}
	if b.onlyAsked != none {
		name := b.tenancy.plan.after.Resources()[b.onlyAsked]
		b.lent = slices.IndexFunc(b.demands, func(d columnar.Demand) bool { return b.tenancy.cluster.engine.names[d.Dim] == name })
	}
}

// borrowedEnough reports whether rule 6 lets the items cover what is missing of the only asked
// resource: all of a queue's victims but one free less than it is over.
func (b *nodeBounds) borrowedEnough() bool {
	if b.lent == none {
		return true
	}
	missing, width := b.missing[b.lent], len(b.demands)
	for i := 0; i < len(b.items) && missing > 0; i++ {
		q, total := b.items[i].borrower, b.amounts[i*width+b.lent]
		if q != none {
			if slices.ContainsFunc(b.items[:i], func(x boundItem) bool { return x.borrower == q }) {
				continue
			}
			largest := total
			for k := i + 1; k < len(b.items); k++ {
				if amount := b.amounts[k*width+b.lent]; b.items[k].borrower == q {
					total += amount
					largest = max(largest, amount)
				}
			}
			total = min(total, max(saturated(b.tenancy.plan.excess(q, b.onlyAsked)-1, largest), 0))
		}
		missing -= total
	}
	return missing <= 0
}

// costToFix bounds the cost of the victims that fix a breach, of up to that access.
func (t *tenancy) costToFix(b breach, most access) score.Plan {
	if !b.found() {
		return score.Free
	}
	var list offers
	for _, e := range t.pool(b.queue) {
		if b.excess > 0 && !e.taken && e.freed[b.resource] > 0 && t.accessBy(e) <= most {
			list = append(list, offer{e.cost, e.freed[b.resource]})
		}
	}
	if cost, possible := list.least(max(b.excess, 1)); possible {
		return cost
	}
	return score.Unreachable
}

// beat narrows the bounds to plans that may be as good as one of that cost. Its top priority limits
// theirs only if no criterion before that can be improved on.
func (b *nodeBounds) beat(cost score.Plan) {
	if cost.Violations == 0 && (cost.Own == 0 || b.tenancy.plan.after.Len() == 1) {
		b.top = cost.Top
	}
}

// read gathers the potential victims on a node.
func (b *nodeBounds) read(node int) {
	c, table := b.tenancy.cluster, b.tenancy.cluster.engine.table
	b.items, b.amounts = b.items[:0], b.amounts[:0]
	from := 0
	if len(c.unitOf) == 0 && b.top < math.MaxInt32 { // without groups a row is in the order of own priorities
		from = table.FirstBelow(node, int32(max(b.top+1, math.MinInt32)))
	}
	i := from - 1
	for ref, priority := range table.Ranks(node, from) {
		i++
		id, cost := ref, score.Plan{}
		if ref < 0 {
			u := c.engine.units[^ref]
			if c.minimumOf(u) > 0 {
				b.readElastic(u, node)
				continue
			}
			x := &table.Unit(^ref).Cost
			id, cost = u.members[0], score.Plan{Top: x.Highest, Sum: x.Sum, Pods: x.Pods, Start: x.Start}
		}
		if !b.tenancy.inQuestion(id, priority) {
			continue
		}
		if ref >= 0 {
			cost = score.PlanOfPod(priority, table.Start(node, i))
		}
		if b.counts(id, cost) {
			b.add(id, cost, ref >= 0)
			for _, d := range b.demands {
				b.amounts = append(b.amounts, table.Request(node, i, d.Dim))
			}
		}
	}
}

// readElastic gathers the pods of an elastic group one by one, which costs no more than its end.
func (b *nodeBounds) readElastic(u *groupUnit, node int) {
	c := b.tenancy.cluster
	for _, id := range u.members {
		if b.tenancy.accessTo(id) == accessNone || c.slotOf(id).index != node {
			continue
		}
		p := c.pods.at(id).pod
		if cost := score.PlanOfPod(p.Priority, startOf(p.Start)); b.counts(id, cost) {
			b.add(id, cost, false)
			for _, d := range b.demands {
				b.amounts = append(b.amounts, c.engine.amount(p, d.Dim))
			}
		}
	}
}

// counts reports whether a victim is still there, and could be in a plan that wins.
func (b *nodeBounds) counts(id int32, cost score.Plan) bool {
	return cost.Top <= b.top && (len(b.gone) == 0 || !b.gone[id])
}

// add adds an item. Only a plain pod that is reclaimed has a borrower: rule 6 puts back less of a
// group than it frees, and passes over the others.
func (b *nodeBounds) add(id int32, cost score.Plan, plain bool) {
	access := b.tenancy.accessTo(id)
	if access == accessOwn {
		cost.Own = 1
	}
	q, leaving := b.tenancy.cluster.queueOf(id)
	exempt := leaving || q != b.tenancy.plan.home
	if !plain || leaving || access == accessOwn || b.tenancy.plan.standing == critical {
		q = none
	}
	b.items = append(b.items, boundItem{cost, access, exempt, q})
}

// of returns the bound for so many members on the node that was read last: the least for a plan
// that only reclaims, one that evicts in its own queue, and one that has to earn a claim.
func (b *nodeBounds) of(node, members int) score.Plan {
	table, changed := b.tenancy.cluster.engine.table, b.changed[node]
	b.missing = b.missing[:0]
	for j, d := range b.demands {
		missing := saturated(int64(members)*d.Amount, -max(table.Free(node, d.Dim), -math.MaxInt64))
		if changed != nil {
			missing = saturated(missing, -changed[j])
		}
		b.missing = append(b.missing, missing)
	}
	if !b.borrowedEnough() {
		return score.Unreachable
	}
	var has [accessNone]bool
	exempt := false // some victim with accessOwn is, from rule 7
	for i := range b.items {
		x := &b.items[i]
		has[x.access] = true
		exempt = exempt || x.access == accessOwn && x.exempt
	}
	least := b.upTo(accessReclaim)
	if has[accessOwn] && !least.Reachable() {
		least = b.upTo(accessOwn)
		if least.Reachable() && !exempt {
			least = least.AtLeast(b.costToStay())
		}
	} else if has[accessOwn] && b.unmetCost.Own > 0 { // its own victims then cost nothing extra
		least = b.upTo(accessOwn)
	}
	least = least.AtLeast(b.unmetCost)
	if has[accessIfClaims] {
		if cost := b.upTo(accessIfClaims).AtLeast(b.unmetCost); cost.Compare(least) < 0 {
			cost = cost.AtLeast(b.costToClaim())
			if cost.Compare(least) < 0 {
				least = cost
			}
		}
	}
	return least
}

// upTo bounds the cost of covering what is missing with the items of up to that access.
func (b *nodeBounds) upTo(most access) score.Plan {
	bound := score.Free
	for j, missing := range b.missing {
		if missing <= 0 {
			continue
		}
		b.offered = b.offered[:0]
		for i := range b.items {
			if amount := b.amounts[i*len(b.demands)+j]; amount > 0 && b.items[i].access <= most {
				b.offered = append(b.offered, offer{b.items[i].cost, amount})
			}
		}
		cost, possible := b.offered.least(missing)
		if !possible {
			return score.Unreachable
		}
		bound = bound.AtLeast(cost)
	}
	return bound
}

// costToStay bounds what rule 7 adds to a plan with a victim in its own queue: further victims
// there, until the queue is no longer over.
func (b *nodeBounds) costToStay() score.Plan {
	if b.stayCost == nil {
		cost := b.tenancy.costToFix(b.tenancy.plan.goesOver(), accessOwn)
		b.stayCost = &cost
	}
	return *b.stayCost
}

// costToClaim bounds each criterion over the branches whose claim is not met. The lowest claim that a
// plan earns needs victims for which no other has to be earned.
func (b *nodeBounds) costToClaim() score.Plan {
	if b.claimCost != nil {
		return *b.claimCost
	}
	least := score.Unreachable
	for q := b.tenancy.plan.home; q >= 0; q = b.tenancy.plan.after.Parent(q) {
		if !slices.ContainsFunc(b.tenancy.leaves, func(l leafView) bool { return l.access == accessIfClaims && l.branch == q }) {
			continue
		}
		if cost := b.tenancy.costToFix(b.tenancy.plan.claimOf(q), accessOwn); !least.Reachable() {
			least = cost
		} else if cost.Reachable() {
			least = score.Plan{Own: min(least.Own, cost.Own), Top: min(least.Top, cost.Top), Sum: min(least.Sum, cost.Sum), Pods: min(least.Pods, cost.Pods), Start: score.Never}
		}
	}
	b.claimCost = &least
	return least
}
