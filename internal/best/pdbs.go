package best

import (
	"example.com/preemption/internal/pdbbound"
	"example.com/preemption/internal/score"
)

// PDBsAllow reports whether the units may free what is missing without violating a PDB. If it is false, no set does.
func (s *Solver) PDBsAllow(p *Problem) bool {
	if len(p.Left) == 0 {
		return true
	}
	for d, missing := range p.Missing {
		s.offers = s.offers[:0]
		for i := range p.Units {
			if amount := p.amounts(i)[d]; len(p.Units[i].Covers) == 0 {
				missing = score.Saturated(missing, -amount)
			} else {
				s.offers = append(s.offers, p.offerOf(&p.Units[i], amount))
			}
		}
		if missing > 0 && pdbbound.Most(s.offers) < missing {
			return false
		}
	}
	return true
}

// offerOf counts a unit under the PDB that allows the fewest evictions.
func (p *Problem) offerOf(u *Unit, amount int64) pdbbound.Offer {
	o := pdbbound.Offer{Amount: amount}
	for _, cover := range u.Covers {
		for _, pdb := range cover.PDBs {
			switch {
			case o.Charges == 0 || p.Left[pdb] < o.Allowed:
				o.PDB, o.Allowed, o.Charges = pdb, p.Left[pdb], cover.Pods
			case pdb == o.PDB:
				o.Charges += cover.Pods
			}
		}
	}
	return o
}
