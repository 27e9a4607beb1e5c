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
	from, first, ok := x.partThatDecides()
	if !ok {
		return mask
	}
	best := &x.rows[x.bestNode]
	for m := mask; m != 0; m &= m - 1 {
		lane := bits.TrailingZeros64(m)
		node := block*blockSize + lane
		r := &x.rows[node]
		if !x.lacksLikeBest(node) || !r.endsLike(best, from) || !x.goesByRequests(node) {
			continue
		}
		shift := len(r.residents) - len(best.residents)
		if x.Policy.Best && r.below(x.Priority) != from+shift {
			continue
		}
		if r.residents[first+shift].start < x.toWin(x.bestScore.Start, node) {
			mask &^= 1 << lane
			x.close(node)
			x.Stats.Alike++
		}
	}
	return mask
}

// partThatDecides returns from which resident on a row has to be like the best one, and which of those then bounds the
// start. It reports false if others have a say in who goes.
//
// The greedy depends only on the residents from its first victim on. The best set depends on all that may go. Its first
// victim is as late as any set of that cost allows, but a resident with the same start might have served too.
func (x *search) partThatDecides() (from, first int, ok bool) {
	switch {
	case x.bestNode == none || x.Verify != VerifyNone || x.Blocked != nil || x.Spared != nil || x.DeviceBounds != nil || !x.goesByRequests(x.bestNode):
		return 0, 0, false
	case x.plain && x.settledByLess():
		return int(x.best[0]), int(x.best[0]), true
	case !x.Policy.Best || x.Policy.Order != nil || !x.bestIsProved:
		return 0, 0, false
	}
	r := &x.rows[x.bestNode]
	first = int(x.best[0])
	for first+1 < len(r.residents) && r.priorities[first+1] == r.priorities[first] && r.residents[first+1].start == x.bestScore.Start {
		first++
	}
	return r.below(x.Priority), first, true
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
