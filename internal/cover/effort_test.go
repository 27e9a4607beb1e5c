package cover

import (
	"math/rand/v2"
	"sort"
	"testing"
)

// A bound that is lost changes no answer, only the number of steps. The ceilings are about half
// above what the searches take.
func TestEffort(t *testing.T) {
	for _, test := range []struct {
		name                string
		ceiling             int
		dims, sums, amounts int
	}{
		{"one dimension", 26000, 1, 1000, 1000},
		{"three dimensions", 30000, 3, 1000, 1000},
		{"of one sum", 12000, 2, 1, 1000},
		{"alike", 17000, 2, 2, 3},
	} {
		var s Solver
		r := rand.New(rand.NewPCG(1, 2))
		steps := 0
		for range 50 {
			items, missing := make([]Item, 12), make([]int64, test.dims)
			for i := range items {
				items[i].Cost = Cost{Sum: 1 + int64(r.IntN(test.sums)), Count: 1 + int64(r.IntN(2)), Start: int64(r.IntN(100))}
				for d := range test.dims {
					a := int64(r.IntN(test.amounts))
					items[i].Amounts = append(items[i].Amounts, a)
					missing[d] += a
				}
			}
			for d := range missing {
				missing[d] = missing[d] * int64(1+r.IntN(2)) / 3
			}
			steps += sort.Search(1<<14, func(n int) bool { return s.Cheapest(items, missing, n).Exact })
		}
		if steps > test.ceiling {
			t.Errorf("%s: %d steps, want at most %d", test.name, steps, test.ceiling)
		}
	}
}
