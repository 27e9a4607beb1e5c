package columnar

// A pod that packs a resource goes to the feasible node with the least of it left. Once it knows one, only fuller nodes matter.
//
// Proof that none is missed: what a node has left is what is free there, minus what some of its held pods request, and
// at least zero. That is no less than what is free minus what all of them request.

// fuller returns the nodes of a block's mask that may have less left than [Query.FullerThan].
func (x *search) fuller(block int, mask uint64) uint64 {
	limit := x.FullerThan
	if limit.Amount == 0 || mask == 0 {
		return mask
	}
	free, held := &x.free.dims[limit.Dim].cells[block], x.held.sums[limit.Dim][block*blockSize:]
	var less uint64
	for i := min(len(held), blockSize) - 1; i >= 0; i-- {
		less = pushLess(less, free[i]-held[i], limit.Amount)
	}
	return mask & less
}
