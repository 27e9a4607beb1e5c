package preemption

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"sort"

	"example.com/preemption/internal/columnar"
	"example.com/preemption/internal/cover"
	"example.com/preemption/internal/reclaim"
	"example.com/preemption/internal/score"
)

// gangSearch is the exact search for the placement and the victims that cost
// least. It reads the engine's table instead of pods, one row a node. It is exact for these reasons:
//
//  1. Nodes are independent. At a given placement, whether a victim can stay depends only on its node.
//  2. Capacity only grows with the priority up to which pods are evicted, so bisection finds the least
//     one that suffices. Every best plan has that top priority.
//  3. The cheapest victims for k members on one node are a covering knapsack, which internal/cover
//     solves by branch and bound.
//  4. For N members only the N cheapest nodes for each k are needed. If another were used, a cheaper
//     one would be free to replace it.
//  5. The distribution over those nodes is a min-plus dynamic program. Costs need not be convex, since
//     one large victim can make room for two members, and addition preserves their order.
//  6. A plan for all members is a plan for the commonest kind, so that kind's best cost is a lower
//     bound. A domain is skipped only if a lower bound is worse than the best plan so far.
//
// Invariant: nothing on a node depends on what happens on another one. newGangSearch
// refuses clusters where it does.
type gangSearch struct {
	*gangQuery
	members  []int // those that it places, all of one kind
	table    *columnar.Table
	demands  []columnar.Demand // of one member
	ports    []HostPort        // of one member
	nodes    []gangNode        // those that members can be placed on
	shut     bool              // others are left out to spare a budget
	unsorted bool              // a row is not in the order of its pods' own priorities
	mixed    bool              // a share has both victims and pods to wait for: an equal one may wait for fewer
	avail    []int64           // by demand; capacity's
	buffer   evictable
	solver   cover.Solver
	slab     victimSlab
	pause    func() // see [gangQuery.searchExactly]
}

// gangNode is what the search keeps for a node.
type gangNode struct {
	index int     // in the cluster
	free  []int64 // by demand
	// most is how many members the node takes by what no pod requests and no eviction
	// changes, and by their own ports.
	most int64
	// first is the index of the first resident of a priority below the gang's.
	first int
	// leaving says that some resident is terminating, which the table does not know.
	leaving bool
}

// newGangSearch returns the search for members of one kind in the query's domain, nil if it does
// not apply.
func newGangSearch(q *gangQuery, members []int) *gangSearch {
	// Whether it applies, cheapest test first.
	c, g := q.cluster, q.gang
	f := q.sorted
	if !f.local || !f.resources || len(members) > cover.MostMembers || q.coupled() {
		return nil
	}
	model := g.Members[members[0]]
	demands, beyond, ok := c.compiled().demandsOf(model, nil, nil)
	if !ok {
		return nil
	}
	s := &gangSearch{gangQuery: q, members: members, unsorted: q.odd(), table: c.compiled().table,
		demands: demands, avail: make([]int64, len(demands))}
	if f.ports {
		s.ports = wantedPorts(model)
	}

	// The nodes that take a member once enough pods are gone. What nominated pods hold
	// is not free; the nominations of members hold nothing.
	s.nodes = make([]gangNode, 0, len(q.domain.indices))
	amounts := make([]int64, len(q.domain.indices)*len(demands))
	for _, i := range q.domain.indices {
		node := c.nodes[i]
		n := gangNode{index: i, most: s.perNode(node, beyond), leaving: c.slots[i].leaving > 0}
		rejected, err := f.rejects(members[0], node)
		if err != nil || q.ctx.Err() != nil {
			return nil // another attempt reports it
		}
		if n.most == 0 || rejected || s.blocked(node) {
			continue
		}
		n.free, amounts = amounts[:len(demands):len(demands)], amounts[len(demands):]
		held := q.holding(model, node)
		for j, d := range demands {
			n.free[j] = s.table.Free(i, d.Dim)
			for _, h := range held {
				n.free[j] -= c.compiled().amount(h, d.Dim)
			}
		}
		n.first = s.table.FirstBelow(i, q.ceiling)
		s.nodes = append(s.nodes, n)
	}
	return s
}

// perNode is how many members a node takes at most, whoever is evicted: by the
// resources that no pod requests, and because two members would want the same
// ports.
func (s *gangSearch) perNode(n *Node, beyond []demand) int64 {
	most := int64(len(s.members))
	if len(s.ports) > 0 {
		most = 1
	}
	for _, d := range beyond {
		most = min(most, n.Allocatable[d.name]/d.amount)
	}
	return most
}

// blocked reports whether a pod that stays has a port that the members want.
func (s *gangSearch) blocked(n *Node) bool {
	if len(s.ports) == 0 {
		return false
	}
	for _, p := range s.holding(s.gang.Members[s.members[0]], n) {
		if clashes(s.ports, p.HostPorts) > 0 {
			return true
		}
	}
	for _, p := range s.cluster.PodsOn(n) {
		if clashes(s.ports, p.HostPorts) == 0 {
			continue
		}
		v := s.cluster.victimOf(p, n)
		if v.Priority >= s.ceiling || !s.mayEvict(v) { // the search reads no pod of that priority, of whatever queue
			return true
		}
		if s.cluster.overdrawn(runningPart(v)) {
			s.shut = true
			return true
		}
	}
	return false
}

// Two tops are below every priority. Up to belowAllTops no pod is a victim, and waitingTop is the top of a
// resident whose pods are all terminating.
const (
	belowAllTops = math.MinInt64
	waitingTop   = belowAllTops + 1
)

// partlyGone returns a resident as a victim if the table may overstate what it costs, and nil if not.
func (s *gangSearch) partlyGone(n *gangNode, x *columnar.Resident) *Victim {
	if !n.leaving || x.Ref >= 0 && !s.cluster.isLeaving(x.Ref) {
		return nil
	}
	return s.victim(n, x)
}

// top is the highest own priority of a resident's running pods.
func (s *gangSearch) top(n *gangNode, x *columnar.Resident) int64 {
	if v := s.partlyGone(n, x); v != nil {
		return max(s.tenancy().costOf(v).Top, waitingTop)
	}
	if x.Ref < 0 {
		return s.table.Unit(^x.Ref).Cost.Highest
	}
	return int64(x.Priority)
}

// spent reports whether evicting a resident surely violates a PDB.
func (s *gangSearch) spent(n *gangNode, x *columnar.Resident) bool {
	if v := s.partlyGone(n, x); v != nil {
		return s.cluster.overdrawn(runningPart(v))
	}
	return s.table.Spent(x)
}

// firstUpTo returns from which resident of a node on some may have no priority above top, or a
// port that the members want.
func (s *gangSearch) firstUpTo(n *gangNode, top int64) int {
	if s.unsorted || n.leaving || len(s.ports) > 0 {
		return n.first
	}
	priorities := s.table.Priorities(n.index)
	first := len(priorities)
	for first > n.first && int64(priorities[first-1]) <= top {
		first--
	}
	return first
}

// goes reports whether a resident may be evicted without violating a budget.
func (s *gangSearch) goes(n *gangNode, x *columnar.Resident) bool {
	return !s.spent(n, x) && (s.Eligible == nil || s.mayEvict(s.victim(n, x)))
}

// victim returns a resident as a victim.
func (s *gangSearch) victim(n *gangNode, x *columnar.Resident) *Victim {
	return s.cluster.resident(&s.slab, s.cluster.nodes[n.index], x.Ref)
}

func (s *gangSearch) clashesWith(n *gangNode, x *columnar.Resident) bool {
	return len(s.ports) > 0 && slices.ContainsFunc(s.victim(n, x).Pods, func(p *Pod) bool {
		return clashes(s.ports, p.HostPorts) > 0
	})
}

// capacity returns how many members a node takes with all pods gone that may go
// and have no priority above top.
func (s *gangSearch) capacity(n *gangNode, top int64) int {
	// A pod that stays and has one of the ports rules the node out. With no pod gone only
	// the pods' ports are of interest, if the members want any.
	copy(s.avail, n.free)
	if top > math.MinInt64 || len(s.ports) > 0 {
		for i, x := range s.table.Residents(n.index, s.firstUpTo(n, top)) {
			if s.top(n, &x) <= top && s.goes(n, &x) {
				for j, d := range s.demands {
					s.avail[j] += s.table.Request(n.index, i, d.Dim)
				}
			} else if s.clashesWith(n, &x) {
				return 0
			}
		}
	}

	return s.fitting(n, s.avail)
}

// fitting returns how many members a node takes if so much is available.
func (s *gangSearch) fitting(n *gangNode, avail []int64) int {
	// The scarcest dimension decides. Less than nothing may be available, where pods
	// are bound that do not fit.
	fit := n.most
	for j, d := range s.demands {
		fit = min(fit, max(avail[j], 0)/d.Amount)
	}
	return int(fit)
}

// capacityUpTo sums the capacities, but stops once all members are placed.
func (s *gangSearch) capacityUpTo(top int64) int {
	sum := 0
	for i := range s.nodes {
		if sum += s.capacity(&s.nodes[i], top); sum >= len(s.members) {
			return len(s.members)
		}
	}
	return sum
}

// leaveOut says why the members from one on are not placed.
func (s *gangSearch) leaveOut(p *gangPlan, from int) {
	reason := noRoom
	if from < len(s.members) && s.Budgets == BudgetsRespected && s.anySpent() {
		reason += " while disruption budgets are respected"
	}
	for _, i := range s.members[from:] {
		p.refused(i, reason, unschedulable(reason))
	}
}

// beaten reports whether a domain before this one has a better plan for sure: it places all members
// without a violation, and here they need victims of a higher priority, or of the same and a
// greater sum.
func (s *gangSearch) beaten(r *gangPlan) bool {
	if r == nil || r.placed() < len(r.nodes) || r.violations > 0 || len(r.victims) == 0 {
		return false
	}
	cost := s.costOf(r)
	top := max(cost.Top, waitingTop)
	return s.capacityUpTo(top) < len(s.members) || s.capacityUpTo(top-1) < len(s.members) && s.leastSum(top) > cost.Sum
}

// best finds the plan that places the most members at the least cost.
func (s *gangSearch) best() *gangPlan {
	// As many members as there is room for with all gone that may go.
	tops := s.tops()
	size := s.capacityUpTo(tops[len(tops)-1])
	p := s.newPlan()
	s.leaveOut(p, size)
	// With spent budgets violated more members might be placed. That the search does
	// not know.
	p.exact = size == len(s.members) || !s.anySpent() || s.Budgets == BudgetsRespected
	if size < len(s.members) && (size < s.gang.minCount() || len(s.members) < len(s.gang.Members)) {
		s.placeAnywhere(p, size, tops[len(tops)-1]) // this is a refusal, which needs no victims
		return p
	}

	// The least priority that suffices: capacities grow with it.
	i, _ := slices.BinarySearchFunc(tops, size, func(top int64, size int) int {
		return cmp.Compare(s.capacityUpTo(top), size)
	})
	s.distribute(p, size, tops[i])
	p.exact = p.exact && (!s.mixed || s.costOf(p).Waits == 0)
	return p
}

// placeAnywhere gives so many members the first places that there are with all pods up to top gone.
func (s *gangSearch) placeAnywhere(p *gangPlan, size int, top int64) {
	left := s.members[:size]
	for i := 0; len(left) > 0; i++ {
		for range min(s.capacity(&s.nodes[i], top), len(left)) {
			p.nodes[left[0]], left = s.cluster.nodes[s.nodes[i].index], left[1:]
		}
	}
}

// tops returns the priorities of those that may go, ascending, after one that is
// below all of them. That one stands for no eviction at all. There may be others
// among them: with these as many members find a place as with the next below.
func (s *gangSearch) tops() []int64 {
	seen := make(map[int64]bool)
	for i := range s.nodes {
		n := &s.nodes[i]
		last := int64(math.MinInt64) // neighbours often have the same
		for _, priority := range s.table.Priorities(n.index)[n.first:] {
			if top := int64(priority); top != last {
				seen[top], last = true, top
			}
		}
		if n.leaving {
			for _, x := range s.table.Residents(n.index, n.first) {
				seen[s.top(n, &x)] = true
			}
		}
	}
	for _, u := range s.table.Units() {
		seen[u.Cost.Highest] = true
	}
	delete(seen, math.MinInt64)
	return append([]int64{math.MinInt64}, slices.Sorted(maps.Keys(seen))...)
}

// anySpent reports whether the search left pods alone to spare a budget.
func (s *gangSearch) anySpent() bool {
	if s.shut {
		return true
	}
	for i := range s.nodes {
		for _, x := range s.table.Residents(s.nodes[i].index, s.nodes[i].first) {
			if s.spent(&s.nodes[i], &x) {
				return true
			}
		}
	}
	return false
}

// share is a number of members on one node, and what that costs at least.
type share struct {
	node    *gangNode
	members int
	cost    cover.Cost
	refs    []int32 // residents evicted
}

// distribute spreads so many members over the nodes at the least cost, with
// no pod evicted of a priority above top: the members in their order to the nodes
// in theirs.
func (s *gangSearch) distribute(p *gangPlan, size int, top int64) {
	// The distribution is over numbers: which share of which node.
	shares := s.shares(p, size, top)
	options := make([][]cover.Option, len(shares))
	for j, of := range shares {
		for _, x := range of {
			options[j] = append(options[j], cover.Option{Count: x.members, Cost: x.cost})
		}
	}
	picks, _ := cover.Distribute(options, size) // the capacities say that it can be done

	// Members are alike, so that each may take any place: they take them in order.
	next := 0
	for j, k := range picks {
		if k < 0 {
			continue
		}
		x := shares[j][k]
		n := s.cluster.Nodes()[x.node.index]
		for range x.members {
			p.nodes[s.members[next]] = n
			next++
		}
		p.victims = append(p.victims, s.cluster.victims(n, x.refs)...)
	}
	sortByImportance(p.victims, s.Compare)
}

// These bound the branching for one share: to some milliseconds, and to far less once the gang's steps are used up.
const (
	coverSteps      = 50_000
	briefCoverSteps = 500
)

// shares returns, node by node, the shares that could be part of the cheapest
// distribution.
//
// Of the nodes that could take k members, as many of the cheapest as there are
// members will do: if another one were used, one of these would not be, and could
// take its place.
func (s *gangSearch) shares(p *gangPlan, size int, top int64) [][]*share {
	byNode := make([][]*share, len(s.nodes))
	for k, of := range s.shareBounds(size, top) {
		// Only those that are among the cheapest, by their bounds, are solved.
		costs := make([]cover.Cost, len(of))
		for i, b := range of {
			costs[i] = b.cost
		}
		found := make([]*share, len(of))
		least := cover.Least(size, costs, func(i int) cover.Cost {
			found[i] = s.share(p, of[i].node, k, top)
			return found[i].cost
		})
		for _, i := range least {
			byNode[of[i].node] = append(byNode[of[i].node], found[i])
		}
	}

	return slices.DeleteFunc(byNode, func(of []*share) bool { return len(of) == 0 })
}

// shareBound is what so many members cost at least on a node, by its index among
// those searched.
type shareBound struct {
	node int
	cost cover.Cost
}

// shareBounds returns the bounds by number of members. They take a sort a node, where
// a share takes a search, so they are computed for all nodes and numbers.
func (s *gangSearch) shareBounds(size int, top int64) [][]shareBound {
	bounds := make([][]shareBound, size+1)
	var b cover.Bounds
	for i := range s.nodes {
		n := &s.nodes[i]
		g := s.evictableOn(n, top)
		most := min(g.fits, size)
		if most == 0 {
			continue
		}

		// The items are the same for any number of members; what is missing is not.
		b.Set(g.items, len(s.demands))
		for k := 1; k <= most; k++ {
			if cost, ok := b.Cost(g.missing(s, n, k)); ok {
				bounds[k] = append(bounds[k], shareBound{i, cost.Plus(g.cost)})
			}
		}
	}
	return bounds
}

// leastSum bounds the priority sum of the victims for all members, with no priority above top. It
// takes longer than shareBounds and tells more.
func (s *gangSearch) leastSum(top int64) int64 {
	options := make([][]cover.Option, len(s.nodes))
	var list reclaim.Offers
	for i := range s.nodes {
		n := &s.nodes[i]
		if s.capacity(n, top) == 0 {
			continue
		}
		g := s.evictableOn(n, top)
		for k := 1; k <= min(g.fits, len(s.members)); k++ {
			sum := int64(0)
			for d, missing := range g.missing(s, n, k) {
				list = list[:0]
				for _, x := range g.items {
					if missing > 0 && x.Amounts[d] > 0 {
						cost := score.Plan{Top: math.MinInt32, Sum: x.Cost.Sum}
						list = append(list, reclaim.Offer{Cost: cost, Amount: x.Amounts[d]})
					}
				}
				least, _ := list.Least(max(missing, 1))
				sum = max(sum, least.Sum)
			}
			options[i] = append(options[i], cover.Option{Count: k, Cost: cover.Cost{Sum: sum + g.cost.Sum}})
		}
	}
	picks, _ := cover.Distribute(options, len(s.members))
	total := int64(0)
	for i, k := range picks {
		if k >= 0 {
			total += options[i][k].Cost.Sum
		}
	}
	return total
}

// share returns so many members on a node at their cheapest.
func (s *gangSearch) share(p *gangPlan, node, members int, top int64) *share {
	// Once the context has ended a share is what can be had without a search, and the
	// plan is no longer exact.
	n, steps := &s.nodes[node], coverSteps
	switch {
	case s.ctx.Err() != nil:
		steps = 0 // what can be had at once from here on
	case s.effort.exact.usedUp():
		steps = briefCoverSteps
	}

	// Largest first, as the solver wants it. Those of equal size stay in the order of
	// importance, so that the answer is always the same.
	g := s.evictableOn(n, top)
	if s.interrupted {
		return &share{node: n, members: members}
	}
	sort.Stable(g)
	set := s.solver.Cheapest(g.items, g.missing(s, n, members), steps)
	s.effort.exact.add(set.Steps, stepsPerBranch)
	p.exact = p.exact && set.Exact
	x := &share{node: n, members: members, cost: set.Cost.Plus(g.cost), refs: slices.Clone(g.forced)}
	for _, i := range set.Chosen {
		x.refs = append(x.refs, g.refs[i])
	}
	if n.leaving {
		exact := s.await(x, g, set.Chosen, steps)
		p.exact = p.exact && exact
	}
	return x
}

// await adds to a share the fewest terminating pods that free what its victims leave missing.
func (s *gangSearch) await(x *share, g *evictable, chosen []int, steps int) (exact bool) {
	missing := g.missing(s, x.node, x.members)
	for j := range missing {
		for _, i := range chosen {
			missing[j] -= g.items[i].Amounts[j]
		}
		for _, w := range g.waits {
			missing[j] += w.Amounts[j]
		}
	}
	set := s.solver.Cheapest(g.waits, missing, steps)
	s.effort.exact.add(set.Steps, stepsPerBranch)
	for _, i := range set.Chosen {
		x.refs = append(x.refs, g.waitRefs[i])
	}
	x.cost.Waits += set.Cost.Count
	s.mixed = s.mixed || len(chosen) > 0 && x.cost.Waits > 0
	return set.Exact
}

// evictable are the residents of a node that may go. They sort largest first. One is
// used for all nodes: there may be ten thousand of them, with fifty residents each.
//
// Invariant: items, refs and sizes are of the same residents, in the same order;
// what an item frees is in the slab.
type evictable struct {
	items  []cover.Item
	refs   []int32   // by item
	sizes  []float64 // by item
	forced []int32   // others, which have a port that the members want
	// Others, which are terminating. They cost nothing, so the items only have to free the rest.
	waits    []cover.Item
	waitRefs []int32
	freed    []int64 // by the forced and the terminating ones, by demand
	avail    []int64 // with all gone, by demand
	fits     int     // how many members then do
	cost     cover.Cost
	lack     []int64
	slab     []int64
}

// evictableOn returns the residents of a node that may go and have no priority above
// top. They are valid until the next call.
func (s *gangSearch) evictableOn(n *gangNode, top int64) *evictable {
	s.pause()
	s.effort.exact.add(len(s.table.Priorities(n.index))-s.firstUpTo(n, top), stepsPerResident)
	g, dims := &s.buffer, len(s.demands)
	*g = evictable{items: g.items[:0], refs: g.refs[:0], sizes: g.sizes[:0], forced: g.forced[:0], slab: g.slab[:0],
		freed: append(g.freed[:0], make([]int64, dims)...), avail: append(g.avail[:0], n.free...),
		lack: g.lack, cost: cover.Nothing}
	for i, x := range s.table.Residents(n.index, s.firstUpTo(n, top)) {
		if s.top(n, &x) > top || !s.goes(n, &x) {
			// It stays: above the top, or a budget or Eligible forbids it. If it has one of
			// the members' ports none of them fits.
			if s.clashesWith(n, &x) {
				return g
			}
			continue
		}

		// What items free is appended to one slab: they are many and short.
		for _, d := range s.demands {
			g.slab = append(g.slab, s.table.Request(n.index, i, d.Dim))
		}
		amounts := g.slab[len(g.slab)-dims:]
		for j := range amounts {
			g.avail[j] += amounts[j]
		}

		// What has a port that the members want goes whatever else does: it is no item,
		// but its cost and what it frees count for every number of members.
		switch cost := s.cost(n, &x, top); {
		case s.clashesWith(n, &x):
			g.forced, g.cost = append(g.forced, x.Ref), g.cost.Plus(cost)
		case cost.Count == 0:
			wait := cover.Item{Amounts: amounts, Cost: cover.Cost{Count: cost.Waits, Start: score.Never}}
			g.waits, g.waitRefs = append(g.waits, wait), append(g.waitRefs, x.Ref)
		default:
			g.items = append(g.items, cover.Item{Amounts: amounts, Cost: cost})
			g.refs, g.sizes = append(g.refs, x.Ref), append(g.sizes, s.size(amounts))
			continue
		}
		for j := range amounts {
			g.freed[j] += amounts[j]
		}
	}
	g.fits = s.fitting(n, g.avail)
	return g
}

func (g *evictable) Len() int           { return len(g.items) }
func (g *evictable) Less(i, j int) bool { return g.sizes[i] > g.sizes[j] }
func (g *evictable) Swap(i, j int) {
	g.items[i], g.items[j] = g.items[j], g.items[i]
	g.refs[i], g.refs[j] = g.refs[j], g.refs[i]
	g.sizes[i], g.sizes[j] = g.sizes[j], g.sizes[i]
}

// missing is what the node lacks for so many members once the forced and the terminating are gone.
func (g *evictable) missing(s *gangSearch, n *gangNode, members int) []int64 {
	g.lack = g.lack[:0]
	for j, d := range s.demands {
		g.lack = append(g.lack, int64(members)*d.Amount-n.free[j]-g.freed[j])
	}
	return g.lack
}

// size compares items across dimensions: in units of what one member needs, of which
// more than one is no better than one. Every resident takes a seat, so seats say
// nothing. It is the order in which items are tried and no criterion.
func (s *gangSearch) size(amounts []int64) float64 {
	size := 0.0
	for j, d := range s.demands {
		if d.Dim != columnar.Seat {
			size += min(float64(amounts[j])/float64(d.Amount), 1)
		}
	}
	return size
}

// cost is what evicting a resident costs, where no budget is violated and top is
// the highest priority. Of those of that priority the start counts.
func (s *gangSearch) cost(n *gangNode, x *columnar.Resident, top int64) cover.Cost {
	c := cover.Cost{Sum: score.Weight(x.Priority), Count: 1, Start: score.Never}
	start := x.Start
	if v := s.partlyGone(n, x); v != nil {
		running := s.tenancy().costOf(v)
		c.Sum, c.Count, c.Waits, start = running.Sum, running.Pods, running.Waits, running.Start
	} else if x.Ref < 0 {
		u := s.table.Unit(^x.Ref)
		c.Sum, c.Count, start = u.Cost.Sum, u.Cost.Pods, u.Cost.Start
	}
	if s.top(n, x) == top {
		c.Start = start
	}
	return c
}
