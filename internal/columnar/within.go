package columnar

import (
	"math/bits"
	"slices"
)

// The search of one level for nodes that need no violation: by how many victims these take
// at least, and where that is the same blocks whose victims may have started late come first.
//
// Proof: each victim adds to the score, so if the best costs less than any node with n victims
// can, the level is done. If it costs the same but for the start, only nodes with late enough
// starts remain. In the lowest level the victims that started late enough must also suffice
// together, which level.recent tells.

// searchLevel looks at the nodes that have enough with the clean residents up to level k
// gone. Nodes that have enough below have been closed, or are worse than the best.
func (x *search) searchLevel(k int) {
	x.findAble(&x.levels[k].clean)
	x.passed = slices.Grow(x.passed[:0], x.blocks())[:x.blocks()]
	clear(x.passed)
	most := x.prospectsOf(k).most + 1
	for pods := 1; pods <= most && x.againstBest(k, 0, int64(pods)) <= 0 && x.findBlocks(k, pods); pods++ {
		x.searchWithin(k, pods)
	}
}

// findAble finds the blocks of which, by the peaks of a plane, a node may have enough.
func (x *search) findAble(p *plane) {
	x.able = x.able[:0]
	for from := 0; from < x.blocks(); from += blockSize {
		to := min(from+blockSize, x.blocks())
		mask := ^uint64(0) >> (blockSize - (to - from))
		for _, d := range x.Demands {
			if mask &= atLeastOf(p.dims[d.Dim].peak[from:to], d.Amount); mask == 0 {
				break
			}
		}
		x.able = append(x.able, mask)
	}
}

// findBlocks finds the blocks of which a node may have enough with so many victims. It
// reports whether any may with all gone.
func (x *search) findBlocks(k, pods int) (left bool) {
	p := x.prospectsOf(k)
	x.reached = x.reached[:0]
	for i, mask := range x.able {
		left = left || mask != 0
		for j, d := range x.Demands {
			if mask != 0 && d.Dim != Seat && pods <= p.most {
				mask &= p.dims[d.Dim-1].peak[pods-1][i].atLeast(x.wanted[j])
			}
		}
		for ; mask != 0; mask &= mask - 1 {
			x.reached = append(x.reached, int32(i*blockSize+bits.TrailingZeros64(mask)))
		}
	}
	return left
}

// latestFirst is how many blocks are looked into in the order of their latest starts. A
// good best rules out most others; beyond that blocks come as they lie in memory.
const latestFirst = 8

// searchWithin looks at the nodes that have enough with so many victims and not with fewer;
// beyond the numbers that are told apart, with all gone.
func (x *search) searchWithin(k, pods int) {
	l := &x.levels[k]
	starts := &l.latest.dims[l.startRank(k, int64(pods))]
	peaks := starts.peak
	latest, ordered := x.startToBeat(k, pods), 0
	for blocks := x.reached; len(blocks) > 0; blocks = blocks[1:] {
		// The order is of no use as long as any such node would be better than the best.
		if ordered < latestFirst && (latest != never || x.bestNode == none) {
			ordered++
			if blocks = lateOf(blocks, peaks, latest); len(blocks) == 0 {
				return
			}
		}
		if b := int(blocks[0]); latest == never || peaks[b] >= x.toWin(latest, b*blockSize) {
			before := x.improvements
			x.searchFound(b, k, pods, &starts.cells[b], latest)
			if x.improvements == before {
				continue
			}
			if x.againstBest(k, 0, int64(pods)) > 0 {
				return
			}
			latest = x.startToBeat(k, pods)
		}
	}
}

// lateOf returns the blocks that have starts so late, that of the latest first.
func lateOf(blocks []int32, peaks []int64, start int64) []int32 {
	late, latest, most := 0, 0, int64(never)
	for _, b := range blocks {
		peak := peaks[b]
		if peak < start {
			continue
		}
		blocks[late] = b
		if peak > most {
			latest, most = late, peak
		}
		late++
	}
	blocks[0], blocks[latest] = blocks[latest], blocks[0]
	return blocks[:late]
}

// startToBeat returns from which start on a node with so many victims may be the best. The
// best so far costs no less than such a node must, or the level would be done.
func (x *search) startToBeat(k, pods int) int64 {
	if x.againstBest(k, 0, int64(pods)) < 0 {
		return never
	}
	return x.bestScore.Start
}

// searchFound looks at the nodes of a block that have enough with so many victims, and had
// not with fewer, and whose victims may have started late enough.
func (x *search) searchFound(block, k, pods int, starts *lanes, latest int64) {
	// A level may have no node with enough, although of each thing there is enough on some,
	// or prospects say so. As long as there is no best that is found out sooner by the block.
	clean := &x.levels[k].clean
	if x.bestNode == none {
		x.passed[block] |= ^x.enough(clean, block, 0, x.unseen(block))
	}
	mask := x.unseen(block)
	if mask == 0 {
		x.able[block/blockSize] &^= 1 << (block % blockSize)
		return
	}

	// Starts rule out most where few nodes are left, or one victim may do. Where they decide the
	// level ends with this number, and nobody asks what was passed.
	first := pods == 1 || bits.OnesCount64(mask) <= denseLanes
	if latest != never && first {
		if mask = x.winning(mask, starts, latest, block); mask == 0 {
			return
		}
	}
	p := x.prospectsOf(k)
	if pods <= len(x.MoreThan) {
		mask &^= x.MoreThan[pods-1].block(block)
	}
	for j, d := range x.Demands {
		if mask != 0 && d.Dim != Seat && pods <= p.most {
			mask &= p.of(block, d.Dim, pods).atLeast(x.wanted[j])
		}
	}

	// What is left out from here on is worse than the best, or has not enough at all.
	x.passed[block] |= mask
	if latest != never && !first {
		mask = x.winning(mask, starts, latest, block)
	}
	if x.bestNode != none {
		mask = x.enough(clean, block, 0, mask)
	}
	if mask != 0 {
		x.Stats.Blocks++
		x.searchLanes(block, mask, starts, k, 0, int64(pods))
	}
}

// unseen returns which nodes of a block have not been looked at, in this level or before.
func (x *search) unseen(block int) uint64 {
	return x.free.lanesOf(block) &^ x.passed[block] &^ x.closed[block]
}

// recentDo narrows nodes of a block down to those of which the residents of the lowest
// level that started late enough to win make up for what is missing. Each of the nodes is known
// to have so many such pods at least.
func (x *search) recentDo(block int, mask uint64, pods int) (enough uint64) {
	// Round n is about the nodes with n such residents or more, and not enough with fewer gone.
	l := &x.levels[0]
	for n := pods; mask != 0 && n < lowestStarts; n++ {
		reached := mask
		for j, d := range x.Demands {
			if reached != 0 && d.Dim != Seat {
				reached &= l.recent.of(block, d.Dim, n).atLeast(x.wanted[j])
			}
		}
		enough |= reached
		mask = x.winning(mask&^reached, &l.latest.dims[n].cells[block], x.bestScore.Start, block)
	}
	return enough | mask // those that are left may have more of them than are kept
}
