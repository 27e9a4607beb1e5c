package preemption

import (
	"maps"
	"slices"

	"example.com/preemption/internal/columnar"
	"example.com/preemption/internal/cover"
	"example.com/preemption/internal/score"
)

// This file finds the cheapest distribution of the members under a [shortlist]'s easier rules, and lists the nodes that this takes.

// list takes in a node with its shares of every size. Most are never picked, so at first they only have a bound for a cost.
func (l *shortlist) list(n *gangNode) {
	g := l.evictableOn(n, l.highest)
	l.bounds.Set(g.items, len(l.demands))
	shares := make([]*share, min(g.fits, len(l.members)))
	for k := range shares {
		least, _ := l.bounds.Cost(g.missing(l.gangSearch, n, k+1))
		shares[k] = &share{node: n, members: k + 1, cost: least.Plus(g.cost), isBound: true}
		if least.Count == 0 {
			shares[k].cost.Waits += g.fewestWaits(l.gangSearch, n, k+1, 0, score.Never)
		}
	}
	l.listed[n.index] = shares
	l.closed.Set(n.index, true)
}

// solve finds the victims of the shares that only have a bound, and reports whether each costs no more than that.
func (l *shortlist) solve(shares []*share) (asBound bool) {
	asBound = true
	for _, x := range shares {
		if x.isBound && l.goesOn() {
			found, exact := l.share(x.node, x.members, l.highest)
			asBound, l.isValid = asBound && found.cost == x.cost, l.isValid && exact
			*x = *found
		}
	}
	return asBound
}

// extend lists the next nodes of a ranking.
func (l *shortlist) extend(members, nodes int) {
	for range nodes {
		n := l.pop(l.rankings[members-1])
		if n == nil {
			return
		}
		l.list(n)
	}
}

// rank ranks the nodes for each size of a share, and lists as many of the first as there are members.
func (l *shortlist) rank(outlook *columnar.Outlook) {
	for members := 1; members <= len(l.members); members++ {
		l.rankings = append(l.rankings, outlook.Rank(l.demands, members))
		if l.rankings[members-1].IsEmpty() {
			break
		}
	}
	l.extend(1, len(l.members))
}

// A pricing says what a share counts as, and what the nodes that are left in a ranking count as at least, given its next one.
type pricing struct {
	ofShare  func(*share) cover.Cost
	ofRest   func(next cover.Cost) cover.Cost
	isInVain func(least cover.Cost) bool // it may be nil
}

// cheapest returns the cheapest shares for all members and their price. It returns nil if there are none, or it gives up.
//
// It lets any number of further nodes compete, each at the price of the next one in its ranking. No real node is cheaper. So if
// the best distribution uses none of them, it is the best among all nodes. Otherwise the rankings that it draws on are extended.
func (l *shortlist) cheapest(by pricing) ([]*share, cover.Cost) {
	size := len(l.members)
	for more := 1; l.goesOn(); {
		nodes := slices.Sorted(maps.Keys(l.listed))
		options := make([][]cover.Option, len(nodes), len(nodes)+1)
		for j, index := range nodes {
			for _, x := range l.listed[index] {
				options[j] = append(options[j], cover.Option{Count: x.members, Cost: by.ofShare(x)})
			}
		}
		var further []cover.Option
		for k, r := range l.rankings {
			if next, found := r.Peek(l.closed); found {
				further = append(further, cover.Option{Count: k + 1, Cost: by.ofRest(next.Least)})
			}
		}
		together, parts := cover.Repeat(further, size)
		options = append(options, together) // the last node loses every tie
		picks, found := cover.Distribute(options, size)
		price := cover.CostOf(options, picks)
		if !found || by.isInVain != nil && by.isInVain(price) {
			break
		}
		if k := picks[len(nodes)]; k >= 0 {
			for _, members := range parts(together[k].Count) {
				l.extend(members, more)
			}
			more *= 2
			continue
		}
		var shares []*share
		for j, index := range nodes {
			if picks[j] >= 0 {
				shares = append(shares, l.listed[index][picks[j]])
			}
		}
		if l.solve(shares) && l.goesOn() {
			return shares, price
		}
	}
	return nil, cover.Nothing
}

// bound returns the least that the easier rules allow, if some groups go that cost so much. It also returns one or two
// distributions, of which the last has that price. It returns none if no plan can beat the best, or the shortlist has given up.
func (l *shortlist) bound(paid cover.Cost) (candidates [][]*share, least cover.Cost) {
	for index := range l.due.All {
		if n := l.nodeAt(index); n != nil && l.goesOn() {
			l.list(n)
		}
	}
	l.due = nil
	first, price := l.cheapest(l.beside(paid))
	if first == nil {
		return nil, least
	}
	if least = paid.Plus(price); price.Count == 0 || price.Waits == 0 {
		return [][]*share{first}, least
	}
	second, price := l.cheapest(l.waitsSince(least.Start))
	if second == nil {
		return nil, least
	}
	least.Waits = paid.Waits + price.Waits
	return [][]*share{first, second}, least
}

// surely returns what no plan is below, given the price of the cheapest distribution. See waitsSince for why they may differ.
func surely(price cover.Cost) cover.Cost {
	if price.Count > 0 {
		price.Waits = 0
	}
	return price
}

// beside is the plain pricing. It ends a search that cannot beat the best plan.
func (l *shortlist) beside(paid cover.Cost) pricing {
	isInVain := func(price cover.Cost) bool {
		return l.bestPlan != nil && l.bestCost.Compare(paid.Plus(surely(price))) <= 0
	}
	return pricing{func(x *share) cover.Cost { return x.cost }, func(next cover.Cost) cover.Cost { return next }, isInVain}
}

// waitsSince is the pricing that finds the fewest pods to wait for, once the start of the best plan is known. The first search
// may miss that, because it lets a later start win even in a share that does not have the plan's earliest victim.
//
// A share that starts too early cannot be in a best plan, which one more device expresses. A ranking orders by waits only where the
// starts are equal, so after a later start may come a node without any.
func (l *shortlist) waitsSince(start int64) pricing {
	price := func(c cover.Cost, waits int64) cover.Cost {
		if c.Start < start {
			return cover.Cost{Sum: c.Sum, Count: c.Count, Devices: c.Devices + 1, Start: score.Never}
		}
		return cover.Cost{Sum: c.Sum, Count: c.Count, Devices: c.Devices, Start: score.Never, Waits: waits}
	}
	fewest := make(map[*share]int64)
	ofShare := func(x *share) cover.Cost {
		if x.isBound || x.cost.Count == 0 || x.cost.Waits == 0 || x.cost.Start < start {
			return price(x.cost, x.cost.Waits)
		}
		if _, known := fewest[x]; !known {
			g := l.evictableOn(x.node, l.highest)
			fewest[x] = g.cost.Waits + g.fewestWaits(l.gangSearch, x.node, x.members, int(x.cost.Count-g.cost.Count), start)
		}
		return price(x.cost, fewest[x])
	}
	ofRest := func(next cover.Cost) cover.Cost {
		if next.Count > 0 && next.Start > start {
			return price(next, 0)
		}
		return price(next, next.Waits)
	}
	return pricing{ofShare: ofShare, ofRest: ofRest}
}
