package reclaim

import (
	"cmp"
	"slices"

	"example.com/preemption/internal/pdbbound"
	"example.com/preemption/internal/score"
)

// Can enough be freed without violating a respected PDB? The branch and bound ends a branch if not.
// The upper bound here charges each eviction only once, to the PDB over it that allows the fewest.
// That counts more than can really be freed, so no branch with a plan is ended.

// pdbsAllow reports whether evictions may free what is missing without violating a respected PDB.
func (s *Search) pdbsAllow(list []*Eviction, frees func(*Eviction) int64, missing int64) bool {
	if !s.Plan.Respect || len(s.Plan.allowed) == 0 {
		return true
	}
	var guarded []*Eviction
	for _, e := range list {
		switch {
		case missing <= 0:
			return true
		case frees(e) == 0:
		case len(e.PDBs) == 0 || e.Ends(): // an end may give back the charges of its group's single pods
			missing = score.Saturated(missing, -frees(e))
		default:
			guarded = append(guarded, e)
		}
	}
	if len(guarded) == 0 { // the steps must not depend on the PDBs that the plan has met on other nodes
		return true
	}
	s.spend(len(list))
	byAllowed := func(a, b int32) int { return cmp.Compare(s.Plan.allowed[a], s.Plan.allowed[b]) }
	offers := make([]pdbbound.Offer, len(guarded))
	for i, e := range guarded {
		tightest := slices.MinFunc(e.PDBs, byAllowed)
		offers[i] = pdbbound.Offer{PDB: tightest, Allowed: s.Plan.allowed[tightest], Charges: 1, Amount: frees(e)}
	}
	enough := pdbbound.Most(offers) >= missing
	if !enough && s.BlockedByPDB == nil {
		s.BlockedByPDB = slices.Concat(s.Plan.Evictions, guarded)
	}
	return enough
}
