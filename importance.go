package preemption

import (
	"cmp"
	"slices"
)

// CompareImportance orders victims by how much it hurts to evict them. It is
// positive if a is the more important, negative if b is, zero if neither.
// What counts, in this order:
//
//  1. the higher priority;
//  2. the kind: composite group over group over single pod;
//  3. the greater number of pods;
//  4. the earlier start of the earliest pod, where a pod that has not started
//     is the youngest of all;
//  5. the lower UID of the first pod.
//
// It is a strict weak order, and total among victims with UIDs. It allocates
// nothing.
//
// It corresponds to MoreImportantVictim of kube-scheduler 1.38; up to 1.37 a
// missing start was read from the clock and the UID did not count.
func CompareImportance(a, b *Victim) int {
	if c := cmp.Compare(a.Priority, b.Priority); c != 0 {
		return c
	}
	if c := cmp.Compare(a.Kind, b.Kind); c != 0 {
		return c
	}
	if c := cmp.Compare(len(a.Pods), len(b.Pods)); c != 0 {
		return c
	}
	if c := cmp.Compare(b.earliest(), a.earliest()); c != 0 {
		return c
	}
	return cmp.Compare(b.Pods[0].UID, a.Pods[0].UID)
}

// MoreImportantVictim reports whether a is more important than b by
// [CompareImportance].
func MoreImportantVictim(a, b *Victim) bool { return CompareImportance(a, b) > 0 }

// sortByImportance puts the most important victims first, by compare or, if that
// is nil, by [CompareImportance]. Equals keep their order.
func sortByImportance(victims []*Victim, compare func(a, b *Victim) int) {
	if compare != nil {
		slices.SortStableFunc(victims, func(a, b *Victim) int { return compare(b, a) })
		return
	}
	if len(victims) <= few {
		sortFew(victims)
	} else {
		sortMany(victims)
	}
}

const (
	few  = 64 // as many as a node mostly has
	many = 2 * few
)

// sortFew puts each victim in its place among those before it. What CompareImportance
// looks at is found out once for each.
func sortFew(victims []*Victim) {
	var (
		ranks  [few]int64
		starts [few]int64
		sorted [few]*Victim
	)
	for i, v := range victims {
		rank, start := v.rank(), v.earliest()
		at := i
		for ; at > 0; at-- {
			o := at - 1
			if ranks[o] > rank || ranks[o] == rank && (starts[o] < start || starts[o] == start && sorted[o].Pods[0].UID <= v.Pods[0].UID) {
				break
			}
			ranks[at], starts[at], sorted[at] = ranks[o], starts[o], sorted[o]
		}
		ranks[at], starts[at], sorted[at] = rank, start, v
	}
	copy(victims, sorted[:len(victims)])
}

// sortMany does the same, in a time that does not grow with the square.
func sortMany(victims []*Victim) {
	type key struct {
		rank  int64
		start int64
		at    int
	}
	var (
		someKeys    [many]key
		someVictims [many]*Victim
	)
	keys, unsorted := someKeys[:0], append(someVictims[:0], victims...)
	for i, v := range victims {
		keys = append(keys, key{v.rank(), v.earliest(), i})
	}
	slices.SortFunc(keys, func(a, b key) int {
		switch {
		case a.rank != b.rank:
			return cmp.Compare(b.rank, a.rank)
		case a.start != b.start:
			return cmp.Compare(a.start, b.start)
		}
		return cmp.Or(cmp.Compare(unsorted[a.at].Pods[0].UID, unsorted[b.at].Pods[0].UID), a.at-b.at)
	})
	for i := range keys {
		victims[i] = unsorted[keys[i].at]
	}
}

// rank is all that counts before the start as one number, greater for the more important:
// priority, kind, and the number of pods, of which there is room for 16 million.
func (v *Victim) rank() int64 {
	return int64(v.Priority)<<32 | int64(v.Kind)<<24 | int64(len(v.Pods))
}
