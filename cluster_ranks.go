package preemption

import (
	"maps"
)

// nomineeRanks count the nominees of each queue by their own priorities. Mostly none is below a preemptor, which then need not read any.
type nomineeRanks struct {
	of     map[int32]queueAt // as they were counted, because a caller may change a pod in place
	counts map[string]map[int32]int
}

func (x *nomineeRanks) add(id int32, at queueAt) {
	if x.of == nil {
		x.of, x.counts = make(map[int32]queueAt), make(map[string]map[int32]int)
	}
	if x.counts[at.queue] == nil {
		x.counts[at.queue] = make(map[int32]int)
	}
	x.of[id] = at
	x.counts[at.queue][at.priority]++
}

func (x *nomineeRanks) remove(id int32) {
	at := x.of[id]
	counts := x.counts[at.queue]
	delete(x.of, id)
	if counts[at.priority]--; counts[at.priority] == 0 {
		delete(counts, at.priority)
	}
}

func (x *nomineeRanks) anyBelow(queue string, priority int32) bool {
	for own := range x.counts[queue] {
		if own < priority {
			return true
		}
	}
	return false
}

func (x *nomineeRanks) clone() nomineeRanks {
	return nomineeRanks{maps.Clone(x.of), cloneValues(x.counts, maps.Clone)}
}
