package columnar

import (
	"cmp"
	"math"
	"math/rand/v2"
	"testing"

	"example.com/preemption/internal/best"
	"example.com/preemption/internal/score"
)

// A bound that is lost changes no answer, only the work. The ceilings are about half above what
// 160 searches of 311 nodes take.
func TestEffort(t *testing.T) {
	for _, test := range []struct {
		name string
		shape
		ceiling int // of nodes looked at, plus those evaluated
	}{
		{"priorities", shape{levels: 4, sizes: 10, starts: 50}, 1100},
		{"one priority", shape{levels: 1, sizes: 10, starts: 50}, 2100},
		{"identical", shape{levels: 1, sizes: 1, starts: 5}, 600},
		{"more than counted", shape{levels: 2, sizes: 10, starts: 50, times: 6}, 10_500},
		{"budgets", shape{levels: 3, sizes: 10, starts: 50, left: []int64{0, 2, 9}}, 1250},
		{"all violate", shape{levels: 3, sizes: 10, starts: 50, left: []int64{0}, all: true}, 3500},
		{"groups", shape{levels: 3, sizes: 10, starts: 50, groups: true}, 1500},
		{"another order", shape{levels: 3, sizes: 10, starts: 50, left: []int64{0, 2}, policy: Policy{Order: []best.Criterion{best.Sum, best.Violations}}}, 9999},
		{"best victims", shape{levels: 3, sizes: 10, starts: 50, left: []int64{0, 2}, policy: Policy{Best: true}}, 1300},
	} {
		r := rand.New(rand.NewPCG(1, 5))
		work := 0
		for range 4 {
			tab := test.table(r)
			var s Scratch
			for range 40 {
				tab.Search(test.query(r), &s)
				work += s.Stats.Nodes + s.Stats.Alike + s.Stats.Evaluated
			}
		}
		if t.Log(test.name, work); work > test.ceiling {
			t.Errorf("%s: work %d, want at most %d", test.name, work, test.ceiling)
		}
	}
}

// A shape is what the nodes of a table are like.
type shape struct {
	levels        int   // priorities
	lowest        int32 // of the priorities
	sizes, starts int   // how many there are
	left          []int64
	covered       bool // by budgets, almost all; otherwise a third
	all           bool // are covered, and no node has room
	groups        bool // of which some residents are parts
	held, blocked bool
	refused       bool // nine nodes of ten
	full          bool // of seats: where a pod comes another goes
	times         int  // 0: once; as many residents on each node, and as large a demand
	nodes         int  // 0: usualNodes
	policy        Policy
}

// usualNodes are four blocks and a large part of one.
const usualNodes = 5*blockSize - 9

func (s shape) priority(r *rand.Rand) int32 { return s.lowest + int32(r.IntN(s.levels)) }

func (s shape) table(r *rand.Rand) *Table {
	const units = 40
	nodes := cmp.Or(s.nodes, usualNodes)
	tab := New(3, false, byPriority)
	for b, left := range s.left {
		tab.SetBudget(int32(b), left)
		tab.DefineCover(int32(b), []int32{int32(b)})
	}
	priorities := make([]int32, units)
	for u := range priorities {
		priorities[u] = s.priority(r)
		x := Unit{Cost: score.None}
		for range 1 + r.IntN(3) {
			x.Cost.AddPod(priorities[u], int64(r.IntN(s.starts)))
		}
		if len(s.left) > 0 && r.IntN(3) == 0 {
			x.Covers = append(x.Covers, int32(r.IntN(len(s.left))))
		}
		tab.SetUnit(int32(u), x)
	}
	next, times := int32(0), cmp.Or(s.times, 1)
	for n := range nodes {
		tab.AddNode([]int64{20 * int64(times), 0, 0})
		for range times * (4 + r.IntN(6)) {
			x := Resident{Priority: s.priority(r), Ref: next, Cover: -1, Seats: 1, Start: int64(r.IntN(s.starts))}
			next++
			if len(s.left) > 0 && (r.IntN(8) < 3 != s.covered || s.all) {
				x.Cover = int32(r.IntN(len(s.left)))
			}
			if u := int32(r.IntN(8 * units)); s.groups && u < units && tab.rows[n].indexOf(^u) < 0 {
				x = Resident{Priority: priorities[u], Ref: ^u, Cover: -1, Seats: 1, Start: tab.units[u].Cost.Start}
			}
			tab.Add(n, x, []int64{1 + int64(r.IntN(s.sizes)), int64(r.IntN(3))})
		}
		if s.held && r.IntN(2) == 0 {
			tab.Hold(n, Held{Priority: s.priority(r), Ref: -1 - int32(n)}, []int64{int64(r.IntN(s.sizes)), 1})
		}
		seats := int64(0)
		if s.full {
			seats = -tab.Free(n, Seat)
		}
		tab.Resize(n, []int64{seats, int64(r.IntN(1+s.sizes)) - tab.Free(n, 1), int64(r.IntN(3)) - tab.Free(n, 2)})
	}
	return tab
}

func (s shape) query(r *rand.Rand) *Query {
	q := &Query{Priority: s.priority(r) + 1}
	amount := cmp.Or(s.times, 1) * (1 + r.IntN(4*s.sizes))
	if s.all {
		amount = s.sizes + 1 + amount/4
	}
	q.Demands = []Demand{{1, int64(amount)}}
	if r.IntN(2) == 0 {
		q.Demands = append(q.Demands, Demand{2, 1 + int64(r.IntN(4))})
	}
	q.Demands = append(q.Demands, Demand{Seat, 1})
	q.Policy = s.policy
	if s.blocked {
		q.Blocked = func(node int, ref int32) bool { return (int32(node)+ref)%5 == 0 }
	}
	if s.refused {
		q.Open = func(node int) bool { return node%10 == 0 }
		for n := range cmp.Or(s.nodes, usualNodes) {
			q.Refused.Set(n, !q.Open(n))
		}
	}
	return q
}

// TestEffortOfAStream bounds what searches look at whose victims go at once, as do budgets:
// rows wait to be computed again, and what is left of a service violates. Pods of later nodes
// started later, as in a cluster that grew.
func TestEffortOfAStream(t *testing.T) {
	const nodes, services, perNode = 24 * blockSize, 30, 8
	r := rand.New(rand.NewPCG(1, 9))
	tab := New(3, true, byPriority)
	left := make([]int64, services)
	for s := range left {
		left[s] = int64(r.IntN(20))
		tab.SetBudget(int32(s), left[s])
		tab.DefineCover(int32(s), []int32{int32(s)})
	}
	for n := range nodes {
		tab.AddNode([]int64{100, 1000, 1000})
		for i := range perNode {
			service := int32(r.IntN(services))
			x := Resident{Priority: service % 4, Ref: int32(n*perNode + i), Cover: service, Seats: 1, Start: int64(n*perNode + r.IntN(5*blockSize))}
			if service < services/5 {
				x.Cover = -1
			}
			tab.Add(n, x, []int64{int64(1 + r.IntN(200)), int64(1 + r.IntN(200))})
		}
		tab.Resize(n, []int64{0, int64(r.IntN(30)) - tab.Free(n, 1), int64(r.IntN(30)) - tab.Free(n, 2)})
	}

	var s Scratch
	for part := range 5 {
		looked := 0
		for i := range 100 {
			demands := []Demand{{1, int64(30 + r.IntN(150))}, {2, int64(30 + r.IntN(150))}, {Seat, 1}}
			node, found := tab.Search(&Query{Priority: 9, Demands: demands}, &s)
			if node < 0 {
				t.Fatalf("no node for %v", demands)
			}
			looked += s.Stats.Nodes

			victims := tab.rows[node].refs(s.best, nil)
			if len(victims) != int(found.Pods) {
				t.Fatalf("%d victims, want %d", len(victims), found.Pods)
			}
			for _, ref := range victims {
				cover := tab.rows[node].residents[tab.rows[node].indexOf(ref)].cover()
				tab.Remove(node, ref)
				if cover < 0 {
					continue
				}
				left[cover]--
				tab.SetBudget(cover, left[cover])
				for n := 0; left[cover] == 0 && n < nodes; n++ {
					tab.TouchCovered(n, cover)
				}
			}
			tab.Add(node, Resident{Priority: 9, Ref: int32(nodes*perNode + 100*part + i), Cover: -1, Seats: 1, Start: math.MaxInt32}, []int64{demands[0].Amount, demands[1].Amount})
		}
		if looked > 1200 {
			t.Errorf("part %d: 100 searches looked at %d nodes, want at most 1200", part, looked)
		}
	}
}

// Where one victim that violates for sure is enough, only such residents' starts can
// win: those of others, however late, make no node worth a look.
func TestEffortOfOneSpentVictim(t *testing.T) {
	tab := New(3, false, byPriority)
	tab.SetBudget(0, 0)
	tab.DefineCover(0, []int32{0})
	r := rand.New(rand.NewPCG(1, 7))
	best, latest := 0, int64(-1)
	for n := range 4 * blockSize {
		tab.AddNode([]int64{20, 0, 0})
		start := r.Int64N(1000)
		if start > latest {
			best, latest = n, start
		}
		tab.Add(n, Resident{Priority: 1, Ref: int32(4 * n), Cover: 0, Seats: 1, Start: start}, []int64{10, 0})
		for i := range 3 {
			tab.Add(n, Resident{Priority: 1, Ref: int32(4*n + i + 1), Cover: -1, Seats: 1, Start: 1000 + r.Int64N(1000)}, []int64{1, 0})
		}
		tab.Resize(n, []int64{0, -tab.Free(n, 1), 0})
	}

	var s Scratch
	node, found := tab.Search(&Query{Priority: 2, Demands: []Demand{{1, 10}, {Seat, 1}}}, &s)
	if node != best || found.Violations != 1 || found.Pods != 1 || found.Start != latest {
		t.Fatalf("node %d at %+v, want node %d with one violator from %d", node, found, best, latest)
	}
	if s.Stats.Nodes > tab.blocks() {
		t.Errorf("%d nodes were looked at, want at most one in each block", s.Stats.Nodes)
	}
}

// Nodes whose seats are taken by more important pods are no matter of a level, however much
// else they have.
func TestEffortWhereSeatsAreTaken(t *testing.T) {
	tab := New(2, true, byPriority)
	for n := range 4 * blockSize {
		tab.AddNode([]int64{1, 100})
		priority := int32(5)
		if n%blockSize == 7 {
			priority = 0 // the only ones, on nodes that are not in question
		}
		tab.Add(n, Resident{Priority: priority, Ref: int32(n), Cover: -1, Seats: 1, Start: int64(n)}, []int64{1})
	}
	var s Scratch
	open := func(node int) bool { return node%blockSize != 7 }
	node, _ := tab.Search(&Query{Priority: 9, Demands: []Demand{{1, 1}, {Seat, 1}}, Open: open}, &s)
	if node != 4*blockSize-1 || s.Stats.Nodes > 5 {
		t.Errorf("Search = %d after %d nodes, want the last one after the four with a seat below it", node, s.Stats.Nodes)
	}
}

// Residents that have come to violate for sure are no reason to look at their nodes for
// victims that do not, although prospects go on counting them.
func TestEffortOnceBudgetsAreSpent(t *testing.T) {
	tab := New(2, true, byPriority)
	tab.SetBudget(0, 5)
	tab.DefineCover(0, []int32{0})
	const nodes = 4 * blockSize
	for n := range nodes {
		tab.AddNode([]int64{20, 100})
		cover := int32(0)
		if n == nodes/2 {
			cover = -1
		}
		tab.Add(n, Resident{Priority: 0, Ref: int32(2 * n), Cover: cover, Seats: 1, Start: int64(n)}, []int64{99})
		tab.Add(n, Resident{Priority: 0, Ref: int32(2*n + 1), Cover: -1, Seats: 1, Start: int64(nodes + n)}, []int64{1})
	}
	tab.settleAll()
	tab.SetBudget(0, 0)
	for n := range nodes {
		tab.TouchCovered(n, 0)
	}
	tab.settleAll()
	var s Scratch
	node, found := tab.Search(&Query{Priority: 9, Demands: []Demand{{1, 50}, {Seat, 1}}}, &s)
	if node != nodes/2 || found.Violations != 0 || s.Stats.Nodes > 1 {
		t.Errorf("Search = %d, %+v after %d nodes; want the one node that takes no violation, and no other looked at", node, found, s.Stats.Nodes)
	}
}
