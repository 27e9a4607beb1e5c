package schedule_test

import (
	"testing"
	"time"

	"example.com/preemption"
)

// impatient is a pending pod whose 70 seconds are over.
func impatient(name string, priority int32) *preemption.Pod {
	p := pod(name, priority, "")
	p.Arrived = noon.Add(-time.Hour)
	return p
}

func TestALowerPodThatIsOverdueIsNotAwaitedAfterTheLimit(t *testing.T) {
	withAndWithoutTenants(t, func(t *testing.T, prepare func(*scene) *scene) {
		for late, want := range map[time.Duration]string{10 * time.Second: "", 11 * time.Second: "stop batch"} {
			prepare(newScene(t, 2, deleted(pod("old", 1, "n0"), noon.Add(-late)), pod("batch", 2, "n1"), impatient("api", 9))).expect(want)
		}
	})
}

func TestAnEvictedPodWithALongGracePeriodIsAwaitedAfterTheLimit(t *testing.T) {
	withAndWithoutTenants(t, func(t *testing.T, prepare func(*scene) *scene) {
		victim := deleted(pod("victim", 1, "n0"), noon.Add(4*time.Minute))
		victim.Termination = preemption.TerminatingByPreemption
		prepare(newScene(t, 2, victim, pod("batch", 2, "n1"), impatient("api", 9))).expect("")
	})
}

// The replacement of another team's pod would go before a borrower, and take the room that it has waited for.
func TestOnlyABorrowerStopsWaitingForAnotherTeamsLowerPod(t *testing.T) {
	for name, tt := range map[string]struct {
		guaranteed     int64
		oldQueue, want string
	}{
		"a borrower":                   {0, "web", "stop batch"},
		"a borrower, for its teammate": {0, "ads", ""},
		"a pod within its guarantee":   {2, "web", ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, 2)
			s.guarantee("ads", preemption.Resources{gpu: tt.guaranteed})
			s.guarantee("web", preemption.Resources{gpu: 1})
			old := deleted(pod("old", 1, "n0"), noon.Add(time.Second))
			s.add(inQueue(tt.oldQueue, old), inQueue("ads", pod("batch", 2, "n1")), inQueue("ads", impatient("api", 9)))
			s.expect(tt.want)
		})
	}
}

// The job is restarted with one more worker. It counts on its old pod's room, and the caller's settings choose its other victim.
func TestAGangThatCountsOnAHigherPodKeepsTheCallersEligible(t *testing.T) {
	for name, tt := range map[string]struct {
		anyPriority    bool
		eligible, want string
	}{
		"a lower pod":                    {false, "second", "stop second"},
		"a higher pod":                   {false, "db", ""},
		"a higher pod, with AnyPriority": {true, "db", "stop db"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, 4, deleted(pod("old", 5, "n0"), noon.Add(time.Second)), pod("first", 1, "n1"), pod("second", 2, "n2"), pod("db", 9, "n3"))
			s.gang(preemption.PodGroup{Name: "g"}, 2, 5)
			s.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) {
				e.AnyPriority = tt.anyPriority
				e.Eligible = func(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
					return v.Pods[0].Name == tt.eligible
				}
			}
			s.expect(tt.want)
		})
	}
}

// A tenant waits on n0, and the pod on n1 is deleted later. It moves only if its own node will not be free soon.
func TestAWaitingTenantMovesOnlyIfItHasTo(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*preemption.Pod)
		want   string
	}{
		"its node is free in a minute": {func(*preemption.Pod) {}, "n0"},
		"its node is free in an hour":  {func(p *preemption.Pod) { deleted(p, noon.Add(time.Hour)) }, "n1"},
		"the deletion is taken back":   {func(p *preemption.Pod) { p.Termination, p.TerminatesAt = preemption.NotTerminating, time.Time{} }, "n1"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, 2, deleted(pod("a", 9, "n0"), noon.Add(time.Minute)), pod("b", 9, "n1"))
			s.gang(preemption.PodGroup{Name: "g", MinCount: 1}, 1, 5)
			s.expect("")
			s.change("a", tt.change)
			s.change("b", func(p *preemption.Pod) { deleted(p, noon.Add(time.Second)) })
			if s.expect(""); len(s.NominatedTo(tt.want)) != 1 {
				t.Errorf("it does not wait on %s", tt.want)
			}
		})
	}
}

// Schedule's own WaitFor would not wait for an hour.
func TestTheCallersWaitForMayAcceptALongerWait(t *testing.T) {
	for _, size := range []int{0, 2} {
		s := newScene(t, 4, pod("a", 1, "n2"), pod("b", 1, "n3"))
		s.add(deleted(pod("slow0", 9, "n0"), noon.Add(time.Hour)), deleted(pod("slow1", 9, "n1"), noon.Add(time.Hour)))
		if s.gang(preemption.PodGroup{Name: "g"}, size, 5); size == 0 {
			s.add(pod("api", 5, ""))
		}
		s.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) {
			e.WaitFor = func(*preemption.Pod, []*preemption.Pod) bool { return true }
		}
		s.expect("")
	}
}

// The gang needs two nodes, and the higher pods on both other nodes are terminating. Only the first of them ends within a minute.
func TestAGangCountsOnlyOnTheHigherPodsThatItWouldWaitFor(t *testing.T) {
	s := newScene(t, 3, deleted(pod("slow", 9, "n0"), noon.Add(time.Hour)), deleted(pod("quick", 9, "n1"), noon.Add(time.Second)), pod("batch", 1, "n2"))
	s.gang(preemption.PodGroup{Name: "g"}, 2, 5)
	if s.expect("stop batch"); len(s.NominatedTo("n0")) > 0 {
		t.Error("it waits for the slow pod")
	}
}

// A restarted tenant waits on n0 for its own old pod, which takes five minutes. The pod on n1 is deleted later, and ends sooner.
func TestARestartedTenantStaysWithItsOldPod(t *testing.T) {
	s := newScene(t, 2, pod("other", 9, "n1"))
	s.gang(preemption.PodGroup{Name: "g", MinCount: 1}, 1, 5)
	old := inGroup("g", deleted(pod("old", 5, "n0"), noon.Add(5*time.Minute)))
	old.Owner = s.Pod("", "g0").Owner
	s.add(old)
	s.expect("")
	s.change("other", func(p *preemption.Pod) { deleted(p, noon.Add(time.Second)) })
	if s.expect(""); len(s.NominatedTo("n0")) != 1 {
		t.Error("it does not wait on n0")
	}
}
