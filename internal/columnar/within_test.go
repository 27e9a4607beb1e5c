package columnar

import (
	"math/rand/v2"
	"testing"
)

// A block at a time, the same nodes are left as by adding up, node by node, what the residents
// request that started late enough. Amounts are so small that their codes are exact.
func TestRecentDoIsItsTwin(t *testing.T) {
	const nodes, starts = 2*blockSize - 5, 12
	r := rand.New(rand.NewPCG(1, 2))
	tab := New(3, false, byPriority)
	for n := range nodes {
		tab.AddNode([]int64{20, 50, 50})
		for range r.IntN(lowestStarts + 4) {
			tab.Add(n, Resident{Ref: int32(tab.residents), Cover: -1, Seats: 1, Start: r.Int64N(starts)}, []int64{r.Int64N(10), r.Int64N(10)})
		}
	}
	tab.settleAll()

	for range 2000 {
		q := &Query{Priority: 1, Demands: []Demand{{2, 1 + r.Int64N(55)}, {1, 1 + r.Int64N(55)}, {Seat, 1}}}
		x := search{Table: tab, Query: q, Scratch: &Scratch{}, bestNode: r.IntN(nodes)}
		x.begin()
		x.bestScore.Start = r.Int64N(starts)
		block, pods := r.IntN(2), 1+r.IntN(lowestStarts-1)
		var asked, want uint64
		for lane := range tab.free.inBlock(block) {
			node := block*blockSize + lane
			late, first, second := 0, tab.Free(node, 1), tab.Free(node, 2)
			for i, e := range tab.Residents(node, 0) {
				if e.Start > x.bestScore.Start || e.Start == x.bestScore.Start && node < x.bestNode {
					late, first, second = late+1, first+tab.Request(node, i, 1), second+tab.Request(node, i, 2)
				}
			}
			if late < pods || node == x.bestNode {
				continue
			}
			asked |= 1 << lane
			if late >= lowestStarts || second >= q.Demands[0].Amount && first >= q.Demands[1].Amount {
				want |= 1 << lane
			}
		}
		if got := x.recentDo(block, asked, pods); got != want {
			t.Fatalf("%v, %d pods, against start %d on node %d: of block %d nodes %b, want %b", q.Demands, pods, x.bestScore.Start, x.bestNode, block, got, want)
		}
	}
}

// What the latest starts kept make available rules a node out only where these are all that
// started late enough: with more of them the largest may be another.
func TestLargestBehindTheLatest(t *testing.T) {
	tab := New(2, false, byPriority)
	add := func(node int, start, amount int64) {
		ref := int32(tab.residents)
		tab.Add(node, Resident{Ref: ref, Cover: -1, Seats: 1, Start: start}, []int64{amount})
	}
	for range 2 {
		tab.AddNode([]int64{20, 18})
	}
	add(0, 1000, 8) // so this node comes first
	add(0, 5, 10)
	for range lowestStarts {
		add(1, 100, 1)
	}
	add(1, 50, 10)

	var s Scratch
	node, found := tab.Search(&Query{Priority: 1, Demands: []Demand{{1, 10}, {Seat, 1}}}, &s)
	if node != 1 || found.Pods != 1 || found.Start != 50 {
		t.Errorf("Search = %d, %+v, want node 1 cleared of one that started at 50", node, found)
	}
}

// Blocks are looked up 64 at a time. The best node may be behind the first so many, whatever
// is short.
func TestMoreBlocksThanBits(t *testing.T) {
	const nodes = blockSize*blockSize + blockSize/2
	tab := New(2, false, byPriority)
	for n := range nodes {
		tab.AddNode([]int64{1, 10})
		tab.Add(n, Resident{Ref: int32(n), Cover: -1, Seats: 1, Start: int64(n)}, []int64{10})
	}
	for _, demands := range [][]Demand{{{Seat, 1}}, {{1, 10}, {Seat, 1}}, {{1, 10}}} {
		var s Scratch
		if node, found := tab.Search(&Query{Priority: 1, Demands: demands}, &s); node != nodes-1 {
			t.Errorf("%v: Search = %d, %+v, want the last node", demands, node, found)
		}
		if node, found := tab.Search(&Query{Priority: 1, Demands: []Demand{{1, 11}, {Seat, 1}}}, &s); node != none {
			t.Errorf("more than there is: Search = %d, %+v", node, found)
		}
	}

	// Where the last block of the second word goes, nothing of it is left for the next.
	for n := nodes - 1; n >= blockSize*blockSize; n-- {
		tab.Remove(n, int32(n))
		tab.RemoveNode(n)
	}
	var s Scratch
	if node, found := tab.Search(&Query{Priority: 1, Demands: []Demand{{1, 10}, {Seat, 1}}}, &s); node != tab.Nodes()-1 {
		t.Errorf("%d nodes: Search = %d, %+v, want the last", tab.Nodes(), node, found)
	}
	tab.AddNode([]int64{1, 10})
	if err := tab.Check(func(int) []int64 { return []int64{1, 10} }); err != nil {
		t.Error(err)
	}
}

// The best is found wherever it is among more blocks than a word has bits.
func TestEveryBlockIsSearched(t *testing.T) {
	const nodes = (blockSize + 3) * blockSize
	tab := New(2, false, byPriority)
	victim := func(n int, start int64) {
		tab.Add(n, Resident{Priority: 1, Ref: int32(n), Cover: -1, Seats: 1, Start: start}, []int64{10})
	}
	for n := range nodes {
		tab.AddNode([]int64{1, 10})
		victim(n, 1)
	}
	var s Scratch
	for b := range blockSize + 3 {
		best := b*blockSize + (7*b)%blockSize
		tab.Remove(best, int32(best))
		victim(best, 2)
		if node, found := tab.Search(&Query{Priority: 2, Demands: []Demand{{1, 10}, {Seat, 1}}}, &s); node != best {
			t.Errorf("Search = %d, %+v, want %d in block %d", node, found, best, b)
		}
		tab.Remove(best, int32(best))
		victim(best, 1)
	}
}
