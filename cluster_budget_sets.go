package preemption

import (
	"encoding/binary"
	"slices"

	"example.com/preemption/internal/index"
)

// noCover is the number of the empty set of budgets.
const noCover = -1

// coverSets numbers the sets of budgets that bear on pods. Many pods share one.
type coverSets struct {
	sets   []coverSet
	byKey  map[string]int32
	unused []int32
}

type coverSet struct {
	over []*budgetEntry // in the order of charging
	// pods is how many pods the set bears on, homes how many of them on which nodes,
	// by the nodes' numbers.
	pods  int
	homes index.Counts
}

func newCoverSets() coverSets { return coverSets{byKey: make(map[string]int32)} }

// budgets returns the budgets of a set.
func (x *coverSets) budgets(set int32) []*budgetEntry {
	if set == noCover {
		return nil
	}
	return x.sets[set].over
}

// enter counts a pod on the node into the set of these budgets and returns its
// number.
func (x *coverSets) enter(over []*budgetEntry, home int32) int32 {
	if len(over) == 0 {
		return noCover
	}
	set, known := x.byKey[coverKey(over)] // a key that is not kept is not allocated
	if !known {
		if n := len(x.unused); n > 0 {
			set, x.unused = x.unused[n-1], x.unused[:n-1]
		} else {
			set = int32(len(x.sets))
			x.sets = append(x.sets, coverSet{})
		}
		x.sets[set] = coverSet{over: slices.Clone(over)}
		x.byKey[coverKey(over)] = set
	}
	return x.join(set, home)
}

// join counts a pod on the node into a set that has pods.
func (x *coverSets) join(set, home int32) int32 {
	if set != noCover {
		x.sets[set].pods++
		x.sets[set].homes.Add(home)
	}
	return set
}

// leave undoes enter.
func (x *coverSets) leave(set int32, home int32) {
	if set == noCover {
		return
	}
	s := &x.sets[set]
	s.homes.Remove(home)
	if s.pods--; s.pods == 0 {
		delete(x.byKey, coverKey(s.over))
		*s = coverSet{}
		x.unused = append(x.unused, set)
	}
}

// rekey follows a change of the budgets' numbers.
func (x *coverSets) rekey() {
	clear(x.byKey)
	for i := range x.sets {
		if over := x.sets[i].over; over != nil {
			x.byKey[coverKey(over)] = int32(i)
		}
	}
}

func coverKey(over []*budgetEntry) string {
	var buf [64]byte
	key := buf[:0]
	for _, e := range over {
		key = binary.LittleEndian.AppendUint32(key, uint32(e.order))
	}
	return string(key)
}
