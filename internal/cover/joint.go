package cover

import (
	"slices"

	"example.com/preemption/internal/score"
)

// A jointProblem has a further dimension, in which an item frees the sum of its shares of what is missing. A set that is
// enough in the other dimensions is enough in this one, so the answer stays the same. But the bounds can no longer count
// on the CPU of one item together with the memory of another.
type jointProblem struct {
	items            []Item
	amounts, missing []int64
}

// of returns the items and what is missing with that dimension. They are valid until the next call.
func (j *jointProblem) of(items []Item, missing []int64) ([]Item, []int64) {
	const whole = 1 << 20 // stands for all that is missing in one dimension
	short := int64(0)
	for _, m := range missing {
		if m > 0 {
			short++
		}
	}
	if short < 2 {
		return items, missing
	}
	j.items, j.amounts = j.items[:0], slices.Grow(j.amounts[:0], len(items)*(len(missing)+1))
	for _, x := range items {
		shares, from := int64(0), len(j.amounts)
		for d, m := range missing {
			if m > 0 {
				shares += score.Share(whole, min(x.Amounts[d], m), m) // rounded up
			}
		}
		j.amounts = append(append(j.amounts, x.Amounts[:len(missing)]...), shares)
		j.items = append(j.items, Item{j.amounts[from:], x.Cost})
	}
	j.missing = append(append(j.missing[:0], missing...), short*whole)
	return j.items, j.missing
}
