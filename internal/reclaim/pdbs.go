package reclaim

import (
	"cmp"
	"slices"

	"example.com/preemption/internal/score"
)

// pdbsAllow reports whether evictions may free what is missing without violating a respected PDB. Of those
// under one PDB only the largest count, as many as it still allows. Without this bound the search would go
// through all their subsets before it refused.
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
	s.spend(len(list))
	slices.SortStableFunc(guarded, func(a, b *Eviction) int { return cmp.Compare(frees(b), frees(a)) })
	byAllowed := func(a, b int32) int { return cmp.Compare(s.Plan.allowed[a], s.Plan.allowed[b]) }
	charged := make(map[int32]int64)
	for _, e := range guarded {
		tightest := slices.MinFunc(e.PDBs, byAllowed)
		charged[tightest]++
		if charged[tightest] <= s.Plan.allowed[tightest] {
			missing = score.Saturated(missing, -frees(e))
		}
	}
	if missing > 0 && s.Guarded == nil {
		s.Guarded = slices.Concat(s.Plan.Evictions, guarded)
	}
	return missing <= 0
}
