package victimset

import "slices"

// A PDB allows one eviction. The greedy pass spends it in a rack where another victim would have done, and then cannot
// clear the rack that needs it. A small borrower's loan runs out in the same way. Slices leave few racks to choose from,
// so a pass that fails is repeated once, with a higher price on the victims that draw on what it has used up.

// scarceFactor makes such a victim dearer than all pods of a usual GPU node.
const scarceFactor = 16

// completeThriftily repeats a greedy attempt that has failed.
func (s *Search) completeThriftily(first attempt, candidates []move) attempt {
	taken := make(map[int]int64)
	for _, unit := range first.victims {
		for _, loan := range s.drawsOn(unit) {
			taken[loan.Account] += loan.Amount
		}
	}
	usedUp := func(loan Loan) bool { return taken[loan.Account] >= loan.Lent }
	scarce := make([]bool, len(s.admitted))
	for unit, admitted := range s.admitted {
		scarce[unit] = admitted && slices.ContainsFunc(s.drawsOn(int32(unit)), usedUp)
	}
	if !slices.Contains(scarce, true) {
		return first
	}
	s.scarce = scarce
	second := s.complete(candidates, s.domain, 0)
	s.scarce = nil
	s.reset()
	return second
}

// drawsOn returns a unit's loans, and its PDBs as accounts with negative numbers.
func (s *Search) drawsOn(unit int32) (loans []Loan) {
	if s.request.Quota != nil {
		loans = s.request.Quota.Loans(unit)
	}
	charges := s.problem.Units[unit].Charges
	for _, pdb := range s.problem.Charges[charges[0]:charges[1]] {
		loans = append(loans, Loan{Account: int(^pdb), Amount: 1, Lent: s.problem.PDBs[pdb]})
	}
	return loans
}
