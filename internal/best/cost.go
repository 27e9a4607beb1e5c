package best

import (
	"math"
	"slices"

	"example.com/preemption/internal/score"
)

// The bound on the caller's cost, or on the devices. No order has both. Counting units says little here, since many may cost nothing. So
// each dimension is a fractional knapsack: no set frees what is missing for less than the units
// with the lowest cost per amount do, the last of them in part. Units that have to go count in full.

type rate struct {
	unit         int
	cost, amount int64
	must         bool
}

// sortByRate lists, by dimension, the units that have to go, and then those that free some of it, the
// cheapest per amount first.
func (s *Solver) sortByRate() {
	for len(s.byRate) < len(s.missing) {
		s.byRate = append(s.byRate, nil)
	}
	for d := range s.missing {
		list := s.byRate[d][:0]
		for unit := range s.Units {
			if s.amounts(unit)[d] > 0 && !s.Units[unit].Must {
				list = append(list, rate{unit, s.costOf(unit), s.amounts(unit)[d], false})
			}
		}
		slices.SortFunc(list, func(a, b rate) int { return score.CompareRates(a.cost, a.amount, b.cost, b.amount) })
		for unit := range s.Units {
			if s.Units[unit].Must {
				list = slices.Insert(list, 0, rate{unit, s.costOf(unit), s.amounts(unit)[d], true})
			}
		}
		s.byRate[d] = list
	}
}

func (s *Solver) costOf(unit int) int64 {
	if s.byDevices {
		return s.Units[unit].Cost.Devices
	}
	return s.Units[unit].Cost.Cost.Capped()
}

// leastCost bounds the cost of the units that the suffix has to add, the given one among them.
func (s *Solver) leastCost(i, with int) int64 {
	least := int64(0)
	if with >= 0 {
		least = s.costOf(with)
	}
	if i == len(s.play) {
		return least
	}
	for d, missing := range s.missing {
		if missing <= 0 && s.musts[i] == 0 {
			continue
		}
		missing = max(missing, 0)
		knapsack, cheapest := int64(0), int64(math.MaxInt64)
		for _, r := range s.byRate[d] {
			if r.unit < s.play[i] { // decided already
				continue
			}
			cheapest = min(cheapest, r.cost)
			if r.must || r.amount <= missing {
				knapsack, missing = add(knapsack, r.cost), max(missing-r.amount, 0)
			} else if missing > 0 {
				knapsack, missing = add(knapsack, score.Share(r.cost, missing, r.amount)), 0
			} else if cheapest <= knapsack {
				break // the other units cannot raise the bound
			}
		}
		least = max(least, knapsack, cheapest) // at least one unit goes whole
	}
	return least
}
