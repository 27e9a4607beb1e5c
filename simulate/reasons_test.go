package simulate_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/basic"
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

// The first member needs the room of old on n1. The second has to run in its zone, and takes the free n2.
func TestOnlyTheNodeOfAVictimIsSaidToBeCleared(t *testing.T) {
	const (
		there     = "0s a claims n1, where pods are terminating"
		elsewhere = "0s b claims n2, while its group waits for pods on other nodes"
	)
	for _, test := range []struct {
		name    string
		old     *preemption.Pod
		isBasic bool
		events  []string
		summary string
	}{
		{"a gang", deleted(sized("old", "n1", 1, 4)), false, []string{there, elsewhere}, "gang gang at 0s waits for old\n"},
		{"a basic group", deleted(sized("old", "n1", 1, 4)), true, []string{there, elsewhere}, "gang gang at 0s claims n2 for b\n"},
		{"a basic group evicts", sized("old", "n1", 1, 4), true, []string{
			"0s a preempts old for a place on n1, 0 budget violations", elsewhere,
		}, "gang gang at 0s evicts old\n"},
	} {
		t.Run(test.name, func(t *testing.T) {
			w := stuckWorld(t, 2, []*preemption.Pod{test.old})
			a, b := onlyOn("n1", sized("a", "", 10, 4)), sized("b", "", 10, 4)
			a.Labels = map[string]string{"app": "a"}
			b.Constraints = &preemption.Constraints{
				PodAffinity: []preemption.PodAffinityTerm{{TopologyKey: "zone", Selector: &preemption.Selector{MatchLabels: a.Labels}}},
			}
			enter(&w, true, a, b)
			if test.isBasic {
				w.Gangs[0].MinCount = 1
			}
			r, err := simulate.Run(basic.With(t.Context(), basic.Groups{w.Gangs[0]: test.isBasic}), w)
			if err != nil {
				t.Fatal(err)
			}
			if got := story(r, simulate.Preempts); !slices.Equal(got, test.events) {
				t.Errorf("%q, want %q", got, test.events)
			}
			var summary strings.Builder
			if err := r.WriteSummary(t.Context(), &summary); err != nil || !strings.Contains(summary.String(), test.summary) {
				t.Errorf("want %q in:\n%s%v", test.summary, &summary, err)
			}
		})
	}
}

// The gang could evict batch from n3, but waits for old to leave n1. The other member gets the free n2.
func TestAWaitNamesOnlyTheNodeOfTheAwaitedPods(t *testing.T) {
	start, old := time.Unix(2e6, 0), deleted(sized("old", "n1", 100, 4))
	old.TerminatesAt = start.Add(time.Minute)
	w := stuckWorld(t, 3, []*preemption.Pod{old, sized("batch", "n3", 1, 4)})
	w.Now, w.Policy.Evaluator.WaitFor = start, preemption.EndingWithin(start, time.Hour)
	enter(&w, true, onlyOn("n2", sized("a", "", 10, 4)), sized("b", "", 10, 4))
	want := []string{"0s a waits for old to go", "0s b waits for old to go from n1"}
	if got := story(mustRun(t, w), simulate.Waits); !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

// The plan evicts batch from n1 for both members, so the one that gets the free n2 needs no reason of its own.
func TestAMemberThatEvictsHasNoReason(t *testing.T) {
	w := stuckWorld(t, 2, []*preemption.Pod{sized("batch", "n1", 1, 4)})
	enter(&w, true, sized("a", "", 10, 4), sized("b", "", 10, 4))
	r := mustRun(t, w)
	for _, e := range r.Events {
		if e.Kind == simulate.Preempts && e.Reason != "" {
			t.Errorf("%s evicts %v, and has the reason %q", e.Pod, e.Pods, e.Reason)
		}
	}
}

// The member a leaves while pending, and the departure of brief wakes the gang. After late, it is considered for a retry.
func TestAnIncompleteGangSaysWhomItWaitsFor(t *testing.T) {
	for minimum, want := range map[int]string{1: "for required member /a of gang /gang", 2: "for 1 more member of gang /gang"} {
		w := stuckWorld(t, 1, nil)
		enter(&w, true, sized("a", "", 10, 5), sized("b", "", 10, 1))
		w.Gangs[0].MinCount, w.Gangs[0].Required = minimum, 1
		w.Departures = []simulate.Departure{{At: time.Second, Name: "a"}}
		w.Arrivals = []simulate.Arrival{{At: time.Second, Pod: sized("brief", "", 1, 1)}, {At: time.Minute, Pod: sized("late", "", 1, 1)}}
		w.Departures = append(w.Departures, simulate.Departure{At: 2 * time.Second, Name: "brief"})
		if got := story(mustRun(t, w), simulate.GivesUp); !slices.Equal(got, []string{"1m0s b never runs: " + want}) {
			t.Errorf("with a minimum of %d: %q, want %q", minimum, got, want)
		}
	}
}
