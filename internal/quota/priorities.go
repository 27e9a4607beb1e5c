package quota

import "slices"

// A Part is some of a queue's use, by resource. The nil Part is nothing.
type Part []sum

// Plus returns the part with some amounts added. It does not modify the part.
func (p Part) Plus(amounts []int64) Part {
	total := make(Part, len(amounts))
	copy(total, p)
	for r, amount := range amounts {
		total[r].add(sumOf(amount))
	}
	return total
}

// A Tally counts what the pods of one leaf use at each priority. Make one with make, and copy it with maps.Clone.
type Tally map[level]sum

type level struct{ priority, resource int32 }

// Add counts amounts, by resource, at a priority, or takes them away if sign is -1.
func (t Tally) Add(priority int32, amounts []int64, sign int64) {
	for r, amount := range amounts {
		if amount == 0 {
			continue
		}
		at := level{priority, int32(r)}
		total := t[at]
		total.add(sumOf(sign * amount))
		if total == (sum{}) {
			delete(t, at)
		} else {
			t[at] = total
		}
	}
}

// A Ladder has the running totals of a [Tally], from the lowest priority upwards.
type Ladder struct {
	priorities []int32
	totals     []Part // Each includes its own priority.
}

// Ladder adds up the tally, which counts so many resources.
func (t Tally) Ladder(resources int) Ladder {
	var l Ladder
	for at := range t {
		l.priorities = append(l.priorities, at.priority)
	}
	slices.Sort(l.priorities)
	l.priorities = slices.Compact(l.priorities)
	total := make(Part, resources)
	for _, priority := range l.priorities {
		total = slices.Clone(total)
		for r := range total {
			total[r].add(t[level{priority, int32(r)}])
		}
		l.totals = append(l.totals, total)
	}
	return l
}

// Below returns what is used at strictly lower priorities.
func (l Ladder) Below(priority int32) Part {
	lower, _ := slices.BinarySearch(l.priorities, priority)
	if lower == 0 {
		return nil
	}
	return l.totals[lower-1]
}
