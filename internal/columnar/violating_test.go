package columnar

import "testing"

// The first block that is looked into is not the first of those whose nodes are as good:
// a node before the best wins with the same start.
func TestAsGoodInABlockBefore(t *testing.T) {
	tab := New(2, false, byPriority)
	tab.SetBudget(0, 0)
	tab.DefineCover(0, []int32{0})
	for n := range 2 * blockSize {
		start, amount := int64(1), int64(10)
		switch n {
		case 3, blockSize + 3:
			start = 50
		case blockSize + 9:
			start, amount = 100, 5 // which is why its block comes first, and is not enough
		}
		tab.AddNode([]int64{20, amount})
		tab.Add(n, Resident{Priority: 1, Ref: int32(n), Cover: 0, Seats: 1, Start: start}, []int64{amount})
	}
	var s Scratch
	node, found := tab.Search(&Query{Priority: 2, Demands: []Demand{{1, 10}, {Seat, 1}}}, &s)
	if node != 3 || found.Violations != 1 || found.Start != 50 {
		t.Errorf("Search = %d, %+v, want node 3", node, found)
	}
}

// Where a node is bounded by itself, before it is asked what else keeps pods on it, the
// bound is none too high: neither where the first victim is one that violates nothing, nor
// where the violators alone are just enough.
func TestBoundsBesideViolators(t *testing.T) {
	type pod struct {
		priority, cover int32
		start, amount   int64
	}
	for name, nodes := range map[string][2][]pod{
		"first victim": {{{5, -1, 10, 5}, {1, 0, 0, 5}}, {{5, -1, 20, 5}, {1, 0, 0, 5}}},
		"just enough":  {{{1, 0, 100, 6}, {1, -1, 100, 4}}, {{1, 0, 20, 10}}},
	} {
		tab := New(2, false, byPriority)
		tab.SetBudget(0, 0)
		tab.DefineCover(0, []int32{0})
		for n, pods := range nodes {
			tab.AddNode([]int64{20, 10})
			for i, p := range pods {
				tab.Add(n, Resident{Priority: p.priority, Ref: int32(10*n + i), Cover: p.cover, Seats: 1, Start: p.start}, []int64{p.amount})
			}
		}
		q := &Query{Priority: 6, Demands: []Demand{{1, 10}, {Seat, 1}}, Blocked: func(int, int32) bool { return false }}
		var s Scratch
		if node, found := tab.Search(q, &s); node != 1 || found.Start != 20 {
			t.Errorf("%s: Search = %d, %+v, want node 1", name, node, found)
		}
	}
}
