package best

import (
	"math"
	"slices"
)

// Suppose that a node's largest pods have much CPU and little memory. A set that goes by size soon has enough CPU, and
// then needs many small pods for the memory. This file finds a greedy set that follows what is still missing instead.

// byNeed orders the units in play so that greedy evicts that set. It needs the joint dimension.
func (s *Solver) byNeed() []int {
	missing := append(s.room[:0], s.missing[:len(s.missing)-1]...)
	s.order = append(s.order[:0], s.play...)
	for rest := s.order; len(rest) > 0 && slices.Max(missing) > 0; rest = rest[:len(rest)-1] {
		last, pick := len(rest)-1, s.mostNeeded(rest, missing)
		rest[pick], rest[last] = rest[last], rest[pick]
		s.charge(&s.Units[rest[last]])
		for d := range missing {
			missing[d] = max(missing[d]-s.amounts(rest[last])[d], 0)
		}
	}
	copy(s.left, s.Left)
	return s.order
}

// mostNeeded returns the index of the unit that should go next. That is one which has to go, or else the one that helps
// most where most is missing. A unit that would violate a PDB is the last choice.
func (s *Solver) mostNeeded(units []int, missing []int64) (pick int) {
	const lastChoice = 1e-9
	s.urgency = s.urgency[:0]
	for d, m := range missing {
		part := float64(m) / float64(s.missing[d])
		s.urgency = append(s.urgency, part*part/float64(s.missing[d]))
	}
	most := math.Inf(-1)
	for i, unit := range units {
		if s.Units[unit].Must {
			return i
		}
		help := 0.0
		for d, urgency := range s.urgency {
			help += float64(urgency * float64(min(s.amounts(unit)[d], missing[d]))) // rounded alike on every processor
		}
		if help >= most && s.wouldViolate(&s.Units[unit]) {
			help *= lastChoice
		}
		if help >= most {
			pick, most = i, help
		}
	}
	return pick
}

func (s *Solver) wouldViolate(u *Unit) bool {
	defer s.giveBack(u)
	return s.charge(u) > 0
}
