package columnar

import (
	"math"

	"example.com/preemption/internal/best"
	"example.com/preemption/internal/score"
)

// The callers' costs of pods are kept by reference, apart from the rows, so that a table without
// any is no larger and no slower.

// SetCost says what evicting a pod costs. It is zero until then, and has to be set to zero when
// the pod goes. A unit's cost is that of its [Unit].
func (t *Table) SetCost(ref int32, cost int64) {
	old := t.Cost(ref)
	if old == cost {
		return
	}
	if missing := int(ref) + 1 - len(t.costs); missing > 0 {
		t.costs = append(t.costs, make([]int64, missing)...)
	}
	t.costs[ref] = cost
	t.costly += int(min(cost, 1) - min(old, 1))
}

// Cost returns what evicting a pod costs.
func (t *Table) Cost(ref int32) int64 {
	if int(ref) >= len(t.costs) {
		return 0
	}
	return t.costs[ref]
}

// Costly reports whether any pod has a cost.
func (t *Table) Costly() bool { return t.costly > 0 }

// costOf returns what evicting a resident costs.
func (t *Table) costOf(ref int32) score.Total {
	if ref < 0 {
		return t.units[^ref].Cost.Cost
	}
	return score.TotalOf(t.Cost(ref))
}

// evictedCost adds up the costs of the evicted residents.
func (x *search) evictedCost(r *row) (total score.Total) {
	for _, i := range x.evicted {
		total = total.Plus(x.costOf(r.residents[i].ref))
	}
	return total
}

// leastCost bounds the cost of any residents, from one on, that make up the shortages. In each
// dimension one of them goes whole, and none frees it at less than the best cost per amount; what
// a resident frees counts only up to the shortage. This takes about as long as a reprieve, so it
// pays only before a slower evaluation, as with hooks or the best victims.
func (x *search) leastCost(r *row, from int) int64 {
	least := int64(0)
	for _, s := range x.short {
		cheapest, rateCost, rateAmount := int64(math.MaxInt64), int64(1), int64(0)
		for i := from; i < len(r.residents) && cheapest > 0; i++ {
			amount := min(x.request(r, i, s.dim), s.missing)
			if amount == 0 {
				continue
			}
			cost := x.costOf(r.residents[i].ref).Capped()
			cheapest = min(cheapest, cost)
			if score.CompareRates(cost, amount, rateCost, rateAmount) < 0 {
				rateCost, rateAmount = cost, amount
			}
		}
		least = max(least, cheapest)
		if rateAmount > 0 && rateCost <= math.MaxInt64/s.missing {
			least = max(least, rateCost*s.missing/rateAmount)
		}
	}
	return least
}

// tooCostly reports whether a node surely loses to the best so far, by the cost or before it. If no
// earlier criterion lets the node win, no victim of a winning set costs more than the best set as
// a whole. On most nodes the residents that are so cheap do not make up the shortages.
func (x *search) tooCostly(node int) bool {
	r := &x.rows[node]
	if x.bestNode == none || x.odd > 0 && r.odd > 0 {
		return false
	}
	priority := x.Priority // victims are below it
	for _, criterion := range x.Policy.Order {
		switch {
		case criterion == best.Cost:
			return !x.shortages(node) || !x.cheapSuffice(r, priority)
		case criterion == best.Violations && x.bestScore.Violations == 0:
		case criterion == best.Top && !x.Reordered && x.bestScore.Top < int64(x.Priority):
			top := int32(max(x.bestScore.Top, math.MinInt32))
			if !x.possibleBelow(node, top+1) {
				return true
			}
			if x.possibleBelow(node, top) {
				return false
			}
			priority = top + 1
		default:
			return false
		}
	}
	return false
}

// possibleBelow reports whether evicting residents below a priority may be enough on a node. It
// reads the levels alone, which saves loading the row.
func (x *search) possibleBelow(node int, priority int32) bool {
	k := 0
	for k <= x.top && x.levels[k].low < priority {
		k++
	}
	if k == 0 {
		return false
	}
	for _, d := range x.Demands {
		if sum(x.levels[k-1].clean.at(node, d.Dim), x.spentSum.at(node, d.Dim)) < d.Amount {
			return false
		}
	}
	return true
}

// cheapSuffice reports whether the residents below a priority that each cost no more than the best
// set make up all shortages.
func (x *search) cheapSuffice(r *row, priority int32) bool {
	from := 0
	if priority < x.Priority || !x.allMayGo {
		from = r.below(priority)
	}
	for _, s := range x.short {
		missing := s.missing
		for i := from; i < len(r.residents) && missing > 0; i++ {
			amount := x.request(r, i, s.dim)
			if amount > 0 && x.costOf(r.residents[i].ref).Compare(x.bestScore.Cost) <= 0 {
				missing -= amount
			}
		}
		if missing > 0 {
			return false
		}
	}
	return true
}
