package pdbbound

import (
	"math/rand/v2"
	"testing"
)

// The bound is never below the best legal set, and equals it where every victim is a single pod.
func TestMostAgainstAllSets(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for range 2000 {
		allowed, mostCharges := []int64{r.Int64N(6) - 1, r.Int64N(6) - 1}, 1+r.Int64N(3)
		offers := make([]Offer, r.IntN(8))
		for i := range offers {
			pdb := r.Int32N(2)
			offers[i] = Offer{pdb, allowed[pdb], 1 + r.Int64N(mostCharges), r.Int64N(9)}
		}
		best := int64(0)
		for set := range 1 << len(offers) {
			charged, freed := [2]int64{}, int64(0)
			for i, o := range offers {
				charged[o.PDB] += o.Charges * int64(set>>i&1)
				freed += o.Amount * int64(set>>i&1)
			}
			if charged[0] <= max(allowed[0], 0) && charged[1] <= max(allowed[1], 0) {
				best = max(best, freed)
			}
		}
		if got := Most(offers); got < best || mostCharges == 1 && got != best {
			t.Fatalf("%+v: the bound is %d, and the best set frees %d", offers, got, best)
		}
	}
}
