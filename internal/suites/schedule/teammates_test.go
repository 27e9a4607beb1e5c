package schedule_test

import (
	"testing"

	"example.com/preemption"
)

// There is one team, and its high pod would borrow. The first worker of its low elastic job has a claim.
func TestNoWorkerStartsOnlyToBeStoppedByAHigherTeammate(t *testing.T) {
	for name, tt := range map[string]struct {
		node, guarantee, high int64
		want                  string
	}{
		"the high pod needs one worker's room": {3, 1, 2, "high on n, w0 on n"},
		"it needs the room of both":            {2, 1, 2, "high on n"},
		"the whole job is guaranteed":          {3, 2, 3, "w0 on n, w1 on n"},
	} {
		t.Run(name, func(t *testing.T) {
			s, high := newScene(t, 0), inQueue("ads", pod("high", 9, ""))
			s.must(s.AddNode(&preemption.Node{Name: "n", Allocatable: preemption.Resources{gpu: tt.node}}))
			s.guarantee("ads", preemption.Resources{gpu: tt.guarantee})
			s.must(s.SetPodGroup(&preemption.PodGroup{Name: "w", DisruptionMode: preemption.DisruptAll, MinCount: 1}))
			for _, name := range []string{"w0", "w1"} {
				worker := inQueue("ads", pod(name, 1, ""))
				worker.Group = "w"
				s.add(worker)
			}
			high.Requests[gpu] = tt.high
			s.add(high)
			s.expect(tt.want)
			s.expect("")
		})
	}
}
