// Package tournament finds the best acceptable one of many entries, again and again, while a few of them change. A
// placer uses it to find a node for each of 10,000 members without a scan of 50,000 nodes each time.
//
// Each match of a knockout tournament records the best entry below it. A search descends to the winner first, and skips
// every match whose winner is no better than an entry that it has accepted. That takes logarithmic time if the best entry
// is accepted, and linear time if none is.
package tournament

import (
	"iter"
	"slices"
)

// None stands for no entry.
const None = -1

// A Tournament ranks the entries from 0 to n-1.
type Tournament struct {
	compare func(i, j int) int
	// winners[k] is the better of winners[2k] and winners[2k+1]. Entry i begins at n+i, and the final is at 1.
	winners []int
}

// New plays all matches of some entries below n. Compare is negative if i is the better entry. Of equal entries the first wins.
func New(n int, entries iter.Seq[int], compare func(i, j int) int) *Tournament {
	t := &Tournament{compare, slices.Repeat([]int{None}, 2*n)}
	for i := range entries {
		t.winners[n+i] = i
	}
	for match := n - 1; match > 0; match-- {
		if t.winners[2*match] != None || t.winners[2*match+1] != None {
			t.play(match)
		}
	}
	return t
}

// Beats reports whether entry i is better than j. Every entry is better than None.
func (t *Tournament) Beats(i, j int) bool {
	if i == None || j == None {
		return i != None
	}
	order := t.compare(i, j)
	return order < 0 || order == 0 && i < j
}

func (t *Tournament) play(match int) {
	winner, other := t.winners[2*match], t.winners[2*match+1]
	if t.Beats(other, winner) {
		winner = other
	}
	t.winners[match] = winner
}

// Update plays the matches of an entry that has changed.
func (t *Tournament) Update(entry int) {
	for match := (len(t.winners)/2 + entry) / 2; match > 0; match /= 2 {
		t.play(match)
	}
}

// A Verdict is what a search learns about an entry.
type Verdict int

const (
	Skip   Verdict = iota // it will not do this time
	Drop                  // it will never do, and leaves the tournament
	Accept                // it is the best so far
)

// A Judge is asked about an entry that beats the best so far. It may find that the entry is worse than it seemed, and
// needs no Update for that. It must then skip the entry unless that still beats the best.
type Judge func(entry, best int) (Verdict, error)

// Best returns the best entry that the judge accepts, or None. The first error ends the search.
func (t *Tournament) Best(judge Judge) (int, error) {
	if len(t.winners) == 0 {
		return None, nil
	}
	return t.search(1, None, judge)
}

func (t *Tournament) search(match, best int, judge Judge) (int, error) {
	winner := t.winners[match]
	if !t.Beats(winner, best) {
		return best, nil
	}
	if match >= len(t.winners)/2 {
		verdict, err := judge(winner, best)
		switch verdict {
		case Drop:
			t.winners[match] = None
		case Accept:
			best = winner
		}
		return best, err
	}
	first, second := 2*match, 2*match+1
	if t.winners[second] == winner {
		first, second = second, first
	}
	best, err := t.search(first, best, judge)
	if err == nil {
		best, err = t.search(second, best, judge)
	}
	t.play(match)
	return best, err
}
