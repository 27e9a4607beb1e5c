package columnar

import (
	"slices"
	"testing"
)

// Tables share no memory with what they were loaded from, nor with each other, whatever
// amounts they hold.
func TestAmountsAreTheTablesOwn(t *testing.T) {
	const nodes = 3
	odd := int64(1<<53 + 1)
	tab := New(3, false, byPriority)
	buffer := make([]int64, 4)
	tab.Load(nodes, 2*nodes, func(node int) ([]int64, []Resident, []int64) {
		copy(buffer, []int64{odd + int64(node), 1, 2, 3})
		residents := []Resident{{Priority: 2, Ref: int32(2 * node), Cover: -1, Seats: 1}, {Priority: 1, Ref: int32(2*node + 1), Cover: -1, Seats: 1}}
		return []int64{9, odd + nodes + 2, 4}, residents, buffer
	})
	allocatable := func(int) []int64 { return []int64{9, odd + nodes + 2, 4} }
	for n := range nodes {
		if got := tab.Request(n, 0, 1); got != odd+int64(n) {
			t.Fatalf("node %d: %d is requested, want %d", n, got, odd+int64(n))
		}
		tab.Hold(n, Held{Priority: 3, Ref: int32(100 + n)}, []int64{odd, 1})
	}

	k := tab.Clone(byPriority)
	for n := range nodes {
		tab.Remove(n, int32(2*n+1))
		tab.Take(n, int32(2*n), 1, -1)
		tab.Take(n, int32(100+n), 1, 7)
		tab.Hold(n, Held{Priority: 9, Ref: int32(200 + n)}, []int64{1, 1})
		if got := k.Request(n, 0, 1); got != odd+int64(n) {
			t.Errorf("node %d of the copy: %d is requested, want %d", n, got, odd+int64(n))
		}
	}
	for name, x := range map[string]*Table{"original": tab, "copy": k} {
		if err := x.Check(allocatable); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	if want := []int64{odd, 1}; !slices.Equal(k.held.pods[0][0].requests, want) || k.held.weakest[0] != weakness(3) || tab.held.weakest[0] != weakness(3) {
		t.Errorf("the copy holds %v, want %v", k.held.pods[0][0].requests, want)
	}
}

// Rows end alike if what is requested is the same.
func TestRowsThatEndAlike(t *testing.T) {
	rowOf := func(amounts ...[]int64) *requests {
		r := &row{}
		for _, some := range amounts {
			some = r.fit(some)
			r.requests.insert(0, some)
			r.insert(0, &Resident{})
		}
		return &r.requests
	}
	for _, test := range []struct {
		name  string
		a, b  *requests
		alike [4]bool // by how many residents
	}{
		{"the same", rowOf([]int64{1, 2}, []int64{3, 4}), rowOf([]int64{1, 2}, []int64{3, 4}), [4]bool{true, true, true}},
		{"another first one", rowOf([]int64{1, 2}, []int64{3, 4}), rowOf([]int64{1, 2}, []int64{3, 5}), [4]bool{true, true, false}},
		{"of another width", rowOf([]int64{2, 0}, []int64{1, 0}), rowOf([]int64{1, 2}, []int64{1, 2}), [4]bool{false, false, false}},
	} {
		for n := range min(len(test.a.amounts), 2) + 1 {
			if got := test.a.endLike(test.b, n); got != test.alike[n] {
				t.Errorf("%s: the last %d: %t, want %t", test.name, n, got, test.alike[n])
			}
		}
	}
}
