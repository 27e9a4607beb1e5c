package quota

import (
	"math"
	"math/bits"
	"slices"
)

// Usage is what each queue of a tree uses: the sum over its subtree.
type Usage struct {
	*Tree
	sums []sum // by queue, then resource
}

// A sum has 128 bits: the requests of a whole cluster may exceed 64.
type sum struct{ high, low uint64 }

func sumOf(amount int64) sum { return sum{uint64(amount >> 63), uint64(amount)} }

func (s *sum) add(o sum) {
	var carry uint64
	s.low, carry = bits.Add64(s.low, o.low, 0)
	s.high += o.high + carry
}

func (s *sum) subtract(o sum) {
	var borrow uint64
	s.low, borrow = bits.Sub64(s.low, o.low, 0)
	s.high -= o.high + borrow
}

// minus returns the difference to an amount that is not negative, at most the largest int64.
func (s sum) minus(amount int64) int64 {
	low, borrow := bits.Sub64(s.low, uint64(amount), 0)
	if high := s.high - borrow; high == math.MaxUint64 || high == 0 && low <= math.MaxInt64 {
		return int64(low)
	}
	return math.MaxInt64
}

// NewUsage returns the usage of a tree of which nothing is used.
func NewUsage(t *Tree) Usage { return Usage{t, make([]sum, t.Len()*len(t.resources))} }

// Clone returns an independent copy.
func (u Usage) Clone() Usage { return Usage{u.Tree, slices.Clone(u.sums)} }

// Carry returns the usage of another tree in which each leaf uses what the leaf of its name does
// here. The trees have to count the same resources; see [Tree.CountsAs].
func (u Usage) Carry(t *Tree) Usage {
	next := NewUsage(t)
	for r := range t.resources {
		for q, name := range t.names {
			if old, known := u.numbers[name]; known && !u.inner[old] {
				next.addUp(q, r, u.at(old, r))
			}
		}
	}
	return next
}

func (u Usage) at(q, r int) sum { return u.sums[q*len(u.resources)+r] }

func (u Usage) addUp(q, r int, amount sum) {
	for ; q != None; q = u.parents[q] {
		u.sums[q*len(u.resources)+r].add(amount)
	}
}

// Add adds amounts, by resource, to a leaf and its ancestors, or takes them away if sign is -1.
func (u Usage) Add(leaf int, amounts []int64, sign int64) {
	for r, amount := range amounts {
		amount *= sign
		if amount != 0 {
			u.addUp(leaf, r, sumOf(amount))
		}
	}
}

// Use returns what a queue uses of a resource, at most the largest int64.
func (u Usage) Use(q, r int) int64 { return u.at(q, r).minus(0) }

// OverGuarantee returns by how much a queue is over its guarantee; less than zero if it is under.
func (u Usage) OverGuarantee(q, r int) int64 { return u.at(q, r).minus(u.Guarantee(q, r)) }

// OverWithout is OverGuarantee without a part of the usage.
func (u Usage) OverWithout(part Usage, q, r int) int64 {
	rest := u.at(q, r)
	rest.subtract(part.at(q, r))
	return rest.minus(u.Guarantee(q, r))
}

// OverWithoutPart is OverGuarantee without a part of the queue's use.
func (u Usage) OverWithoutPart(part Part, q, r int) int64 {
	rest := u.at(q, r)
	rest.subtract(part[r])
	return rest.minus(u.Guarantee(q, r))
}

// OverWithoutBoth is OverWithout, and leaves out a further part of the queue's use.
func (u Usage) OverWithoutBoth(part Usage, further Part, q, r int) int64 {
	rest := u.at(q, r)
	rest.subtract(part.at(q, r))
	if further != nil {
		rest.subtract(further[r])
	}
	return rest.minus(u.Guarantee(q, r))
}

// OverLimit returns by how much a queue is over its limit, zero if it is not.
func (u Usage) OverLimit(q, r int) int64 {
	limit, isLimited := u.Limit(q, r)
	if !isLimited {
		return 0
	}
	return max(u.at(q, r).minus(limit), 0)
}
