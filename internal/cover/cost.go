package cover

import (
	"cmp"
	"math"
)

// A Cost is what a set of items costs. The smaller sum is cheaper, of equal ones
// the smaller count, then the fewer devices, the later start, and the fewer waits.
type Cost struct {
	Sum     int64
	Count   int64
	Devices int64
	// Start is the earliest of the items' starts, math.MaxInt64 if none has one.
	Start int64
	// Waits only break ties between distributions: a [Solver] does not look at them.
	Waits int64
}

// Nothing is the cost of no items.
var Nothing = Cost{Start: math.MaxInt64}

// Plus returns the cost of two sets together.
func (c Cost) Plus(o Cost) Cost {
	return Cost{c.Sum + o.Sum, c.Count + o.Count, c.Devices + o.Devices, min(c.Start, o.Start), c.Waits + o.Waits}
}

// Compare is negative if c is cheaper than o, zero if they cost the same.
func (c Cost) Compare(o Cost) int {
	switch {
	case c.Sum != o.Sum:
		return cmp.Compare(c.Sum, o.Sum)
	case c.Count != o.Count:
		return cmp.Compare(c.Count, o.Count)
	case c.Devices != o.Devices:
		return cmp.Compare(c.Devices, o.Devices)
	}
	return cmp.Or(cmp.Compare(o.Start, c.Start), cmp.Compare(c.Waits, o.Waits))
}

// cheaper is Compare by sum, count and devices alone.
func (c Cost) cheaper(o Cost) bool {
	return c.Sum < o.Sum || c.Sum == o.Sum && (c.Count < o.Count || c.Count == o.Count && c.Devices < o.Devices)
}
