package columnar

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

// Sorted at once or added one by one, residents come in the order that the comparison says.
func TestOrderIsThatOfTheComparison(t *testing.T) {
	priorities := []int32{math.MinInt32, -1, 0, 1, math.MaxInt32}
	starts := []int64{math.MinInt64 + 1, -1 << 32, -1, 0, 1, 1<<32 - 1, 1 << 32, math.MaxInt64}
	for seed := range uint64(1000) {
		r := rand.New(rand.NewPCG(seed, 32))
		ties, groups := r.IntN(2) == 0, r.IntN(3) == 0
		tab := New(1, false, groupsFirst)
		tab.AddNode([]int64{0})
		tab.units = make([]Unit, 64)
		var residents []Resident
		for _, ref := range r.Perm(r.IntN(64)) {
			x := Resident{Priority: priorities[r.IntN(len(priorities))], Ref: int32(ref), Cover: -1, Seats: 1, Start: int64(r.Uint64())}
			if ties {
				x.Start = starts[r.IntN(len(starts))]
			}
			if groups && r.IntN(8) == 0 {
				x.Ref = ^x.Ref
			}
			residents = append(residents, x)
			tab.Add(0, x, nil)
		}
		want := slices.SortedFunc(slices.Values(residents), func(a, b Resident) int { return groupsFirst(0, b, a) })
		tab.Sort(0, residents)
		if added := residentsOf(tab, 0); !slices.Equal(residents, want) || !slices.Equal(added, want) {
			t.Fatalf("seed %d:\nsorted %v\nadded  %v\nwant   %v", seed, residents, added, want)
		}
	}
}
