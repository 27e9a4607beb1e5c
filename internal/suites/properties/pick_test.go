package properties

import (
	"math/big"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/draw"
	"example.com/preemption/internal/testkit/naive"
	"pgregory.net/rapid"
)

// PickOneNode says which of the five costs decided.
func TestDecidedByProperty(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		list := draw.Candidates(t)
		best, decidedBy := preemption.PickOneNode(list)
		if d := whatDecided(list, best); decidedBy != d {
			t.Fatalf("decidedBy = %d, want %d, for %v", decidedBy, d, costs(list))
		}
	})
}

// whatDecided is the first criterion by which the best differs from everybody
// else, taken together with those before it; -1 if there is none.
func whatDecided(list []*preemption.Candidate, best *preemption.Candidate) int {
	if len(list) == 1 {
		return -1
	}
	for i := range naive.Cost(best) {
		rivals := naive.Filtered(list, func(c *preemption.Candidate) bool {
			return c != best && slices.EqualFunc(naive.Cost(c)[:i+1], naive.Cost(best)[:i+1], func(a, b *big.Int) bool { return a.Cmp(b) == 0 })
		})
		if len(rivals) == 0 {
			return i
		}
	}
	return -1
}

func costs(list []*preemption.Candidate) (all [][]*big.Int) {
	for _, c := range list {
		all = append(all, naive.Cost(c))
	}
	return all
}

// In another order the choice costs the same.
func TestPickOrderProperty(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		list := draw.Candidates(t)
		a, by := preemption.PickOneNode(list)
		b, byToo := preemption.PickOneNode(rapid.Permutation(list).Draw(t, "order"))
		if (twin{}).better(a, b) || (twin{}).better(b, a) || by != byToo {
			t.Fatalf("%v by %d, or %v by %d in another order", naive.Cost(a), by, naive.Cost(b), byToo)
		}
	})
}

// Orders of the caller's own take the place of the five, in the order given.
func TestPickOwnOrdersProperty(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		list := draw.Candidates(t)
		five := preemption.DefaultOrders()
		which := rapid.SliceOfN(rapid.IntRange(0, len(five)-1), 1, 5).Draw(t, "orders")
		var orders []preemption.Order
		for _, i := range which {
			orders = append(orders, five[i])
		}
		want := list[0]
		for _, c := range list {
			for _, i := range which {
				if d := naive.Cost(c)[i].Cmp(naive.Cost(want)[i]); d != 0 {
					if d < 0 {
						want = c
					}
					break
				}
			}
		}
		if got, _ := preemption.PickOneNode(list, orders...); got != want {
			t.Fatalf("PickOneNode by %v = %v, want %v of %v", which, naive.Cost(got), naive.Cost(want), costs(list))
		}
	})
}
