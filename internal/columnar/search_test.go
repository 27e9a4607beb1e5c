package columnar

import (
	"math/rand/v2"
	"slices"
	"testing"

	"example.com/preemption/internal/best"
	"example.com/preemption/internal/score"
)

// The tables have several blocks, and a PDB that is spent and refilled between queries, so some rows are stale.
func TestPossibleMissesNoNode(t *testing.T) {
	t.Parallel()
	const nodes, fewPriorities, manyPriorities = 150, 3, 100
	for seed := range uint64(20) {
		r := rand.New(rand.NewPCG(seed, 4))
		priorities := []int32{fewPriorities, manyPriorities}[seed%2]
		tab := New(3, false, byPriority)
		tab.SetBudget(0, 1)
		tab.DefineCover(0, []int32{0})
		for range nodes {
			tab.AddNode([]int64{6, 30, 30})
		}
		for ref := range int32(6 * nodes) {
			x := Resident{Priority: r.Int32N(priorities), Ref: ref, Cover: r.Int32N(2) - 1, Seats: 1}
			tab.Add(r.IntN(nodes), x, []int64{r.Int64N(10), r.Int64N(10)})
		}
		for range 20 {
			allowed := r.Int64N(2)
			exact := priorities == fewPriorities && allowed > 0 // no level is a range, and no resident is spent
			tab.SetBudget(0, allowed)
			for node := range nodes {
				tab.TouchCovered(node, 0)
			}
			below := priorities - r.Int32N(priorities*2/3)
			demands := []Demand{{1, 1 + r.Int64N(35)}, {2, 1 + r.Int64N(35)}, {Seat, 1}}
			got := slices.Collect(tab.Possible(below, demands))
			for node := range nodes {
				listed, enough := slices.Contains(got, node), enoughWithout(tab, node, below, demands)
				if enough && !listed || exact && listed && !enough {
					t.Fatalf("seed %d, node %d: listed is %t, but enough is %t", seed, node, listed, enough)
				}
			}
		}
	}
}

// enoughWithout adds up whether a node meets the demands without its residents below a priority.
func enoughWithout(tab *Table, node int, below int32, demands []Demand) bool {
	for _, d := range demands {
		available := tab.Free(node, d.Dim)
		for i := range tab.Residents(node, tab.FirstBelow(node, below)) {
			available += tab.Request(node, i, d.Dim)
		}
		if available < d.Amount {
			return false
		}
	}
	return true
}

// The only victim has the priority 5.
func TestCeiling(t *testing.T) {
	tab := New(2, false, byPriority)
	tab.AddNode([]int64{9, 10})
	tab.Add(0, Resident{Priority: 5, Cover: none, Seats: 1, Start: 1}, []int64{10})
	victimOf := func(priority int32) score.Score {
		cost := score.None
		cost.AddPod(priority, 1)
		return cost
	}
	for name, test := range map[string]struct {
		ceiling   int32
		order     []best.Criterion
		reordered bool
		want      int
	}{
		"a cheaper victim is found":              {ceiling: 6},
		"an equal victim is found":               {ceiling: 5},
		"a dearer victim is of no use":           {ceiling: 4, want: none},
		"another order of criteria ignores it":   {ceiling: 4, order: []best.Criterion{best.Sum}},
		"another order of the victims does, too": {ceiling: 4, reordered: true},
	} {
		ceiling := victimOf(test.ceiling)
		q := &Query{
			Priority: 9, Demands: []Demand{{1, 10}, {Seat, 1}}, Ceiling: &ceiling, Policy: Policy{Order: test.order}, Reordered: test.reordered,
			Verify: VerifyAll, Decide: func(int, *Proposal) (score.Score, bool) { return victimOf(5), true },
		}
		if node, found := tab.Search(q, &Scratch{}); node != test.want {
			t.Errorf("%s: Search = %d, %+v, want node %d", name, node, found, test.want)
		}
	}
}
