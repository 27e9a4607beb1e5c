package preemption

import (
	"math"
	"slices"
	"sort"

	"example.com/preemption/internal/columnar"
	"example.com/preemption/internal/cover"
	"example.com/preemption/internal/reclaim"
	"example.com/preemption/internal/score"
)

// This file finds the cheapest victims for some members on one node, and distributes the members over the nodes. These are
// steps 3 to 5 of [gangSearch].

// share is a number of members on one node, and what that costs at least.
type share struct {
	node    *gangNode
	members int
	cost    cover.Cost
	refs    []int32 // residents evicted
	isBound bool    // the cost is only a lower bound, and there are no refs yet
}

// distribute spreads the first size members over the nodes at the least cost, with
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

	var picked []*share
	for j, k := range picks {
		if k >= 0 {
			picked = append(picked, shares[j][k])
		}
	}
	s.fillIn(p, picked)
}

// fillIn writes some shares into a plan. Members are alike, so that each may take any place: they take them in order.
func (s *gangSearch) fillIn(p *gangPlan, shares []*share) {
	left, isListed := s.members, make(map[int32]bool) // a group may be in several shares
	for _, x := range shares {
		n := s.cluster.nodes[x.node.index]
		for range x.members {
			p.nodes[left[0]], left = n, left[1:]
		}
		for i, v := range s.cluster.victims(n, x.refs) {
			if !isListed[x.refs[i]] {
				p.victims, isListed[x.refs[i]] = append(p.victims, v), true
			}
		}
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
			x, exact := s.share(&s.nodes[of[i].node], k, top)
			found[i], p.exact = x, p.exact && exact
			return x.cost
		})
		for _, i := range least {
			byNode[of[i].node] = append(byNode[of[i].node], found[i])
		}
	}

	return slices.DeleteFunc(byNode, func(of []*share) bool { return len(of) == 0 })
}

// shareBound is what a number of members costs at least on a node, by its index among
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

// share returns the cheapest victims for a number of members on a node.
func (s *gangSearch) share(n *gangNode, members int, top int64) (x *share, exact bool) {
	// Once the context has ended a share is what can be had without a search, and the
	// plan is no longer exact.
	steps := coverSteps
	switch {
	case s.ctx.Err() != nil:
		steps = 0 // what can be had at once from here on
	case s.steps.usedUp():
		steps = briefCoverSteps
	}

	// Largest first, as the solver wants it. Those of equal size stay in the order of
	// importance, so that the answer is always the same.
	g := s.evictableOn(n, top)
	if s.interrupted {
		return &share{node: n, members: members}, true
	}
	sort.Stable(g)
	set := s.solver.Cheapest(g.items, g.missing(s, n, members), steps)
	s.steps.add(set.Steps, stepsPerBranch)
	x = &share{node: n, members: members, cost: set.Cost.Plus(g.cost), refs: slices.Clone(g.forced)}
	for _, i := range set.Chosen {
		x.refs = append(x.refs, g.refs[i])
	}
	return x, (!n.leaving || s.await(x, g, set.Chosen, steps)) && set.Exact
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
	s.steps.add(set.Steps, stepsPerBranch)
	for _, i := range set.Chosen {
		x.refs = append(x.refs, g.waitRefs[i])
	}
	x.cost.Waits += set.Cost.Count
	s.mixed = s.mixed || len(chosen) > 0 && x.cost.Waits > 0
	return set.Exact
}

// fewestWaits bounds how many terminating pods the members await, beside so many victims that started no earlier than a time.
// Those free no more than the largest of such pods do.
func (g *evictable) fewestWaits(s *gangSearch, n *gangNode, members, victims int, start int64) int64 {
	missing := g.missing(s, n, members)
	for j := range missing {
		var amounts []int64
		for _, item := range g.items {
			if item.Cost.Start >= start {
				amounts = append(amounts, item.Amounts[j])
			}
		}
		slices.Sort(amounts)
		for _, amount := range amounts[max(len(amounts)-victims, 0):] {
			missing[j] -= amount
		}
		for _, w := range g.waits {
			missing[j] += w.Amounts[j]
		}
	}
	s.waitBounds.Set(g.waits, len(missing))
	least, _ := s.waitBounds.Cost(missing)
	return least.Count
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
	s.steps.add(len(s.table.Priorities(n.index))-s.firstUpTo(n, top), stepsPerResident)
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
		case s.fates[x.Ref] == groupGoes: // it is paid for
			g.forced = append(g.forced, x.Ref)
		case s.clashesWith(n, &x):
			g.forced, g.cost = append(g.forced, x.Ref), g.cost.Plus(cost)
		case cost.Count == 0:
			wait := cover.Item{Amounts: amounts, Cost: cover.Cost{Count: cost.Waits, Start: score.Never}}
			g.waits, g.waitRefs = append(g.waits, wait), append(g.waitRefs, x.Ref)
		case x.Seats > 1 && cost.Waits == 0 && s.spansNodes(&x):
			g.addEachPod(s, &x, amounts, cost)
			continue
		default:
			g.add(s, x.Ref, cover.Item{Amounts: amounts, Cost: cost})
			continue
		}
		for j := range amounts {
			g.freed[j] += amounts[j]
		}
	}
	g.fits = s.fitting(n, g.avail)
	return g
}

func (g *evictable) add(s *gangSearch, ref int32, item cover.Item) {
	g.items, g.refs, g.sizes = append(g.items, item), append(g.refs, ref), append(g.sizes, s.size(item.Amounts))
}

// addEachPod adds a group's pods as equal items, for a [shortlist]. The solver's bounds are weak if one item costs several times
// as much as the others.
func (g *evictable) addEachPod(s *gangSearch, x *columnar.Resident, amounts []int64, cost cover.Cost) {
	pods := int64(x.Seats)
	for i := range pods {
		part := make([]int64, len(amounts))
		for j, amount := range amounts {
			part[j] = (amount + i) / pods // the parts add up to the amount
		}
		each := cover.Cost{Sum: score.Weight(x.Priority), Count: 1, Devices: (cost.Devices + i) / pods, Start: cost.Start}
		g.add(s, x.Ref, cover.Item{Amounts: part, Cost: each})
	}
}

func (g *evictable) Len() int           { return len(g.items) }
func (g *evictable) Less(i, j int) bool { return g.sizes[i] > g.sizes[j] }
func (g *evictable) Swap(i, j int) {
	g.items[i], g.items[j] = g.items[j], g.items[i]
	g.refs[i], g.refs[j] = g.refs[j], g.refs[i]
	g.sizes[i], g.sizes[j] = g.sizes[j], g.sizes[i]
}

// missing is what the node lacks for the members once the forced and the terminating are gone.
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

// cost is what evicting a resident's pods on this node costs, where no budget is violated and top is
// the highest priority. Of those of that priority the start counts, on whatever node they run.
func (s *gangSearch) cost(n *gangNode, x *columnar.Resident, top int64) cover.Cost {
	c := cover.Cost{Sum: score.Weight(x.Priority), Count: 1, Devices: s.devicesOf(x.Ref), Start: score.Never}
	start := x.Start
	if rest := s.restOf(n, x); rest != nil {
		c.Sum, c.Count, c.Devices, c.Waits, start = rest.cost.Sum, rest.cost.Pods, rest.cost.Devices, rest.cost.Waits, rest.cost.Start
	} else if x.Ref < 0 {
		u := s.table.Unit(^x.Ref)
		c.Sum, c.Count, start = u.Cost.Sum, u.Cost.Pods, u.Cost.Start
	}
	switch pods := int64(x.Seats); { // all pods of a shortlist's group have one priority
	case !s.spansNodes(x):
	case c.Waits == 0:
		c.Sum, c.Count = pods*score.Weight(x.Priority), pods
		if c.Devices > 0 {
			c.Devices = devicesOf(s.partOn(n, x))
		}
	case c.Count == 0:
		c.Waits = pods
	default:
		here := s.tenancy().costOf(s.partOn(n, x))
		c.Sum, c.Count, c.Devices, c.Waits = here.Sum, here.Pods, here.Devices, here.Waits
	}
	if s.top(n, x) == top {
		c.Start = start
	}
	return c
}
