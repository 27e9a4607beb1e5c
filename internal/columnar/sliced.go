package columnar

import (
	"math/bits"
	"slices"

	"example.com/preemption/internal/score"
)

// A SlicedColumn has an amount for each node, which is not negative. Its i-th set has the nodes whose amount has bit i. So a
// question about any set of nodes reads 64 of them at once, and amounts of up to 8 take four sets. The zero value has only zeros.
type SlicedColumn []NodeSet

// Set changes the amount of a node.
func (c *SlicedColumn) Set(node int, amount int64) {
	for len(*c) < bits.Len64(uint64(amount)) {
		*c = append(*c, nil)
	}
	for i := range *c {
		(*c)[i].Set(node, amount>>i&1 != 0)
	}
}

// At returns the amount of a node.
func (c SlicedColumn) At(node int) (amount int64) {
	for i, set := range c {
		if set.Has(node) {
			amount |= 1 << i
		}
	}
	return amount
}

// Sum adds up the amounts of some nodes. It saturates instead of overflowing.
func (c SlicedColumn) Sum(among NodeSet) (sum int64) {
	for _, set := range slices.Backward(c) {
		count := 0
		for b, nodes := range among {
			count += bits.OnesCount64(nodes & set.block(b))
		}
		sum = score.Saturated(score.Saturated(sum, sum), int64(count))
	}
	return sum
}

// Max returns the largest amount of some nodes, and zero if there are none.
func (c SlicedColumn) Max(among NodeSet) (most int64) {
	for b, leading := range among {
		var here int64
		for i := len(c) - 1; i >= 0 && leading != 0; i-- {
			if higher := leading & c[i].block(b); higher != 0 {
				leading, here = higher, here|1<<i
			}
		}
		most = max(most, here)
	}
	return most
}

// AtLeast returns those of some nodes that have at least an amount.
func (c SlicedColumn) AtLeast(among NodeSet, amount int64) NodeSet {
	if bits.Len64(uint64(amount)) > len(c) {
		return nil
	}
	enough := slices.Clone(among)
	for i, set := range c { // Invariant: enough is right for the bits below i.
		for b := range enough {
			if amount>>i&1 != 0 {
				enough[b] &= set.block(b)
			} else {
				enough[b] |= set.block(b) & among[b]
			}
		}
	}
	return enough
}
