package cover

import (
	"math"
	"slices"

	"example.com/preemption/internal/score"
)

// Bounds say what it takes at least to make up what is missing, from all of a set
// of items. They may be set again, and keep their memory.
type Bounds struct {
	items []Item
	// sums[d][m] is the sum of the m largest amounts in dimension d.
	sums [][]int64
	// least has the least sum, count and devices of an item.
	least Cost
	// thriftiest is by dimension the item with the fewest devices for its amount. It is empty if no item has any.
	thriftiest []int
	// starts are those of the items that can be in a set of the least cost; Cost's.
	starts []int64
}

// Set computes the bounds of these items, in O(items × log items) a dimension. The
// items must stay as they are.
func (b *Bounds) Set(items []Item, dims int) {
	b.items = items
	for len(b.sums) < dims {
		b.sums = append(b.sums, nil)
	}
	b.sums = b.sums[:dims]
	for d := range b.sums {
		sums := append(b.sums[d][:0], 0)
		for i := range items {
			sums = append(sums, items[i].Amounts[d])
		}
		largest := sums[1:]
		slices.Sort(largest)
		slices.Reverse(largest)
		for m, amount := range largest {
			sums[m+1] = sums[m] + amount
		}
		b.sums[d] = sums
	}
	b.findLeast()
}

// setToTail computes the bounds of all items of other bounds but the first, without sorting them again.
func (b *Bounds) setToTail(all *Bounds) {
	b.items = all.items[1:]
	b.sums = slices.Grow(b.sums[:0], len(all.sums))[:len(all.sums)]
	for d, sums := range all.sums {
		gone, larger := all.items[0].Amounts[d], 0
		for sums[larger+1]-sums[larger] > gone {
			larger++
		}
		b.sums[d] = append(b.sums[d][:0], sums[:len(sums)-1]...)
		for m := larger + 1; m < len(sums)-1; m++ {
			b.sums[d][m] = sums[m+1] - gone
		}
	}
	b.findLeast()
}

// findLeast finds the least sum, count and devices, which may be of three items.
func (b *Bounds) findLeast() {
	b.least, b.thriftiest = Cost{Sum: math.MaxInt64, Count: math.MaxInt64, Devices: math.MaxInt64}, b.thriftiest[:0]
	hasDevices := false
	for i := range b.items {
		c := &b.items[i].Cost
		b.least.Sum, b.least.Count, b.least.Devices = min(b.least.Sum, c.Sum), min(b.least.Count, c.Count), min(b.least.Devices, c.Devices)
		hasDevices = hasDevices || c.Devices > 0
	}
	for d := 0; hasDevices && d < len(b.sums); d++ {
		best := 0
		for i := range b.items {
			x, y := &b.items[i], &b.items[best]
			if x.Amounts[d] > 0 && (y.Amounts[d] == 0 || score.CompareRates(x.Cost.Devices, x.Amounts[d], y.Cost.Devices, y.Amounts[d]) < 0) {
				best = i
			}
		}
		b.thriftiest = append(b.thriftiest, best)
	}
}

// leastDevices bounds the devices of k items or more that make up what is missing. None frees an amount for fewer than the
// thriftiest does.
func (b *Bounds) leastDevices(k int, missing []int64) (devices int64) {
	for d, i := range b.thriftiest {
		devices = max(devices, int64(k)*b.least.Devices)
		if x := &b.items[i]; missing[d] > 0 && x.Cost.Devices > 0 {
			whole, rest := missing[d]/x.Amounts[d], missing[d]%x.Amounts[d]
			devices = max(devices, whole*x.Cost.Devices+score.Share(x.Cost.Devices, rest, x.Amounts[d]))
		}
	}
	return devices
}

// Cost returns a cost that no set of the items that makes up what is missing is
// below, or false if there is no such set.
//
// The set takes at least as many items as the largest amounts need, k, and each
// costs at least as much as the cheapest. A set that costs no more by sum and count
// has k items, each as cheap as the cheapest, and each large enough for the k-1
// largest others to make up the rest. The earliest start of k such items is no
// later than the k-th latest; if there are fewer, every set costs more. An item that
// leaves the others less than the least devices does not count among them.
func (b *Bounds) Cost(missing []int64) (Cost, bool) {
	k, possible := b.fewest(missing)
	switch {
	case !possible:
		return Cost{}, false
	case k == 0:
		return Nothing, true
	}

	// The items that a set of just k times the least can consist of.
	mayServe := func(x *Item) bool {
		return x.Cost.Sum == b.least.Sum && x.Cost.Count == b.least.Count && b.helps(x, k, missing)
	}
	c := Cost{Sum: int64(k) * b.least.Sum, Count: int64(k) * b.least.Count, Devices: b.leastDevices(k, missing), Start: math.MinInt64}
	lightest := int64(math.MaxInt32)
	for i := range b.items {
		if x := &b.items[i]; x.Cost.Devices < lightest && mayServe(x) {
			lightest = x.Cost.Devices
		}
	}
	if lightest == math.MaxInt32 {
		return c, true
	}
	c.Devices, b.starts = max(c.Devices, int64(k)*lightest), b.starts[:0]
	for i := range b.items {
		if x := &b.items[i]; x.Cost.Devices+int64(k-1)*lightest <= c.Devices && mayServe(x) {
			b.starts = append(b.starts, x.Cost.Start)
		}
	}
	if at := len(b.starts) - k; at >= 0 {
		slices.Sort(b.starts)
		c.Start = b.starts[at]
	}
	return c, true
}

// helps reports whether the item and the k-1 largest amounts can be enough.
func (b *Bounds) helps(x *Item, k int, missing []int64) bool {
	for d, m := range missing {
		if m > b.sums[d][k-1]+x.Amounts[d] {
			return false
		}
	}
	return true
}

// fewest returns how many items it takes at least to make up what is missing, by
// the sums of the largest amounts, or false if all of them are not enough.
func (b *Bounds) fewest(missing []int64) (least int, ok bool) {
	for d, m := range slices.Backward(missing) { // a joint dimension is the last, and mostly takes the most
		sums := b.sums[d]
		if sums[least] < m {
			least, _ = slices.BinarySearch(sums, m)
		}
		if least == len(sums) {
			return 0, false
		}
	}
	return least, true
}
