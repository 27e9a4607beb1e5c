package fairshare

import (
	"cmp"
	"math/big"
	"slices"

	"example.com/preemption/internal/score"
)

// A claim is one party to a division. Its weight is positive unless most is zero.
type claim struct {
	rank              int // the lowest wins a tie
	weight, most, got int64
}

// fill divides an amount by weighted max-min fairness and returns what no claim can take. The
// result is that of giving each unit to the claim that then has the least per weight.
func fill(amount int64, claims []claim) int64 {
	var open []*claim
	weights := new(big.Int)
	for i := range claims {
		if c := &claims[i]; c.most > 0 {
			open = append(open, c)
			weights.Add(weights, big.NewInt(c.weight))
		}
	}
	// part is a claim's proportion of the amount, rounded down.
	part := func(c *claim) int64 {
		x := big.NewInt(amount)
		x.Mul(x, big.NewInt(c.weight))
		return x.Quo(x, weights).Int64()
	}

	// Meeting a claim that asks for no more than its part makes no other part smaller.
	slices.SortFunc(open, func(a, b *claim) int { return score.CompareRates(a.most, a.weight, b.most, b.weight) })
	for len(open) > 0 && open[0].most <= part(open[0]) {
		met := open[0]
		open = open[1:]
		met.got = met.most
		amount -= met.most
		weights.Sub(weights, big.NewInt(met.weight))
	}
	if len(open) == 0 {
		return amount
	}

	// The others ask for more than their parts. Rounding leaves fewer units than there are claims.
	left := amount
	for _, c := range open {
		c.got = part(c)
		left -= c.got
	}
	slices.SortFunc(open, compareNextUnit)
	for range left {
		c := open[0]
		open = open[1:]
		c.got++
		if c.got < c.most {
			at, _ := slices.BinarySearchFunc(open, c, compareNextUnit)
			open = slices.Insert(open, at, c)
		}
	}
	return 0
}

// compareNextUnit is negative if a gets its next unit before b does.
func compareNextUnit(a, b *claim) int {
	return cmp.Or(score.CompareRates(a.got+1, a.weight, b.got+1, b.weight), cmp.Compare(a.rank, b.rank))
}
