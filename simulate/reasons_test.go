package simulate_test

import (
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/simulate"
)

// Two old members are stuck on n1 and count towards the minimum. One of three new members fits on n2.
func TestAGangBelowItsMinimumSaysSo(t *testing.T) {
	const below, beyond = "no place for the rest of the gang, which is below its minimum", "for room beyond the gang's minimum"
	for _, test := range []struct {
		running, minimum int
		want             string
	}{{0, 1, beyond}, {0, 2, below}, {1, 2, beyond}, {1, 3, below}} {
		pods := []*preemption.Pod{deleted(sized("old-0", "n1", 10, 2)), deleted(sized("old-1", "n1", 10, 2)), sized("old-2", "n2", 10, 1)}
		pods = pods[:2+test.running]
		for _, p := range pods {
			p.Group = "gang"
		}
		w := stuckWorld(t, 2, pods, "old-0", "old-1")
		enter(&w, true, sized("new-0", "", 10, 3), sized("new-1", "", 10, 3), sized("new-2", "", 10, 3))
		w.Gangs[0].MinCount = test.minimum
		want := []string{"0s new-1 never runs: " + test.want, "0s new-2 never runs: " + test.want}
		if got := story(mustRun(t, w), simulate.GivesUp); !slices.Equal(got, want) {
			t.Errorf("%d running of at least %d: %q, want %q", test.running, test.minimum, got, want)
		}
	}
}
