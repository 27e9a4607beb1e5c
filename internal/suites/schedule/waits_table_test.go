package schedule_test

import (
	"testing"
	"time"

	"example.com/preemption"
)

// These are the rows on other workloads' pods in the table of waits of docs/scheduling.md. The pod on n0 never ends, and a pod of
// priority 0 runs on n1. The expected values are model-labelled.
func TestWhenAWaitForAHangingPodEnds(t *testing.T) {
	const s = time.Second
	for name, test := range map[string]struct {
		priority                      int32
		dueIn, hasWaited, evictsAfter time.Duration
		isVictim, amongTeams          bool
	}{
		"it is due within a minute, and becomes overdue": {priority: 5, dueIn: 5 * s, evictsAfter: 16 * s},
		"a higher one is awaited too":                    {priority: 50, dueIn: 50 * s, evictsAfter: 61 * s},
		"the preemptor reaches its limit first":          {priority: 5, dueIn: 50 * s, hasWaited: 60 * s, evictsAfter: 11 * s},
		"it is due later":                                {priority: 5, dueIn: 240 * s},

		"it is the cheapest victim":                     {dueIn: 5 * s, evictsAfter: 71 * s},
		"it is the cheapest victim, and due later":      {dueIn: 240 * s, evictsAfter: 71 * s},
		"it is the cheapest victim, and due soon":       {dueIn: 50 * s, hasWaited: time.Hour, evictsAfter: 61 * s},
		"among teams even a higher one is the cheapest": {priority: 50, dueIn: 5 * s, amongTeams: true, evictsAfter: 71 * s},

		"it is another preemptor's victim":          {dueIn: 5 * s, isVictim: true, evictsAfter: 126 * s},
		"it is such a victim, but not the cheapest": {priority: 5, dueIn: 5 * s, isVictim: true, evictsAfter: 126 * s},
		"it is such a victim, of a higher priority": {priority: 50, dueIn: 5 * s, isVictim: true, evictsAfter: 16 * s},
	} {
		t.Run(name, func(t *testing.T) {
			hanging, urgent := deleted(pod("hanging", test.priority, "n0"), noon.Add(test.dueIn)), pod("urgent", 10, "")
			if urgent.Arrived = noon.Add(-test.hasWaited); test.isVictim {
				hanging.Termination = preemption.TerminatingByPreemption
			}
			running := pod("running", 0, "n1")
			running.Start = noon.Add(-time.Hour)
			scene := newScene(t, 2, hanging, running, urgent)
			if test.amongTeams {
				scene.must(scene.SetQueue(&preemption.Queue{Name: "ads"}))
			}
			for ; scene.now.Sub(noon) < test.evictsAfter; scene.now = scene.now.Add(s) {
				scene.expect("")
			}
			scene.expect("stop running")
		})
	}
}
