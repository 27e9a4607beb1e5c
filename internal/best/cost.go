package best

import (
	"math"
	"slices"

	"example.com/preemption/internal/score"
)

// The bound on the caller's cost. Counting units says little here, since many may cost nothing. So
// each dimension is a fractional knapsack: no set frees what is missing for less than the units
// with the lowest cost per amount do, the last of them in part.

// sortByRate lists, by dimension, the units that free some of it, the cheapest per amount first.
func (s *Solver) sortByRate() {
	for len(s.byRate) < len(s.missing) {
		s.byRate = append(s.byRate, nil)
	}
	for d := range s.missing {
		list := s.byRate[d][:0]
		for unit := range s.Units {
			if s.amounts(unit)[d] > 0 {
				list = append(list, unit)
			}
		}
		slices.SortFunc(list, func(a, b int) int {
			return score.CompareRates(s.costOf(a), s.amounts(a)[d], s.costOf(b), s.amounts(b)[d])
		})
		s.byRate[d] = list
	}
}

func (s *Solver) costOf(unit int) int64 { return s.Units[unit].Cost.Cost.Capped() }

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
		if missing <= 0 {
			continue
		}
		knapsack, cheapest := int64(0), int64(math.MaxInt64)
		for _, unit := range s.byRate[d] {
			if unit < s.play[i] { // decided already
				continue
			}
			cheapest = min(cheapest, s.costOf(unit))
			if amount := s.amounts(unit)[d]; missing > 0 {
				knapsack = add(knapsack, score.Share(s.costOf(unit), min(missing, amount), amount))
				missing -= amount
			} else if cheapest <= knapsack {
				break // the other units cannot raise the bound
			}
		}
		least = max(least, knapsack, cheapest) // at least one unit goes whole
	}
	return least
}
