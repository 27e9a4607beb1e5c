package columnar

import (
	"math/rand/v2"
	"slices"
	"testing"

	"example.com/preemption/internal/score"
	"example.com/preemption/internal/testkit/size"
)

// What may be missing for so many victims to do is found as the definition says: if a resident
// is the first victim, the others behind it fit into less than it requests, and of these as
// many as are victims make up for what is missing.
func TestOutcomesAreTheirDefinition(t *testing.T) {
	told := 0
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 21))
		s := shape{levels: 1 + r.IntN(4), sizes: 1 + r.IntN(20), starts: 20, nodes: 10, times: 1 + r.IntN(8), left: []int64{0, 2}, covered: r.IntN(2) == 0, groups: r.IntN(4) == 0}
		tab := s.table(r)
		tab.settle()
		for node := range tab.rows {
			for _, violating := range []bool{false, true} {
				var line []int // least important first
				doubtful := func(i int) bool {
					e := &tab.rows[node].residents[i]
					return e.over >= 0 && !tab.isSpent(e)
				}
				for i := range tab.rows[node].residents {
					if tab.isSpent(&tab.rows[node].residents[i]) == violating || doubtful(i) {
						line = slices.Insert(line, 0, i)
					}
				}
				got := tab.mayBeMissing(&tab.rows[node], violating)
				if tab.rows[node].grouped > 0 {
					continue
				}
				var want [outcomeDims][mostCounted + 1]int64
				for first, i := range line {
					least := first + 1
					for _, j := range line[:first+1] {
						if doubtful(j) {
							least--
						}
					}
					stay := 0
					for d := range want {
						small := smallestFirst(tab, node, line[:first], d+1)
						n, sum := 0, int64(0)
						for n < len(small) && sum+small[n] < tab.Request(node, i, d+1) {
							sum += small[n]
							n++
						}
						if n >= mostStaying {
							n = first
						}
						stay = max(stay, n)
					}
					least = max(least-stay, 1)
					for d := range want {
						large := smallestFirst(tab, node, line[:first+1], d+1)
						slices.Reverse(large)
						for n := least; n <= mostCounted; n++ {
							sum := int64(0)
							for _, request := range large[:min(n, len(large))] {
								sum += request
							}
							want[d][n] = max(want[d][n], sum)
						}
					}
					if least > 1 {
						told++
					}
				}
				if got != want {
					t.Fatalf("seed %d, node %d, violating %t: %d, want %d", seed, node, violating, got, want)
				}
			}
		}
	}
	if told < 10_000 {
		t.Errorf("%d residents that are not the only victim, want more", told)
	}
}

func smallestFirst(t *Table, node int, residents []int, dim int) (requests []int64) {
	for _, i := range residents {
		requests = append(requests, t.Request(node, i, dim))
	}
	slices.Sort(requests)
	return requests
}

// Searches that ask for outcomes from the first node on find what evaluating every node finds,
// however rows and budgets change between them.
func TestOutcomesRuleOutNothingBetter(t *testing.T) {
	t.Parallel()
	found, cleared, violating := 0, 0, 0
	for seed := range uint64(size.Of(48, 600)) {
		r := rand.New(rand.NewPCG(seed, 22))
		s := shape{
			levels: 1 + r.IntN(3), sizes: 1 + r.IntN(30), starts: 1 + r.IntN(50), nodes: 1 + r.IntN(2*blockSize), times: 1 + r.IntN(5),
			full: r.IntN(8) == 0, groups: r.IntN(8) == 0, held: r.IntN(4) == 0, blocked: r.IntN(8) == 0,
		}
		if r.IntN(3) > 0 {
			s.left, s.covered = []int64{0, 1, 2}[r.IntN(3):], r.IntN(2) == 0
			s.all = r.IntN(2) == 0
		}
		s.policy.Exact = r.IntN(8) == 0
		tab := s.table(r)
		tab.patience = 0
		third := r.IntN(4) == 0
		if third {
			tab.Grow()
			for n := range tab.Nodes() {
				for _, x := range residentsOf(tab, n) {
					tab.Take(n, x.Ref, 3, int64(r.IntN(10)))
				}
				tab.Resize(n, []int64{0, 0, 0, -tab.Free(n, 3)})
			}
		}
		var scratch Scratch
		other := tab
		for range 12 {
			q := s.query(r)
			if third {
				q.Demands = slices.Insert(q.Demands, 0, Demand{3, int64(1 + r.IntN(40))})
			}
			node, cost := tab.Search(q, &scratch)
			wantNode, want, ok := everyNode(tab, q)
			if !ok {
				continue
			}
			if node != wantNode || cost != want {
				t.Fatalf("seed %d, %+v, %+v: Search = %d, %+v; want %d, %+v", seed, s, q.Demands, node, cost, wantNode, want)
			}
			if node != none {
				cleared++
				violating += int(min(cost.Violations, 1))
			}
			change(r, tab, &s)
			if r.IntN(8) == 0 && !s.groups && !s.held && tab.Nodes() > 1 {
				n := r.IntN(tab.Nodes())
				for _, x := range residentsOf(tab, n) {
					tab.Remove(n, x.Ref)
				}
				tab.RemoveNode(n)
			}
			switch r.IntN(8) {
			case 0:
				tab.AddNode(make([]int64, tab.Dims()))
			case 1, 2, 3:
				tab.Relay() // as an update may, with rows that are stale
			case 4, 5:
				other, tab = tab, tab.Clone(byPriority)
			}

			// As if there had been many searches, here and in what this is a copy of.
			other.settle()
			tab.settle()
			findOutcomes(other)
			findOutcomes(tab)
		}
		for i := range tab.outcomes {
			outcomes := tab.outcomes[i].of(tab.Nodes())
			for n := range outcomes {
				found += int(min(outcomes[n][0].Load(), 1))
			}
		}
	}
	if found < size.Of(400, 5000) || cleared < size.Of(80, 1000) || violating < size.Of(16, 200) {
		t.Errorf("%d outcomes found, %d searches that found a node, %d with violations, want more", found, cleared, violating)
	}
	t.Logf("%d outcomes, %d searches that found a node, %d with violations", found, cleared, violating)
}

func findOutcomes(t *Table) {
	for i := range t.outcomes {
		outcomes := t.outcomes[i].of(t.Nodes())
		for n := range outcomes {
			if outcomes[n][0].Load() == 0 {
				t.findOutcome(&outcomes[n], &t.rows[n], i > 0)
			}
		}
	}
}

// A share of several seats may go by itself, with what is behind it back, where a node has more
// pods than seats. So there are no outcomes of rows with units.
func TestOutcomesOfSeveralSeats(t *testing.T) {
	tab := New(2, true, groupsFirst)
	tab.patience = 0
	tab.SetBudget(0, 0)
	tab.DefineCover(0, []int32{0})
	unit := Unit{Cost: score.None, Covers: []int32{0}}
	for range 5 {
		unit.Cost.AddPod(1, 5)
	}
	tab.SetUnit(0, unit)
	next := int32(0)
	add := func(node int, cover int32, start, amount int64) {
		tab.Add(node, Resident{Priority: 1, Ref: next, Cover: cover, Seats: 1, Start: start}, []int64{amount})
		next++
	}
	tab.AddNode([]int64{100, 100})
	add(0, 0, 50, 4)
	for range 6 {
		add(0, -1, 50, 1)
	}
	tab.AddNode([]int64{5, 112})
	tab.Add(1, Resident{Priority: 1, Ref: ^0, Cover: -1, Seats: 5, Start: 5}, []int64{4})
	for range 4 {
		add(1, 0, 9, 3)
	}
	q := &Query{Priority: 5, Demands: []Demand{{1, 100}, {Seat, 1}}}
	var scratch Scratch
	node, found := tab.Search(q, &scratch)
	if want, cost, _ := everyNode(tab, q); node != want || found != cost {
		t.Errorf("Search = %d, %+v; want %d, %+v", node, found, want, cost)
	}
}

// change has a resident go and come elsewhere, or a budget run out or recover.
func change(r *rand.Rand, tab *Table, s *shape) {
	if len(s.left) > 0 && r.IntN(3) == 0 {
		b := int32(r.IntN(len(s.left)))
		if tab.SetBudget(b, int64(r.IntN(3))) {
			for n := range tab.Nodes() {
				tab.TouchCovered(n, b)
			}
		}
		return
	}
	from, to := r.IntN(tab.Nodes()), r.IntN(tab.Nodes())
	if residents := residentsOf(tab, from); len(residents) > 0 {
		x := residents[r.IntN(len(residents))]
		if x.Ref >= 0 {
			requests := make([]int64, tab.Dims()-1)
			copy(requests, tab.Remove(from, x.Ref))
			tab.Add(to, x, requests)
		}
	}
}
