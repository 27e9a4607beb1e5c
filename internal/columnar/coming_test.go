package columnar

import "testing"

// A node of 21 CPUs runs pods of 6, 5, 4, 3, 2 and 1. A nominee of the priority 5 holds 4 CPUs.
func TestOpenAfter(t *testing.T) {
	for name, test := range map[string]struct {
		leaving        []int64
		gone           int
		priority       int32
		cpus           int64
		isSelf, isOpen bool
	}{
		"exactly enough is left":         {[]int64{5}, 1, 5, 1, false, true},
		"one CPU is missing":             {[]int64{5}, 1, 5, 2, false, false},
		"two departures add up":          {[]int64{2, 5}, 2, 5, 3, false, true},
		"two departures are not enough":  {[]int64{2, 5}, 2, 5, 4, false, false},
		"the larger of two goes first":   {[]int64{2, 5}, 1, 5, 1, false, true},
		"only one of two is gone":        {[]int64{2, 5}, 1, 5, 2, false, false},
		"all five are gone":              {[]int64{1, 2, 3, 4, 5}, AllDepartures, 5, 11, false, true},
		"all five are not enough":        {[]int64{1, 2, 3, 4, 5}, AllDepartures, 5, 12, false, false},
		"a lower nominee holds nothing":  {[]int64{5}, 1, 6, 5, false, true},
		"but it frees nothing either":    {[]int64{5}, 1, 6, 6, false, false},
		"a nominee is not in its way":    {[]int64{5}, 1, 5, 5, true, true},
		"a node without any is left out": {nil, 1, 6, 0, false, false},
	} {
		tab := New(2, false, byPriority)
		tab.AddNode([]int64{20, 21})
		for ref := range int32(6) {
			tab.Add(0, Resident{Ref: ref, Cover: none, Seats: 1}, []int64{int64(ref) + 1})
		}
		tab.Hold(0, Held{Priority: 5, Ref: 6}, []int64{4})
		coming := tab.NewComing()
		tab.NoteDepartures(coming, 0, 1, test.leaving)
		q := &Query{Priority: test.priority, Demands: []Demand{{1, test.cpus}}}
		if test.isSelf {
			q.Self = func(ref int32) bool { return ref == 6 }
		}
		if isOpen := tab.OpenAfter(coming, q, test.gone).Has(0); isOpen != test.isOpen {
			t.Errorf("%s: open is %t, want %t", name, isOpen, test.isOpen)
		}
	}
}
