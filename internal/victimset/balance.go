package victimset

import "slices"

// A gang that asks for its whole guarantee has to take back nearly all that each borrower has borrowed, and
// no more. If borrowers share nodes, the greedy uses up one borrower's loan early, and then no whole node is
// left. What is needed is a set of nodes whose victims add up to the loans, which is a subset sum in as many
// dimensions as there are borrowers.
//
// This file looks for that set by tabu search, and allows accounts to be overdrawn on the way. It
// chooses enough nodes, and then swaps one for another, each time the pair of a sample that leaves
// the least overdraft. A node that was just swapped may not be swapped again for a few turns, so
// that the search leaves a local optimum. It may miss a set and it ignores what victims cost, so it
// is only the last resort.

const (
	swapSample = 32 // chosen nodes, and other nodes, among which the best swap is taken
	restSwaps  = 3  // a swapped node rests for up to so many further swaps
	// sumsPerStep is how many amounts may be added for each of the request's steps. That takes some tens of
	// milliseconds with the default steps, and fewer loses plans in TestWholeGuaranteesAreSeldomMissed.
	sumsPerStep = 600
)

// A clearing is the victims that give a node all the slots that it can have.
type clearing struct {
	victims []int32
	takes   []int64 // by account; the first is the slots gained, negated
	chosen  bool
	rests   int // until this swap
}

// A ledger is the accounts, and by how much the chosen clearings overdraw each.
type ledger struct {
	over   []int64   // negative while something is left; the first is the missing slots
	weight []float64 // makes an amount a number of workers
}

// balance returns the plan of a domain that it finds this way, or a failed attempt.
func (s *Search) balance(domain []int32) attempt {
	l := s.widestLevel()
	for _, l.violations = range slices.Compact([]int64{0, l.violations}) {
		s.mostViolations = l.violations
		units, owed := s.unitsOf(l)
		if !s.admit(units, 0, owed) || !s.mayHaveCapacity(domain) {
			continue
		}
		s.enter(domain)
		clearings, books := s.clearings()
		if !books.limits(clearings) || !s.tabuSearch(clearings, books) {
			continue
		}
		for _, c := range clearings {
			for _, unit := range c.victims {
				if c.chosen && s.mayTake(unit) {
					s.take(unit)
				}
			}
		}
		a := s.complete(s.movesIn(s.unitsFreeingQuota(units)), domain, 0)
		s.reset()
		if a.deficit == 0 {
			return a
		}
	}
	return failed
}

// clearings returns one for each node of the domain that victims can give more slots.
func (s *Search) clearings() (list []clearing, books *ledger) {
	books = &ledger{over: []int64{int64(s.missingSlots())}, weight: []float64{1}}
	numbers := make(map[int]int)
	for _, node := range s.domain {
		gain := s.maxSlots[node] - s.slots[node]
		if gain <= 0 {
			continue
		}
		for d, amount := range s.problem.Worker {
			s.need[d] = amount * int64(s.maxSlots[node])
		}
		_, enough := s.makeRoom(node, s.need, s.problem.Worker, 0)
		c := clearing{victims: slices.Clone(s.victims), takes: make([]int64, len(books.over))}
		s.undo(0)
		if !enough {
			continue
		}
		c.takes[0] = int64(-gain)
		for _, unit := range c.victims {
			for _, loan := range s.request.Quota.Loans(unit) {
				if numbers[loan.Account] == 0 {
					numbers[loan.Account], c.takes = len(books.over), append(c.takes, 0)
					books.over = append(books.over, -loan.Lent)
					books.weight = append(books.weight, 1/float64(loan.Worker))
				}
				c.takes[numbers[loan.Account]] += loan.Amount
			}
		}
		list = append(list, c)
	}
	for i := range list {
		list[i].takes = append(list[i].takes, make([]int64, len(books.over)-len(list[i].takes))...)
	}
	return list, books
}

// limits reports whether all clearings together give enough slots and overdraw an account. Otherwise the
// accounts are not why the greedy has failed.
func (b *ledger) limits(clearings []clearing) bool {
	over := slices.Clone(b.over)
	for _, c := range clearings {
		for account, amount := range c.takes {
			over[account] += amount
		}
	}
	return over[0] <= 0 && slices.Max(over) > 0
}

// overdraft returns the sum of the squared overdrafts if one clearing leaves the chosen and another joins them.
func (b *ledger) overdraft(out, in *clearing) (sum float64) {
	for account, over := range b.over {
		over += in.takes[account] - out.takes[account]
		if over > 0 {
			workers := float64(over) * b.weight[account]
			sum += float64(workers * workers) // the conversion rounds alike on every processor
		}
	}
	return sum
}

func (b *ledger) exchange(out, in *clearing) {
	for account := range b.over {
		b.over[account] += in.takes[account] - out.takes[account]
	}
	out.chosen, in.chosen = false, true
}

// tabuSearch chooses clearings that overdraw no account, and reports whether it has found such.
func (s *Search) tabuSearch(clearings []clearing, books *ledger) bool {
	nothing := &clearing{takes: make([]int64, len(books.over))}
	for i := 0; books.over[0] > 0; i++ {
		books.exchange(nothing, &clearings[i])
	}

	// A few nodes have few subsets, so the search ends before its steps do.
	sums, swaps := s.request.Steps*sumsPerStep, 4*len(clearings)*len(clearings)
	for turn := 1; turn <= swaps && sums > 0 && !s.request.Stop(); turn++ {
		if books.overdraft(nothing, nothing) == 0 {
			return true
		}
		outs, ins := s.swappable(clearings, turn, nothing)
		sums -= len(clearings) + len(outs)*len(ins)*len(books.over)
		s.looks += (len(clearings) + len(outs)*len(ins)*len(books.over)) / 16 // a sum is far quicker than a step
		out, in, least := nothing, nothing, 0.0
		for _, o := range outs {
			for _, i := range ins {
				if overdraft := books.overdraft(o, i); o != i && (out == in || overdraft < least) {
					out, in, least = o, i, overdraft
				}
			}
		}
		books.exchange(out, in)
		out.rests, in.rests = turn+1+s.random.IntN(restSwaps), turn+1+s.random.IntN(restSwaps)
	}
	return books.overdraft(nothing, nothing) == 0
}

// swappable returns a sample of the chosen clearings and one of the others, without those that rest. Both end
// with nothing, so that a swap may also only add a clearing, or only drop one.
func (s *Search) swappable(clearings []clearing, turn int, nothing *clearing) (outs, ins []*clearing) {
	for _, i := range s.random.Perm(len(clearings)) {
		switch c := &clearings[i]; {
		case c.rests >= turn:
		case c.chosen && len(outs) < swapSample:
			outs = append(outs, c)
		case !c.chosen && len(ins) < swapSample:
			ins = append(ins, c)
		}
	}
	return append(outs, nothing), append(ins, nothing)
}
