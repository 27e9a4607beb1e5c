package schedule_test

import (
	"flag"
	"testing"

	"example.com/preemption/internal/testkit/seed"
	"example.com/preemption/internal/testkit/size"
)

var firstSeed = flag.Uint64("seed", (seed.Value()-1)*10_000, "the first seed of the random worlds")

func TestSeed(t *testing.T) { seed.Check(t) }

func seeds(yield func(uint64) bool) {
	for i := uint64(0); i < uint64(size.Of(60, 600)) && yield(*firstSeed+i); i++ {
	}
}

func TestSkippingChangesNoDecision(t *testing.T) {
	compare(t, scheduler{}, scheduler{neverSkips: true})
}

func TestSkippingChangesNoDecisionIfTheLoopUpdatesTheCluster(t *testing.T) {
	compare(t, scheduler{undoes: true}, scheduler{undoes: true, neverSkips: true})
}

func TestSkippingChangesNoDecisionInALivelyWorld(t *testing.T) {
	compare(t, scheduler{isLively: true}, scheduler{isLively: true, neverSkips: true})
}

func TestSkippingChangesNoDecisionInAVariedWorld(t *testing.T) {
	compare(t, scheduler{isLively: true, isVaried: true}, scheduler{isLively: true, isVaried: true, neverSkips: true})
}

func TestARestartChangesNoDecision(t *testing.T) {
	compare(t, scheduler{}, scheduler{restarts: true})
}

func compare(t *testing.T, ordinary, twin scheduler) {
	t.Parallel()
	count, ofTwin := make(map[string]int), make(map[string]int)
	for seed := range seeds {
		w := newWorld(t, seed, ordinary, count).play(nil)
		want := newWorld(t, seed, twin, ofTwin).play(nil).log
		for i, got := range w.log {
			if got != want[i] {
				t.Errorf("seed %d with %+v, cycle %d: got %s, but the twin %s", seed, w.traits, i, got, want[i])
				break
			}
		}
	}
	if count["skips"] < count["starts"]/2 || count["victims"] < count["starts"]/10 || twin.neverSkips && ofTwin["skips"] > 0 {
		t.Errorf("the worlds have %v, and those of the twin %v; want many skips and victims, and no skip in a twin that never skips", count, ofTwin)
	}
}
