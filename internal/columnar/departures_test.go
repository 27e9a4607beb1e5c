package columnar

import "testing"

// A node of 10 CPUs runs pods of 5, 3 and 2. A nominee of the priority 5 holds 4 CPUs.
func TestHeldAfter(t *testing.T) {
	for name, test := range map[string]struct {
		leaving  []int32
		priority int32
		cpus     int64
		short    bool
	}{
		"exactly enough is left":        {[]int32{0}, 5, 1, false},
		"one CPU is missing":            {[]int32{0}, 5, 2, true},
		"two departures add up":         {[]int32{2, 0}, 5, 3, false},
		"two departures are not enough": {[]int32{2, 0}, 5, 4, true},
		"a lower nominee holds nothing": {[]int32{0}, 6, 5, false},
	} {
		tab := New(2, false, byPriority)
		tab.AddNode([]int64{9, 10})
		var departures []Departure
		for ref, cpus := range []int64{5, 3, 2} {
			tab.Add(0, Resident{Ref: int32(ref), Cover: none, Seats: 1}, []int64{cpus})
		}
		tab.Hold(0, Held{Priority: 5, Ref: 3}, []int64{4})
		for _, ref := range test.leaving {
			departures = append(departures, DepartureOf(0, ref))
		}
		q := &Query{Priority: test.priority, Demands: []Demand{{1, test.cpus}, {Seat, 1}}}
		if short := tab.HeldAfter(q, departures).Has(0); short != test.short {
			t.Errorf("%s: short is %t, want %t", name, short, test.short)
		}
	}
}
