package columnar

import (
	"math"
	"math/bits"
	"slices"
	"sync/atomic"
)

// The greedy does not choose its victims, it comes to them, so that mostly it takes more
// than as many of the largest would be. How it may end with so many, whatever is asked for,
// is the outcome of a row. It has nothing to do with the outcome of a decision.
//
// Proof: let the first victim be the J-th resident from the end. In some dimension less is left
// over than it requests, and the residents that stay behind it fit into that. If at most k can,
// there are at least J - k victims, less those whose budget may yet make them violators. That
// gives, for each number of victims, the most that may be missing. Rows with groups have no bound.
//
// To find an outcome takes longer than to go through the row. So they are found by searches
// that go through very many nodes, some by each, and kept for all that come after.

// patience is how many nodes a search goes through before it asks for outcomes, and
// foundAtOnce how many it may find.
const (
	patience    = 512
	foundAtOnce = 256
)

// outcomeDims is in how many dimensions there are outcomes: in those that most pods request.
const outcomeDims = 2

// outcomes are those of every node, once a search has asked for any. Searches that run at the
// same time may find the same one twice; updates are alone.
type outcomes struct{ nodes atomic.Pointer[[]outcome] }

// An outcome says for one victim, two and more how much may be missing at most for so many
// to do: in the code of prospects, a dimension behind the other, zero as long as nobody has
// found it.
type outcome [mostCounted]atomic.Uint32

const isFound = 1 << (codeBits - 1) // no code has this bit

// of returns the outcomes of so many nodes.
func (o *outcomes) of(nodes int) []outcome {
	if o.nodes.Load() == nil {
		none := make([]outcome, nodes)
		o.nodes.CompareAndSwap(nil, &none)
	}
	return *o.nodes.Load()
}

// forgetOutcome is for rows that have changed, forgetOutcomes for when nodes come or go.
func (t *Table) forgetOutcome(node int) {
	for i := range t.outcomes {
		if nodes := t.outcomes[i].nodes.Load(); nodes != nil {
			(*nodes)[node] = outcome{}
		}
	}
}

func (t *Table) forgetOutcomes() { t.outcomes = &[2]outcomes{} }

// hasOutcomes reports whether there are some for the query: nothing but arithmetic has a say
// in who goes, in no other dimensions.
func (x *search) hasOutcomes() bool {
	return x.plain && !slices.ContainsFunc(x.Demands, func(d Demand) bool { return d.Dim > outcomeDims })
}

// fewEnough narrows nodes of a block, which take at least so many violations, down to those
// where so few victims may do that they would be the best. Others are closed: the best only
// gets better.
func (x *search) fewEnough(block int, mask uint64, violations int64) uint64 {
	if x.Stats.Nodes < x.patience || !x.outcomesTell || !x.settledByLess() {
		return mask
	}
	have, most, kept := &x.free, x.mostVictims, &x.outcomes[0]
	if violations > 0 {
		have, most, kept = &x.levels[x.top].clean, x.bestScore.Violations, &x.outcomes[1]
	}
	if most < 1 || most > mostCounted {
		return mask
	}
	nodes := kept.of(len(x.rows))
	for m := mask; m != 0; m &= m - 1 {
		lane := bits.TrailingZeros64(m)
		node := block*blockSize + lane
		enough := nodes[node][most-1].Load()
		if enough == 0 && x.outcomesFound < foundAtOnce {
			x.outcomesFound++
			x.findOutcome(&nodes[node], &x.rows[node], violations > 0)
			enough = nodes[node][most-1].Load()
		}
		for _, d := range x.Demands {
			if enough != 0 && d.Dim != Seat && codeOf(d.Amount-have.at(node, d.Dim)) > uint16(enough>>((d.Dim-1)*codeBits))&^isFound {
				mask &^= 1 << lane
				x.close(node)
				break
			}
		}
	}
	return mask
}

// findOutcome finds that of a row, for those residents whose eviction violates a budget, or
// for the others.
func (t *Table) findOutcome(o *outcome, r *row, violating bool) {
	enough := t.mayBeMissing(r, violating)
	for n := range o {
		code := uint32(isFound)
		for d := range enough {
			code |= uint32(codeOf(enough[d][n+1])) << (d * codeBits)
		}
		o[n].Store(code)
	}
}

// mayBeMissing returns by dimension and number of victims how much may be missing at most for
// so many to do.
func (t *Table) mayBeMissing(r *row, violating bool) (enough [outcomeDims][mostCounted + 1]int64) {
	if r.grouped > 0 {
		for d := range enough {
			for n := range enough[d] {
				enough[d][n] = math.MaxInt64 // shares may take several seats
			}
		}
		return enough
	}
	var passed [outcomeDims]passedBy
	seen, doubtful := 0, 0
	for i := len(r.residents) - 1; i >= 0; i-- {
		// One with a budget that allows some may be among either.
		e := &r.residents[i]
		spent := t.isSpent(e)
		doubt := !spent && e.over >= 0
		if spent != violating && !doubt {
			continue
		}
		if doubt {
			doubtful++
		}

		// If this is the first victim, those that stay behind it fit into less than it requests
		// of the dimension that was short last.
		stay, requests := 0, [outcomeDims]int64{}
		for d := range passed {
			requests[d] = r.requests.at(i, d+1)
			stay = max(stay, passed[d].fitInto(requests[d], seen))
		}
		seen++
		least := max(seen-doubtful-stay, 1)
		for d := range passed {
			passed[d].add(requests[d], seen)
			if last := min(seen, mostCounted); least <= last {
				copy(enough[d][least:], passed[d].largest[least:last+1])
			}
		}
	}
	for d := range enough {
		for n := seen + 1; n <= mostCounted; n++ {
			enough[d][n] = enough[d][seen] // all of them
		}
	}
	return enough
}

// passedBy is what is known of the residents between the end of a row and a first victim, in
// one dimension: the sums of so many of the smallest requests, and of the largest.
type passedBy struct {
	smallest [mostStaying + 1]int64
	largest  [mostCounted + 1]int64
}

// mostStaying is how many small residents are told apart.
const mostStaying = 16

// fitInto returns how many of those seen may fit into less than an amount.
func (p *passedBy) fitInto(amount int64, seen int) int {
	n := 0
	for n < min(seen, mostStaying) && p.smallest[n+1] < amount {
		n++
	}
	if n == mostStaying {
		return seen // there may be more
	}
	return n
}

// add takes in one more, of so many seen by now.
func (p *passedBy) add(request int64, seen int) {
	for n := min(seen, mostStaying); n > 0; n-- {
		sum := p.smallest[n-1] + request
		if n < seen && sum >= p.smallest[n] {
			break
		}
		p.smallest[n] = sum
	}
	for n := min(seen, mostCounted); n > 0; n-- {
		sum := p.largest[n-1] + request
		if n < seen && sum <= p.largest[n] {
			break
		}
		p.largest[n] = sum
	}
}
