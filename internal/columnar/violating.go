package columnar

// searchViolating looks at the nodes that have enough with the clean residents up to level k
// gone, and so many violators: in one lump, however many pods they are. Nodes that have
// enough below, or with fewer violations, have been closed, or are worse than the best.
func (x *search) searchViolating(k int, violations int64) {
	l := &x.levels[k]
	for b := range x.blocks() {
		if !x.mayHaveEnough(&l.clean, b, violations) {
			continue
		}
		starts := &l.late.dims[0].cells[b]
		mask, _ := x.lateEnough(l.clean.lanesOf(b)&^x.closed[b], starts, b, k, violations, violations)
		if mask = x.enough(&l.clean, b, violations, mask); mask != 0 {
			x.Stats.Blocks++
			x.searchLanes(b, mask, starts, k, violations, violations)
		}
	}
}
