package columnar

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"example.com/preemption/internal/score"
	"example.com/preemption/internal/testkit/exampletest"
)

// A search that remembers answers as one that does not, whatever happens to the table
// in between.
func TestRepeatedQueriesAnswerAsFresh(t *testing.T) {
	recalled := 0
	for seed := range uint64(400) {
		r := rand.New(rand.NewPCG(seed, 2))
		tab := New(3, r.IntN(2) == 0, byPriority)
		tab.patience *= int(seed % 2)                  // every other table has searches ask for outcomes
		tab.lookahead = []int{lookahead, 2, 9}[seed%3] // with little, searches narrow all the time
		for b := range int32(3) {
			tab.SetBudget(b, int64(r.IntN(4)))
		}
		tab.DefineCover(0, []int32{0})
		tab.DefineCover(1, []int32{1})
		tab.DefineCover(2, []int32{1, 2})
		closed := map[int]bool{}
		at := map[int32]int{}
		next := int32(0)
		// In some clusters budgets are over none, in some all are alike but for their starts.
		covered, priorities := r.IntN(3) > 0, 1+r.IntN(4)
		// In some nothing happens but nominations, so that what is remembered is used up.
		calm := r.IntN(3) == 0
		// In some nodes begin as replicas of one: the same but for starts.
		replicas := r.IntN(4) == 0
		add := func(node int, pod *rand.Rand) {
			x := Resident{Priority: int32(pod.IntN(priorities)), Ref: next, Cover: -1, Seats: 1, Start: int64(r.IntN(50))}
			if covered {
				x.Cover = int32(max(r.IntN(8)-5, -1))
			}
			if covered && seed%5 == 0 { // all, so that searches come to violations
				x.Cover = max(x.Cover, 0)
			}
			tab.Add(node, x, []int64{int64(pod.IntN(10)), int64(pod.IntN(10))})
			at[next] = node
			next++
		}
		for n := range 30 + r.IntN(3*blockSize) {
			like := r
			if replicas {
				like = rand.New(rand.NewPCG(seed, 3))
			}
			tab.AddNode([]int64{20, 0, 0})
			for range 4 + like.IntN(8) {
				add(n, like)
			}
			// Little is left, so that mostly no preemptor fits as it is.
			tab.Resize(n, []int64{0, int64(like.IntN(12)) - tab.Free(n, 1), int64(like.IntN(12)) - tab.Free(n, 2)})
		}
		queries := [2]Query{}
		for i := range queries {
			queries[i] = Query{Priority: int32(2 + r.IntN(3)), Demands: []Demand{{1, int64(10 + r.IntN(20))}, {2, int64(1 + r.IntN(20))}, {Seat, 1}},
				Open: func(node int) bool { return !closed[node] }, Kind: 1}
		}
		var kept Scratch
		for range 120 {
			q := queries[max(r.IntN(8)-6, 0)]
			if r.IntN(12) == 0 {
				q.Kind = 0 // one that is like no other comes in between
			}
			var scratch Scratch
			node, score := tab.Search(&q, &kept)
			if !searched(&kept) && node >= 0 {
				recalled++
			}
			alone := q
			alone.Kind = 0
			wantNode, wantScore := tab.Search(&alone, &scratch)
			if node != wantNode || score != wantScore || node < 0 && kept.Stats.Idle > 0 != (scratch.Stats.Idle > 0) {
				t.Fatalf("seed %d: Search = %d, %+v, idle %d; want %d, %+v, idle %d", seed, node, score, kept.Stats.Idle, wantNode, wantScore, scratch.Stats.Idle)
			}
			if node < 0 {
				break
			}
			if got, want := tab.Evicted(node, &kept, nil), tab.Evicted(node, &scratch, nil); !slices.Equal(got, want) {
				t.Fatalf("seed %d: node %d: evicted %v, want %v", seed, node, got, want)
			}

			// The preemptor is nominated, as a rule, and sometimes something else happens,
			// often where it matters: on the node that was the best.
			somewhere := func() int {
				if r.IntN(2) == 0 {
					return node
				}
				return r.IntN(tab.Nodes())
			}
			if r.IntN(10) > 0 {
				tab.Hold(node, Held{Priority: q.Priority, Ref: next}, []int64{q.Demands[0].Amount, q.Demands[1].Amount})
				next++
			}
			if calm {
				continue
			}
			switch r.IntN(14) {
			case 0:
				add(somewhere(), r)
			case 1:
				for ref, node := range at {
					tab.Remove(node, ref)
					delete(at, ref)
					break
				}
			case 2:
				b := int32(r.IntN(3))
				if tab.SetBudget(b, int64(r.IntN(3))) {
					for n := range tab.Nodes() {
						for cover := range tab.covers {
							tab.TouchCovered(n, int32(cover))
						}
					}
				}
			case 3:
				tab.AddNode([]int64{20, 60, 60})
				add(tab.Nodes()-1, r)
			case 4:
				n := somewhere()
				closed[n] = !closed[n]
				tab.Resize(n, []int64{0, int64(r.IntN(5)), 0})
			case 5:
				for ref, node := range at {
					tab.SetCover(node, ref, int32(r.IntN(4))-1)
					break
				}
			case 6:
				tab.AddNode([]int64{1, 1, 1})
				tab.RemoveNode(tab.Nodes() - 1)
			}
		}
	}
	if recalled < 100 {
		t.Errorf("%d answers without a search, want some more", recalled)
	}
}

// searched reports whether the last query looked beyond what it remembered.
func searched(s *Scratch) bool { return s.Stats.Blocks+s.Stats.Nodes > 0 }

// The second of two alike queries in a row begins to remember, and from the third on
// there is mostly nothing to search. One that is not remembered begins that anew.
func TestWhichQueriesAreRecalled(t *testing.T) {
	tab := New(2, false, byPriority)
	for n := range int32(3 * blockSize) {
		tab.AddNode([]int64{10, 10})
		for i := range int32(3) {
			tab.Add(int(n), Resident{Priority: 1 + i, Ref: 3*n + i, Cover: -1, Seats: 1, Start: int64(n)}, []int64{3})
		}
	}
	var s Scratch
	var got []bool
	for _, kind := range []int64{1, 1, 1, 1, 2, 2, 2, 0, 2, 2, 2, 2} {
		q := &Query{Priority: 5, Demands: []Demand{{1, 4}, {Seat, 1}}, Kind: kind}
		tab.Search(q, &s)
		got = append(got, searched(&s))
	}
	if want := []bool{true, true, false, false, true, true, false, true, true, true, false, false}; !slices.Equal(got, want) {
		t.Errorf("searched: %t, want %t", got, want)
	}
}

// A search that remembers looks for more than the decision it is for takes.
func TestOneSearchServesMany(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 11))
	tab := New(2, false, byPriority)
	const nodes, perNode, decisions = 20 * blockSize, 10, 1000
	for n := range int32(nodes) {
		tab.AddNode([]int64{100, 0})
		for i := range int32(perNode) {
			tab.Add(int(n), Resident{Priority: 1, Ref: n*perNode + i, Cover: -1, Seats: 1, Start: r.Int64N(1000)}, []int64{1 + r.Int64N(20)})
		}
		tab.Resize(int(n), []int64{0, -tab.Free(int(n), 1)})
	}
	var s Scratch
	searches, nodesSeen := 0, 0
	for i := range int32(decisions) {
		node, _ := tab.Search(&Query{Priority: 5, Demands: []Demand{{1, 60}, {Seat, 1}}, Kind: 1}, &s)
		if searched(&s) {
			searches++
		}
		nodesSeen += s.Stats.Nodes
		for _, ref := range tab.Evicted(node, &s, nil) {
			tab.Remove(node, ref)
		}
		tab.Add(node, Resident{Priority: 5, Ref: nodes*perNode + i, Cover: -1, Seats: 1}, []int64{60})
		tab.Resize(r.IntN(nodes), []int64{0, -1}) // what is remembered of another node is no longer true
	}
	if searches > decisions/100 {
		t.Errorf("%d searches for %d decisions, want one for some hundreds", searches, decisions)
	}
	exampletest.Golden(t, "effort-repeated.txt", fmt.Sprintf("%d decisions, %d searches, %d nodes\n", decisions, searches, nodesSeen))
}

// Once the first of a job is nominated, the only node that is known is worse than all others.
// The search that looks ahead from there must not go through them all.
func TestLookingAheadNarrows(t *testing.T) {
	const nodes = 100 * blockSize
	r := rand.New(rand.NewPCG(1, 12))
	tab := New(2, false, byPriority)
	tab.Load(nodes, 2*nodes, func(n int) ([]int64, []Resident, []int64) {
		return []int64{9, 2}, []Resident{
			{Priority: 1, Ref: int32(2 * n), Cover: -1, Seats: 1},
			{Ref: int32(2*n + 1), Cover: -1, Seats: 1, Start: r.Int64N(nodes)},
		}, []int64{1, 1}
	})
	var s Scratch
	for i := range int32(4 * lookahead) {
		q := Query{Priority: 5, Demands: []Demand{{1, 1}, {Seat, 1}}}
		want, _ := tab.Search(&q, &Scratch{})
		q.Kind = 1
		if got, _ := tab.Search(&q, &s); got != want || s.Stats.Nodes > nodes/4 {
			t.Fatalf("decision %d: node %d after %d of %d, want node %d after few", i, got, s.Stats.Nodes, nodes, want)
		}
		tab.Hold(want, Held{Priority: 5, Ref: 2*nodes + i}, []int64{1})
	}
}

// What is popped comes best first, of equals the first node, whatever was pushed when.
func TestBestFirst(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 7))
	for range 300 {
		var h bestFirst
		var want []nodeScore
		for node := range int32(40) {
			e := nodeScore{score.Score{Sum: int64(r.IntN(9))}, node}
			h.push(e)
			want = append(want, e)
			slices.SortFunc(want, func(a, b nodeScore) int {
				return cmp.Or(cmp.Compare(a.score.Sum, b.score.Sum), cmp.Compare(a.node, b.node))
			})
			if r.IntN(3) == 0 {
				if got := h.pop(); got != want[0] {
					t.Fatalf("pop = %+v, want %+v", got, want[0])
				}
				want = want[1:]
			}
		}
		for _, e := range want {
			if got := h.pop(); got != e {
				t.Fatalf("pop = %+v, want %+v", got, e)
			}
		}
		if len(h) > 0 {
			t.Fatalf("%d are left", len(h))
		}
	}
}

// A journal knows the last changes, as many as longest at least and twice as many at
// most: what nobody asks for does not pile up.
func TestJournal(t *testing.T) {
	var j journal
	var all []int32
	for i := range int32(5*longest + 7) {
		j.note(int(i))
		all = append(all, i)
		if len(j.nodes) > 2*longest {
			t.Fatalf("after %d changes %d are kept", len(all), len(j.nodes))
		}
		if i%999 > 0 {
			continue
		}
		for _, back := range []int{0, 1, longest, 2 * longest, 3 * longest} {
			if back > len(all) {
				break
			}
			got, ok := j.since(uint64(len(all)-back), nil)
			if !ok && back <= longest || ok && back > 2*longest {
				t.Fatalf("after %d changes: since %d before that: %t", len(all), back, ok)
			}
			if ok && !slices.Equal(got, all[len(all)-back:]) {
				t.Fatalf("after %d changes: the last %d are wrong", len(all), back)
			}
		}
	}

	// Once any node may have changed, only what comes after that is known.
	before := j.count
	j.forget()
	after := j.count
	for i := range int32(3) {
		if _, ok := j.since(before, nil); ok {
			t.Errorf("knows of a time at which any node changed, %d changes before", i)
		}
		j.note(int(i))
	}
	if got, ok := j.since(after, nil); !ok || !slices.Equal(got, []int32{0, 1, 2}) {
		t.Errorf("since then: %v, %t", got, ok)
	}
}
