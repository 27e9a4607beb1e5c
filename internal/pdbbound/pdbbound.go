// Package pdbbound bounds what evictions can free without violating a PDB. Without this bound, a search would
// try all subsets of a service's replicas before it refused.
package pdbbound

import (
	"cmp"
	"slices"

	"example.com/preemption/internal/score"
)

// An Offer is a victim that PDBs cover. It is counted under one of them, which should be the tightest. Leaving the
// others out only makes the bound larger.
type Offer struct {
	PDB     int32 // any number that identifies it
	Allowed int64 // the evictions that the PDB still allows
	Charges int64 // the evictions that the victim would use up, at least one
	Amount  int64 // what the victim would free
}

// Most returns an amount that no legal set of the victims exceeds. It reorders the offers.
//
// A PDB that allows 5 evictions lets at most 5 single pods go, or 2 victims of 2 pods each. No set of so many frees
// more than the largest ones do.
func Most(offers []Offer) (most int64) {
	slices.SortFunc(offers, func(a, b Offer) int { return cmp.Or(cmp.Compare(a.PDB, b.PDB), cmp.Compare(b.Amount, a.Amount)) })
	for len(offers) > 0 {
		end, fewestCharges := 1, offers[0].Charges
		for ; end < len(offers) && offers[end].PDB == offers[0].PDB; end++ {
			fewestCharges = min(fewestCharges, offers[end].Charges)
		}
		victims := offers[0].Allowed / fewestCharges
		for _, o := range offers[:end] {
			if victims > 0 && o.Charges <= o.Allowed {
				most = score.Saturated(most, o.Amount)
				victims--
			}
		}
		offers = offers[end:]
	}
	return most
}
