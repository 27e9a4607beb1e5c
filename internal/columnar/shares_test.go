package columnar

import (
	"math"
	"math/bits"
	"math/rand/v2"
	"testing"

	"example.com/preemption/internal/testkit/size"
)

// The bound refuses n offers only if no n of them make room within what their covers allow.
func TestSharesRefuseNoSetThatMakesRoom(t *testing.T) {
	t.Parallel()
	refused, passed := 0, 0
	for seed := range uint64(size.Of(2000, 30_000)) {
		r := rand.New(rand.NewPCG(seed, 14))
		s := shareBound{dims: 1 + r.IntN(3)}
		covers := []offer{{none, math.MaxInt32}, {0, 1}, {1, 1 + r.Int32N(3)}}
		const missing = 21
		var amounts []int
		for range 1 + r.IntN(10) {
			s.offers = append(s.offers, covers[r.IntN(len(covers))])
			for range s.dims {
				amounts = append(amounts, r.IntN(1+r.IntN(missing+1)))
				s.shares = append(s.shares, float64(amounts[len(amounts)-1])/missing)
			}
		}
		fewest := math.MaxInt
		for set := range uint(1) << len(s.offers) {
			var freed [3]int
			var charged [3]int32
			legal := true
			for i, o := range s.offers {
				if set>>i&1 == 0 {
					continue
				}
				charged[o.cover+1]++
				legal = legal && charged[o.cover+1] <= o.allowed
				for d := range s.dims {
					freed[d] += amounts[i*s.dims+d]
				}
			}
			for d := range s.dims {
				legal = legal && freed[d] >= missing
			}
			if legal {
				fewest = min(fewest, bits.OnesCount(set))
			}
		}
		for n := range len(s.offers) + 1 {
			switch may := s.maySuffice(n); {
			case !may && n >= fewest:
				t.Fatalf("seed %d: %d offers are refused, but %d make room", seed, n, fewest)
			case !may:
				refused++
			case n < fewest:
				passed++
			}
		}
	}
	if passed*10 > refused {
		t.Errorf("the bound refuses %d hopeless numbers and lets %d pass, want ten times as many refused", refused, passed)
	}
}
