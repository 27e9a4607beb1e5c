package columnar

import (
	"math/bits"
	"slices"
	"sort"
)

// Sort puts residents of a node in the order of a row, most important first.
func (t *Table) Sort(node int, residents []Resident) {
	if len(residents) > shortRow || !sortPods(residents) {
		slices.SortFunc(residents, func(a, b Resident) int { return t.importance(node, b, a) })
	}
}

// shortRow is up to how many residents it is faster to compare each with each, without a branch,
// than to sort them.
const shortRow = 64

// sortPods sorts a short row by priority and start, and reports whether that settles its order:
// all are pods, and no two are alike in both.
func sortPods(residents []Resident) (settled bool) {
	// Keys of 128 bits, of which the least comes first: priority, start, and the place so far.
	var keys [shortRow]struct{ high, low uint64 }
	for i := range residents {
		priority, start := uint32(residents[i].Priority)^(1<<31-1), uint64(residents[i].Start)^1<<63
		keys[i].high, keys[i].low = uint64(priority)<<32|start>>32, start<<32|uint64(i)
	}
	var sorted [shortRow]Resident
	for i, key := range keys[:len(residents)] {
		before := uint64(0)
		for _, other := range keys[:len(residents)] {
			_, less := bits.Sub64(other.low, key.low, 0)
			_, less = bits.Sub64(other.high, key.high, less)
			before, _ = bits.Add64(before, 0, less)
		}
		sorted[before] = residents[i]
	}
	copy(residents, sorted[:])
	for i := range residents {
		if x := &sorted[i]; x.Ref < 0 || i > 0 && x.Start == sorted[i-1].Start && x.Priority == sorted[i-1].Priority {
			return false
		}
	}
	return true
}

// placeOf returns the index of the first resident of a node that is less important than x.
func (t *Table) placeOf(node int, x *Resident) int {
	// Priority and start mostly settle it, and a short row is sooner gone through than
	// halved: the processor guesses wrong once, not at every other step.
	r := &t.rows[node]
	at := len(r.priorities)
	for at > 0 && r.priorities[at-1] < x.Priority {
		at--
	}
	for ; at > 0 && r.priorities[at-1] == x.Priority; at-- {
		e := &r.residents[at-1]
		if e.ref < 0 || x.Ref < 0 || e.start == x.Start {
			return sort.Search(at, func(i int) bool { return t.against(node, i, x) < 0 })
		}
		if e.start < x.Start {
			break
		}
	}
	return at
}

// against compares the importance of resident i of a node with that of another one.
func (t *Table) against(node, i int, x *Resident) int {
	return t.importance(node, t.rows[node].resident(i), *x)
}
