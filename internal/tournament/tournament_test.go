package tournament

import (
	"errors"
	"iter"
	"math/rand/v2"
	"testing"
)

// An entry seems to cost nothing until the judge has looked at it. Some are skipped, dropped or changed in each round.
func TestBestAgreesWithAScan(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for n := range 70 {
		cost, seen, verdicts := make([]int, n), make([]int, n), make([]Verdict, n)
		entries := New(n, upTo(n), func(i, j int) int { return seen[i] - seen[j] })
		for round := range 30 {
			want := None
			for i := range n {
				if random.IntN(4) == 0 {
					cost[i], seen[i] = random.IntN(5), 0
					entries.Update(i)
				}
				switch {
				case verdicts[i] == Drop || random.IntN(30) == 0:
					verdicts[i] = Drop
				case random.IntN(2) == 0:
					verdicts[i] = Skip
				default:
					verdicts[i] = Accept
				}
				if verdicts[i] == Accept && (want == None || cost[i] < cost[want]) {
					want = i
				}
			}
			got, err := entries.Best(func(i, best int) (Verdict, error) {
				seen[i] = cost[i]
				if !entries.Beats(i, best) {
					return Skip, nil
				}
				return verdicts[i], nil
			})
			if got != want || err != nil {
				t.Fatalf("%d entries, round %d: got %d and %v, want %d", n, round, got, err, want)
			}
		}
	}
}

func TestAcceptingTheWinnerTakesTwoComparisonsForEachRound(t *testing.T) {
	const rounds = 12
	comparisons := 0
	entries := New(1<<rounds, upTo(1<<rounds), func(i, j int) int { comparisons++; return j - i })
	comparisons = 0
	got, _ := entries.Best(func(int, int) (Verdict, error) { return Accept, nil })
	if got != 1<<rounds-1 || comparisons > 2*rounds {
		t.Errorf("got entry %d after %d comparisons, want the last one after at most %d", got, comparisons, 2*rounds)
	}
}

func TestAnErrorEndsTheSearch(t *testing.T) {
	failure, calls := errors.New("the judge fails"), 0
	_, err := New(9, upTo(9), func(int, int) int { return 0 }).Best(func(int, int) (Verdict, error) { calls++; return Skip, failure })
	if err != failure || calls != 1 {
		t.Errorf("got %v after %d calls, want the judge's error after one", err, calls)
	}
}

func upTo(n int) iter.Seq[int] {
	return func(yield func(int) bool) {
		for i := 0; i < n && yield(i); i++ {
		}
	}
}
