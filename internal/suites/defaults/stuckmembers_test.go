package defaults

import (
	"testing"
	"time"

	"example.com/preemption"
)

// hangingJob is an atomic job. Its first pod should have ended an hour before noon.
func hangingJob(priority int32) preemption.ClusterState {
	s := full(pod("hanging", "a", priority, 1, 120, in("train"), ending(preemption.TerminatingOther, -time.Hour)), pod("running", "b", priority, 1, 120, in("train")))
	s.PodGroups = list(atomicGroup("train"))
	return s
}

// Nobody tells the time. Pods that start at noon on two nodes show it, for as long as they are there.
func TestAMemberIsStuckWhileOtherPodsShowTheTime(t *testing.T) {
	c := build(t, hangingJob(0))
	wantAwaited := func(awaited ...string) {
		t.Helper()
		r := decide(t, c, pod("urgent", "", 1000, 1, 0))
		want(t, r.Delete, "running")
		want(t, r.Terminating, awaited...)
	}
	wantAwaited("hanging")
	check(t, c.AddPod(pod("agent-a", "a", 2000, 0, 0)))
	check(t, c.AddPod(pod("agent-b", "b", 2000, 0, 0)))
	wantAwaited()
	check(t, c.RemovePod("ns", "agent-b"))
	wantAwaited("hanging")
}

// Only the caller's clock finds the pod stuck, and the job's own pods have a higher priority than the preemptor.
func TestAStuckMemberProtectsNoJobThatMayBeEvictedOtherwise(t *testing.T) {
	spareStuck, lowered := preemption.SpareStuck(noon, time.Minute), hangingJob(5000)
	lowered.Release, lowered.AsKubeScheduler = preemption.Release137, true // there a group's priority replaces its pods' own
	for name, tt := range map[string]struct {
		preemption.ClusterState
		preemption.Evaluator
	}{
		"with AnyPriority":        {hangingJob(5000), preemption.Evaluator{Eligible: spareStuck, AnyPriority: true}},
		"by its group's priority": {lowered, preemption.Evaluator{Eligible: spareStuck}},
	} {
		t.Run(name, func(t *testing.T) {
			r, err := tt.Preempt(t.Context(), build(t, tt.ClusterState), pod("urgent", "", 1000, 1, 0))
			check(t, err)
			want(t, r.Delete, "running")
		})
	}
}
