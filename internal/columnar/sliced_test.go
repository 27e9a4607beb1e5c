package columnar

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"example.com/preemption/internal/score"
)

func TestASlicedColumnAnswersAsAList(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for _, bound := range []int64{1, 9, 1000, math.MaxInt64} {
		var column SlicedColumn
		list := make([]int64, 150)
		for range 500 {
			changed := rng.IntN(len(list))
			list[changed] = rng.Int64N(bound)
			column.Set(changed, list[changed])

			var among NodeSet
			var sum, most int64
			var enough []int
			least := max(list[rng.IntN(len(list))]+rng.Int64N(3)-1, 0)
			for node, amount := range list[:rng.IntN(len(list))] {
				if rng.IntN(2) == 0 {
					continue
				}
				among.Set(node, true)
				if sum, most = score.Saturated(sum, amount), max(most, amount); amount >= least {
					enough = append(enough, node)
				}
			}
			if got := column.At(changed); got != list[changed] {
				t.Fatalf("At(%d) = %d, want %d", changed, got, list[changed])
			}
			if column.Sum(among) != sum || column.Max(among) != most {
				t.Fatalf("Sum and Max are %d and %d, want %d and %d", column.Sum(among), column.Max(among), sum, most)
			}
			if got := slices.Collect(column.AtLeast(among, least).All); !slices.Equal(got, enough) {
				t.Fatalf("AtLeast(%d) = %v, want %v", least, got, enough)
			}
		}
	}
}
