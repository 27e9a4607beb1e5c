package reclaim

import "slices"

// violations counts the pods that violate a PDB. The search asks at every step, and no step is counted for it, so
// this works on the plan's own numbers and allocates nothing.
func (p *Plan) violations(c Cluster) int64 {
	if !slices.ContainsFunc(p.Evictions, p.overdrawsTwice) {
		return int64(p.overdrawn)
	}

	// A pod that overdraws two PDBs is one violation, so it matters which pods are charged last. The search takes
	// the most expendable first, which leaves little to sort.
	p.charging = p.charging[:0]
	for _, e := range p.Evictions {
		if p.countOverdrawn(e.PDBs) > 0 {
			p.charging = append(p.charging, e)
		}
	}
	slices.SortFunc(p.charging, func(a, b *Eviction) int { return c.CompareCharging(b, a) })

	// The charges are taken back, the last one first. A pod has violated a PDB that is still overdrawn at its turn.
	violations := 0
	for _, e := range p.charging {
		for _, pdbs := range slices.Backward(e.PDBsByPod) {
			violations += bit(p.countOverdrawn(pdbs) > 0)
			p.allow(pdbs, +1)
		}
	}
	for _, e := range p.charging {
		p.allow(e.PDBs, -1)
	}
	return int64(violations)
}

// overdrawsTwice reports whether one of an eviction's pods is under several PDBs that the plan overdraws.
func (p *Plan) overdrawsTwice(e *Eviction) bool {
	return len(e.PDBs) > len(e.PDBsByPod) &&
		slices.ContainsFunc(e.PDBsByPod, func(pdbs []int32) bool { return p.countOverdrawn(pdbs) > 1 })
}

func (p *Plan) countOverdrawn(pdbs []int32) (count int) {
	for _, pdb := range pdbs {
		count += bit(p.allowed[pdb] < 0)
	}
	return count
}

func (p *Plan) allow(pdbs []int32, evictions int64) {
	for _, pdb := range pdbs {
		p.allowed[pdb] += evictions
	}
}
