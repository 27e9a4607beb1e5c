package columnar

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

// Whatever happens to a table and its copies, the youngest are those of the definition, and a
// search that ends with them finds what evaluating every node does.
func TestYoungestFollowTheTable(t *testing.T) {
	ended, wentOn := 0, 0
	for seed := range uint64(150) {
		r := rand.New(rand.NewPCG(seed, 31))
		s := shape{levels: []int{1, 3, 2 * maxLevels}[r.IntN(3)], sizes: 10, starts: 1 + r.IntN(300), nodes: 50 + r.IntN(4*blockSize),
			left: []int64{0, 2}, groups: r.IntN(3) == 0, held: r.IntN(3) == 0}
		tab := s.table(r)
		for i := range int32(40) {
			tab.settle()
			node := r.IntN(tab.Nodes())
			if list := tab.youngest.list; len(list) > 0 && r.IntN(2) == 0 { // on one that matters, or beside it
				near := []age{list[r.IntN(len(list))].age, tab.youngest.rest}[r.IntN(2)]
				node = min(max(int(near.node)+r.IntN(3)-1, 0), tab.Nodes()-1)
			}
			switch r.IntN(9) {
			case 0: // seldom of a new lowest priority, often not started
				x := Resident{Priority: tab.levels[0].low - int32(r.IntN(6)/5), Ref: 1<<20 + i, Cover: -1, Seats: 1, Start: []int64{r.Int64N(400), math.MaxInt64}[r.IntN(2)]}
				tab.Add(node, x, slices.Repeat([]int64{r.Int64N(10)}, tab.Dims()-1))
			case 1, 2:
				empty(tab, node)
				tab.RemoveNode(node)
			case 3:
				tab.Resize(node, []int64{0, r.Int64N(7) - 3})
			case 4:
				original := tab
				tab = tab.Clone(byPriority)
				empty(original, node)
				original.settle()
			case 5:
				if tab.Dims() < MaxDimensions {
					tab.Grow()
					tab.Redefine(tab.Dims()-1, func(int) int64 { return 1 << 40 })
					tab.Redefine(tab.Dims()-1, func(n int) int64 { return int64(n % 5) })
				}
			case 6:
				tab.Relay()
			default:
				change(r, tab, &s)
			}

			q := &Query{Priority: 100, Demands: []Demand{{1, 8 + r.Int64N(10)}, {tab.Dims() - 1, 1 + r.Int64N(2)}, {Seat, 1}}}
			q.Open = func(n int) bool { return n%3 > 0 && tab.Free(n, 1) < q.Demands[0].Amount }
			var scratch Scratch
			got, found := tab.Search(q, &scratch)
			if want, cost, _ := everyNode(tab, q); got != want || found != cost {
				t.Fatalf("seed %d, step %d: Search = %d, %+v; want %d, %+v", seed, i, got, found, want, cost)
			}
			if got != none && scratch.Stats.Blocks == 0 {
				ended++
			} else {
				wentOn++
			}
			tab.settleAll()
			c := checker{t: tab}
			if c.youngest(); len(c.wrong) > 0 {
				t.Fatalf("seed %d, step %d: %v", seed, i, c.wrong)
			}
		}
	}
	if ended < 1000 || wentOn < 1000 {
		t.Errorf("%d searches needed no block, %d did, want more of both", ended, wentOn)
	}
}

// empty removes the residents of a node.
func empty(tab *Table, node int) {
	for _, x := range residentsOf(tab, node) {
		tab.Remove(node, x.Ref)
	}
}

// grown returns full nodes with one pod each, which started the later the later the node. Those
// on even nodes request 2, the others 1.
func grown(nodes int) *Table {
	tab := New(2, false, byPriority)
	tab.Load(nodes, nodes, func(n int) ([]int64, []Resident, []int64) {
		request := int64(2 - n%2)
		return []int64{9, request}, []Resident{{Ref: int32(n), Cover: -1, Seats: 1, Start: int64(n)}}, []int64{request}
	})
	return tab
}

// Nodes are asked about in the order in which they would be the best, and no block is looked at.
func TestYoungestEndTheSearch(t *testing.T) {
	tab := grown(5 * blockSize) // 319 down to 310 are listed
	tab.Hold(316, Held{Priority: 1}, []int64{1})
	for open, want := range map[int][]int{318: {318}, 312: {318, 314, 312}, 310: {318, 314, 312, 310}} {
		var asked []int
		var s Scratch
		node, _ := tab.Search(&Query{Priority: 1, Demands: []Demand{{1, 2}, {Seat, 1}}, Open: func(n int) bool {
			asked = append(asked, n)
			return n <= open
		}}, &s)
		if node != open || !slices.Equal(asked, want) || s.Stats.Nodes != len(want) || len(s.able) > 0 {
			t.Errorf("open up to %d: node %d, asked %v, %+v, blocks %b; want %v asked and no block", open, node, asked, s.Stats, s.able, want)
		}
	}
}

// Codes pass over those that are short in any of the first dimensions, and over no others.
func TestYoungestWithEnough(t *testing.T) {
	for dim := range MaxDimensions {
		list := make([]youth, 3)
		var wanted firstCodes
		for d := range MaxDimensions {
			wanted.set(d, 7)
		}
		for i := range list {
			list[i].available = wanted
			list[i].available.set(dim, int64(6+i))
		}
		want := 3
		if 1 <= dim && dim <= 4 {
			want = 2
		}
		if got := len(withEnough(list, wanted)); got != want {
			t.Errorf("dimension %d: %d are left, want %d", dim, got, want)
		}
	}
}

// A group stands before the pods of its priority, even if it is younger than they are.
func TestYoungestBehindOlderPods(t *testing.T) {
	tab := grown(blockSize)
	tab.importance = groupsFirst
	tab.SetUnit(0, Unit{})
	tab.Add(0, Resident{Ref: ^0, Cover: -1, Seats: 1, Start: 100}, []int64{1})
	tab.settle()
	if got, want := tab.youngest.list[0].age, (age{start: 100}); got != want {
		t.Errorf("the youngest is %+v, want %+v", got, want)
	}
}

// A list of which more than half has gone is filled again, once that is paid for.
func TestYoungestAreRefilled(t *testing.T) {
	const nodes = 5 * blockSize
	for _, test := range []struct{ gone, changes, want int }{
		{0, 0, 10}, {5, nodes, 5}, {6, nodes - 1, 4}, {6, nodes, 10}, {nodes - 3, nodes, 3},
	} {
		tab := grown(nodes)
		for i := range test.changes {
			if i < test.gone {
				empty(tab, nodes-1-i)
			} else {
				tab.Touch(0)
			}
			tab.settle()
		}
		if got := len(tab.youngest.list); got != test.want {
			t.Errorf("%+v: %d are listed", test, got)
		}
	}
}

// Of a cluster that grew, the rows are read that the list has room for, and one more.
func TestYoungestAreFoundOnLateNodes(t *testing.T) {
	for blocks, listed := range map[int]int{5: 10, 300: 512} {
		tab := grown(blocks * blockSize)
		read := tab.Nodes() - slices.IndexFunc(tab.rows, func(r row) bool { return r.young })
		if len(tab.youngest.list) != listed || read != listed+1 {
			t.Errorf("%d blocks: %d listed of %d rows, want %d of one more", blocks, len(tab.youngest.list), read, listed)
		}
	}
}

// Node 1 is evaluated first, for its youngest, which its budget shields. What goes there ties
// with the pod of node 0, so that one has to be looked at still, whenever they started.
func TestYoungestTieGoesToTheFirstNode(t *testing.T) {
	for _, start := range []int64{math.MinInt64 + 1, -9, 5} {
		tab := New(2, false, byPriority)
		tab.SetBudget(0, 1)
		tab.DefineCover(0, []int32{0})
		tab.AddNode([]int64{9, 2})
		tab.AddNode([]int64{9, 4})
		tab.Add(0, Resident{Ref: 0, Cover: -1, Seats: 1, Start: start}, []int64{2})
		tab.Add(1, Resident{Ref: 1, Cover: 0, Seats: 1, Start: start}, []int64{2})
		tab.Add(1, Resident{Ref: 2, Cover: 0, Seats: 1, Start: start + 1}, []int64{2})
		var s Scratch
		if node, _ := tab.Search(&Query{Priority: 1, Demands: []Demand{{1, 2}, {Seat, 1}}}, &s); node != 0 || s.Stats.Blocks > 0 {
			t.Errorf("start %d: node %d, %+v; want node 0 and no block", start, node, s.Stats)
		}
	}
}
