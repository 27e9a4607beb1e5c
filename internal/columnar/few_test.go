package columnar

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"example.com/preemption/internal/score"
)

// A node is passed over only if no set of its residents beats the best. The priorities weigh 0, 1, 2 and 3, so different
// numbers of victims often have the same sum.
func TestFewRefuseNoSetThatWins(t *testing.T) {
	t.Parallel()
	refused, winners := 0, 0
	for seed := range uint64(4000) {
		r := rand.New(rand.NewPCG(seed, 15))
		priority := func() int32 { return math.MinInt32 + r.Int32N(4) }
		tab := New(3, false, byPriority)
		tab.AddNode([]int64{20, 0, 0})
		for ref := range 2 + r.Int32N(5) {
			x := Resident{Priority: priority(), Ref: ref, Cover: none, Seats: 1, Start: r.Int64N(3)}
			tab.Add(0, x, []int64{r.Int64N(5), r.Int64N(5)})
		}
		tab.Resize(0, []int64{0, -tab.Free(0, 1), -tab.Free(0, 2)}) // the node is full
		tab.settleAll()
		q := &Query{Demands: []Demand{{1, 1 + r.Int64N(8)}, {2, 1 + r.Int64N(8)}, {Seat, 1}}}
		x := search{Table: tab, Query: q, Scratch: &Scratch{}, bestNode: 1, bestScore: score.None}
		x.begin()
		priorities := make([]int32, 1+r.IntN(6))
		for i := range priorities {
			priorities[i] = priority()
		}
		slices.Sort(priorities)
		for _, p := range slices.Backward(priorities) {
			x.bestScore.AddPod(p, r.Int64N(3))
		}
		switch may, wins := x.mayWinWithFew(0), someSetIsAsGood(tab, q, &x.bestScore); {
		case wins && !may:
			t.Fatalf("seed %d: the node is passed over, but it is as good as %+v", seed, x.bestScore)
		case wins:
			winners++
		case !may:
			refused++
		}
	}
	if refused < 500 || winners < 500 {
		t.Errorf("%d nodes were passed over and %d win, want 500 of each", refused, winners)
	}
}

// someSetIsAsGood tries every set of residents on the first node, which is full.
func someSetIsAsGood(tab *Table, q *Query, rival *score.Score) bool {
	residents := residentsOf(tab, 0)
	for set := 1; set < 1<<len(residents); set++ {
		cost, missing := score.None, slices.Clone(q.Demands)
		for i, x := range residents {
			if set>>i&1 == 0 {
				continue
			}
			cost.AddPod(x.Priority, x.Start)
			for j := range missing {
				missing[j].Amount -= tab.Request(0, i, missing[j].Dim)
			}
		}
		if !slices.ContainsFunc(missing, func(d Demand) bool { return d.Amount > 0 }) && cost.Compare(rival) <= 0 {
			return true
		}
	}
	return false
}

// All three residents have to go. They started before the best's three victims, but have a lower sum.
func TestALowerSumWinsWithAnEarlierStart(t *testing.T) {
	const low, high = math.MinInt32 + 1, math.MinInt32 + 3
	tab := New(2, false, byPriority)
	tab.AddNode([]int64{20, 3})
	for ref, priority := range []int32{high, low, low} {
		tab.Add(0, Resident{Priority: priority, Ref: int32(ref), Cover: none, Seats: 1, Start: 1}, []int64{1})
	}
	tab.settleAll()
	x := search{Table: tab, Query: &Query{Demands: []Demand{{1, 3}, {Seat, 1}}}, Scratch: &Scratch{}, bestNode: 1, bestScore: score.None}
	x.begin()
	for _, priority := range []int32{high, high, low} {
		x.bestScore.AddPod(priority, 2)
	}
	if !x.mayWinWithFew(0) {
		t.Error("the node is passed over")
	}
}
