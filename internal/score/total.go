package score

import (
	"cmp"
	"math"
	"math/big"
	"math/bits"
)

// A Total is a sum of the callers' costs. It has 128 bits, so that no number of pods overflows it.
type Total struct{ high, low uint64 }

// TotalOf returns a cost, which is not negative, as a total.
func TotalOf(cost int64) Total { return Total{low: uint64(cost)} }

// Plus returns the sum.
func (t Total) Plus(o Total) Total {
	low, carry := bits.Add64(t.low, o.low, 0)
	return Total{t.high + o.high + carry, low}
}

// Compare is negative if t is less.
func (t Total) Compare(o Total) int {
	if t.high != o.high {
		return cmp.Compare(t.high, o.high)
	}
	return cmp.Compare(t.low, o.low)
}

// Capped returns the total, or the greatest int64 if that is less. Lower bounds can use it.
func (t Total) Capped() int64 {
	if t.high > 0 {
		return math.MaxInt64
	}
	return int64(min(t.low, math.MaxInt64))
}

// String returns the decimal number.
func (t Total) String() string {
	n := new(big.Int).SetUint64(t.high)
	return n.Lsh(n, 64).Or(n, new(big.Int).SetUint64(t.low)).String()
}

// Share returns cost × part / whole, rounded up, for 0 <= part <= whole and 0 < whole.
func Share(cost, part, whole int64) int64 {
	high, low := bits.Mul64(uint64(cost), uint64(part))
	quotient, rest := bits.Div64(high, low, uint64(whole))
	return int64(quotient + min(rest, 1))
}

// CompareRates compares cost per amount, exactly. It is negative if the first is the cheaper.
func CompareRates(cost, amount, otherCost, otherAmount int64) int {
	var a, b Total
	a.high, a.low = bits.Mul64(uint64(cost), uint64(otherAmount))
	b.high, b.low = bits.Mul64(uint64(otherCost), uint64(amount))
	return a.Compare(b)
}

// Saturated adds and stops at the ends of int64. Sums of requests on a node fit, but not what is
// missing of them beside a demand at the end of the range.
func Saturated(a, b int64) int64 {
	sum := a + b
	if (sum < a) == (b < 0) {
		return sum
	}
	return math.MaxInt64 ^ b>>63 // the end in the direction of b
}
