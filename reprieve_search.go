package preemption

import "slices"

// This file answers the question of reprieve.go, which victims cannot stay, with fewer fit tests. Its method is an
// exponential search ("galloping") for each victim that has to go, followed by a binary search.
//
// It is right if the filters are monotone. Suppose that the preemptor fits beside the victims of the next 20 turns
// together. Then it also fits beside the first 1, 2, ... 19 of them, so the reprieve would let all 20 stay. The next
// victim that has to go therefore stands at the boundary between the runs of turns that fit and those that do not.
//
// A false promise does no harm. The state in which the dry run is left has passed a fit test, and a node is called
// infeasible only after a test with all victims removed, as in the reprieve.

// maySearch reports whether the search applies. A trace wants every step, and a filter's promise does not cover
// pods on other nodes. A case without a node has no other nodes.
func (c *NodeCase) maySearch(victims []*Victim) bool {
	return c.Monotone && c.Trace == nil && (c.Node == nil || !slices.ContainsFunc(victims, c.spans))
}

// selectBySearch replaces steps 2 to 5 of [SelectVictimsOnNode]. All victims are still in the dry run.
func (c *NodeCase) selectBySearch(test *fitTest, victims []*Victim, protected []Violation) (Selection, error) {
	sortByImportance(victims, c.Compare)
	s := reprieveSearch{test: test, turns: victims, at: len(victims)}
	status, err := s.removeUntilFit(2)

	// The split by PDBs can cost more than all the rest, so it waits until the node is known to be feasible.
	var violating []Violation
	if err == nil && status.Fits() {
		var rest []*Victim
		violating, rest = c.splitByPDBs(victims)
		status, err = s.giveFirstTurns(violating, rest)
	}
	if err != nil {
		return Selection{}, err
	}
	if !status.Fits() {
		status, err = blameBudgets(test, status, protected)
		return Selection{Status: status, Protected: protected}, err
	}

	gone, err := s.putBackAllThatFit(violating)
	if err != nil {
		return Selection{}, err
	}
	return c.selection(gone, victims, protected), nil
}

// A reprieveSearch moves a position through the turns of the reprieve. The victims from the position on are removed
// from the dry run. Those before it are in place, except for the ones that have been found to have to go.
type reprieveSearch struct {
	test    *fitTest
	turns   []*Victim
	at      int // the position
	refused int // a position at which the preemptor is known not to fit, or 0 if none is known
}

// removeUntilFit removes the last count victims, and then four times as many each time, until the preemptor fits or
// none is left. Most selections are among the last turns, and then the other victims are never touched. The steps
// are this large because an infeasible node pays a fit test for each.
func (s *reprieveSearch) removeUntilFit(count int) (Status, error) {
	for s.refused = 0; ; count *= 4 {
		if err := s.moveTo(max(0, len(s.turns)-count)); err != nil {
			return Status{}, err
		}
		status, err := s.test.fits()
		if err != nil || status.Fits() || s.at == 0 {
			return status, err
		}
		s.refused = s.at
	}
}

// giveFirstTurns moves the violating victims to the front. The preemptor fits before the call. If other victims are
// among the last turns afterwards, it has to be tested again.
func (s *reprieveSearch) giveFirstTurns(violating []Violation, rest []*Victim) (Status, error) {
	if len(violating) == 0 {
		return Status{}, nil
	}
	removed := s.turns[s.at:]
	s.turns = make([]*Victim, 0, len(s.turns))
	for _, v := range violating {
		s.turns = append(s.turns, v.Victim)
	}
	s.turns = append(s.turns, rest...)
	if slices.Equal(removed, s.turns[s.at:]) {
		return Status{}, nil
	}
	if err := s.exchange(removed, s.turns[s.at:]); err != nil {
		return Status{}, err
	}
	return s.removeUntilFit(len(removed))
}

// exchange puts back the removed victims and removes the wanted ones, without touching those that are both.
func (s *reprieveSearch) exchange(removed, wanted []*Victim) error {
	comesBack := make(map[*Victim]bool, len(removed))
	for _, v := range removed {
		comesBack[v] = true
	}
	for _, v := range wanted {
		if comesBack[v] {
			comesBack[v] = false
		} else if err := s.test.remove(v); err != nil {
			return err
		}
	}
	for _, v := range removed {
		if !comesBack[v] {
			continue
		}
		if err := s.test.add(v); err != nil {
			return err
		}
	}
	return nil
}

// putBackAllThatFit goes from a position at which the preemptor fits to the last turn, and returns the victims that
// could not stay.
func (s *reprieveSearch) putBackAllThatFit(violating []Violation) (evicted, error) {
	var gone evicted
	for {
		if err := s.moveToNextEviction(); err != nil || s.at == len(s.turns) {
			return gone, err
		}
		if s.at < len(violating) {
			gone.addViolating(violating[s.at])
		} else {
			gone.others = append(gone.others, s.turns[s.at])
		}
		s.at++ // without putting the victim back
		s.refused = 0
	}
}

// moveToNextEviction moves to the turn of the next victim that has to go, or to the end. It puts back 1, 1, 2, 4, ...
// victims at a time, and once the preemptor is refused it halves the distance.
func (s *reprieveSearch) moveToNextEviction() error {
	start, fit := s.at, s.at
	for fit < len(s.turns) && s.refused != fit+1 {
		next := (fit + s.refused) / 2
		if s.refused == 0 {
			next = min(fit+max(1, fit-start), len(s.turns))
		}
		if err := s.moveTo(next); err != nil {
			return err
		}
		fits, err := s.test.passes()
		switch {
		case err != nil:
			return err
		case fits:
			fit = next
		default:
			s.refused = next
		}
	}
	return s.moveTo(fit)
}

func (s *reprieveSearch) moveTo(position int) error {
	for ; s.at < position; s.at++ {
		if err := s.test.add(s.turns[s.at]); err != nil {
			return err
		}
	}
	for ; s.at > position; s.at-- {
		if err := s.test.remove(s.turns[s.at-1]); err != nil {
			return err
		}
	}
	return nil
}
