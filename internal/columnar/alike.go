package columnar

import (
	"math/bits"
	"slices"
)

// Replicas of one job, and what runs on every node, fill many nodes alike. Where the same is
// missing on two of them the same goes, so that only when it started can tell them apart.

// unlikeBest narrows nodes of a block down to those that are not like the best so far, or are,
// and their first victim started late enough to win. The others are closed: the best only gets
// better.
func (x *search) unlikeBest(block int, mask uint64) uint64 {
	// Others may have a say in who goes.
	if !x.plain || !x.settledByLess() || !x.goesByRequests(x.bestNode) {
		return mask
	}
	best, from := &x.rows[x.bestNode], int(x.best[0])
	for m := mask; m != 0; m &= m - 1 {
		lane := bits.TrailingZeros64(m)
		node := block*blockSize + lane
		r := &x.rows[node]
		if !x.lacksLikeBest(node) || !r.endsLike(best, from) || !x.goesByRequests(node) {
			continue
		}
		if first := len(r.residents) - len(best.residents) + from; r.residents[first].start < x.toWin(x.bestScore.Start, node) {
			mask &^= 1 << lane
			x.close(node)
			x.Stats.Alike++
		}
	}
	return mask
}

// goesByRequests reports whether what residents request alone decides who goes: neither
// budgets nor groups, nor pods that hold a place on the node.
func (x *search) goesByRequests(node int) bool {
	r := &x.rows[node]
	return len(r.covered) == 0 && r.grouped == 0 && x.held.weakest[node] == 0
}

// lacksLikeBest reports whether the same is missing on a node as on the best so far, if nothing
// is held on either.
func (x *search) lacksLikeBest(node int) bool {
	for _, d := range x.Demands {
		if min(x.free.at(node, d.Dim), d.Amount) != min(x.free.at(x.bestNode, d.Dim), d.Amount) {
			return false
		}
	}
	return true
}

// endsLike reports whether as many residents at the end of a row have the same priorities and
// requests as there are in another row from one on.
func (r *row) endsLike(o *row, from int) bool {
	n := len(o.priorities) - from
	return n <= len(r.priorities) && slices.Equal(r.priorities[len(r.priorities)-n:], o.priorities[from:]) &&
		r.requests.endLike(&o.requests, n)
}
