package victimset

import "slices"

// A job runs on 1,000 nodes, and the move on each of them takes it. Freeing all its nodes for each of those moves would
// take quadratic time. But moves that take the same jobs differ only on their own nodes. So such a move first chooses its
// victims with only that node in focus, and the whole effect is measured once for all moves that agree.
//
// The ratios and the steps are those of really making each move, so the search takes the same course.

// manyShares is the number of nodes above which a unit is worth that detour.
const manyShares = 32

// An effect has all that decides which deficit a move leaves.
type effect struct {
	spanning    uint64 // a hash of the victims that run on several nodes
	slots, zone int    // what the other victims add to the slots that these free, and where
	shortfall   int64
}

// deficits has the deficit after each effect. It holds until the victims change.
type deficits map[effect]int64

// tryMove sets a move's ratio. The caller then either undoes the move, or completes it by taking the returned units again.
func (s *Search) tryMove(m *move, noise float64, known deficits) (units []int32) {
	if m.node == nowhere || !s.hasWideUnit[m.node] || s.movesBySlices() {
		s.applyMove(m, noise)
		return nil
	}
	m.ratio = 0
	before, deficit := len(s.victims), s.deficit()
	s.focus = m.node
	price, enough := s.addSlot(m.node, noise)
	units = slices.Clone(s.victims[before:])
	e := s.releaseForEffect(units)
	s.undo(before)
	s.focus = nowhere
	if !enough {
		return nil
	}
	if _, measured := known[e]; !measured {
		s.takeAgain(units)
		known[e] = s.deficit()
		s.undo(before)
	}
	m.ratio = float64(deficit-known[e]) * m.noise / price
	return units
}

// releaseForEffect releases those of a move's victims that run only on the node in focus, to see what they add.
func (s *Search) releaseForEffect(units []int32) effect {
	e := effect{spanning: 1, slots: s.slots[s.focus], shortfall: s.shortfall()}
	for _, unit := range slices.Backward(units) {
		if len(s.sharesOf(unit)) == 1 {
			s.release(unit)
		} else {
			e.spanning = e.spanning*hashFactor + uint64(unit)
		}
	}
	e.slots -= s.slots[s.focus]
	if e.slots != 0 {
		e.zone = int(s.problem.Nodes[s.focus].Zone)
	}
	return e
}

// takeAgain takes units that were taken and released in focus, and gives back the steps of that.
func (s *Search) takeAgain(units []int32) {
	for _, unit := range units {
		s.take(unit)
		s.steps -= 2 * (len(s.sharesOf(unit)) + 1)
	}
}

// addShares frees what a unit holds (+1), or takes it back (-1). While a node is in focus, only that one changes.
func (s *Search) addShares(unit int32, sign int64) {
	if s.focus == nowhere {
		for share := s.ofUnit[unit]; share < s.ofUnit[unit+1]; share++ {
			s.add(s.problem.Shares[share].Node, s.amounts(share), sign)
		}
		return
	}
	shares := s.onNode[s.focus]
	own, _ := slices.BinarySearch(shares, s.ofUnit[unit])
	s.add(s.focus, s.amounts(shares[own]), sign)
	s.steps += len(s.sharesOf(unit)) - 1
}
