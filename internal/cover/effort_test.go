package cover

import (
	"fmt"
	"math/rand/v2"
	"sort"
	"strings"
	"testing"

	"example.com/preemption/internal/testkit/exampletest"
)

// TestEffort writes down how many steps searches need. The answers are the same with a bound
// that says less, so what one is worth shows here alone. After a change of the search run it with
// -rewrite and read the diff: a number that grew has to be worth it.
func TestEffort(t *testing.T) {
	var b strings.Builder
	for _, test := range []struct {
		name                string
		dims, sums, amounts int
	}{
		{"one dimension", 1, 1000, 1000},
		{"three dimensions", 3, 1000, 1000},
		{"of one sum", 2, 1, 1000},
		{"alike", 2, 2, 3},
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
		fmt.Fprintf(&b, "%-16s %6d steps\n", test.name, steps)
	}
	exampletest.Golden(t, "effort.txt", b.String())
}
