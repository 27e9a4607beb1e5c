package columnar

import (
	"math"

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
// dimension one of them goes whole, and none frees it at less than the best cost per amount.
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
