package schedule_test

import (
	"fmt"
	"testing"
	"time"

	"example.com/preemption"
)

// restart runs a job on the first nodes, and lower pods on the others. Then it stops the job, and submits the next run with
// an arrival of some age. Several workers are a gang, whose first has failed. It gets a new group.
func (s *platform) restart(team, other string, workers int, grace, age time.Duration) (old, next []*preemption.Pod) {
	run := func(name string) []*preemption.Pod {
		like := inQueue(team, sized(8, name, 100, ""))
		if like.Owner.Name, like.GracePeriod, like.Arrived = "train", grace, s.now.Add(-age); workers > 1 {
			like.Group = name
		}
		return s.job(like, workers)
	}
	old = run("first")
	s.play(time.Second)
	s.fill(other)
	if s.stop(old...); workers > 1 {
		s.must(s.RemovePod("", old[0].Name))
	}
	return old, run("second")
}

func TestARestartedJobWaitsForItsOldPodsWhateverItsArrival(t *testing.T) {
	for _, workers := range []int{1, 4} {
		for _, tt := range []struct{ grace, age time.Duration }{{30 * time.Second, 0}, {30 * time.Second, time.Hour}, {2 * time.Minute, 0}, {10 * time.Minute, time.Hour}} {
			t.Run(fmt.Sprint(workers, tt), func(t *testing.T) {
				withAndWithoutTeams(t, 8, 32, func(s *platform, team, other string) {
					_, next := s.restart(team, other, workers, tt.grace, tt.age)
					s.play(tt.grace + 10*time.Second)
					s.want(0, next...)
				})
			})
		}
	}
}

func TestWhenARestartedJobEvicts(t *testing.T) {
	const grace = 2 * time.Minute
	for name, tt := range map[string]struct {
		change  func(s *platform, old []*preemption.Pod)
		within  time.Duration
		victims int
	}{
		"a node is dead": {func(s *platform, _ []*preemption.Pod) { s.must(s.RemoveNode("n0")) }, grace + 10*time.Second, 1},
		"an old pod hangs": {func(s *platform, old []*preemption.Pod) {
			s.ends = func(p *preemption.Pod) bool { return p.Name != old[1].Name && !p.TerminatesAt.After(s.now) }
		}, grace + time.Minute, 1},
		"the waiting is off": {func(s *platform, _ []*preemption.Pod) {
			s.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) { e.WaitFor = nil }
		}, 40 * time.Second, 3},
	} {
		t.Run(name, func(t *testing.T) {
			withAndWithoutTeams(t, 8, 32, func(s *platform, team, other string) {
				old, next := s.restart(team, other, 4, grace, 0)
				tt.change(s, old)
				s.play(tt.within)
				s.want(tt.victims, next...)
			})
		})
	}
}

// The old pod needs ten minutes, and is no earlier run of the new one.
func TestOnlyAJobsOwnOldPodsAreAwaitedForLong(t *testing.T) {
	for name, pods := range map[string][2]*preemption.Pod{
		"a service's replica": {ofService("web", sized(8, "old", 9, "n0")), ofService("web", impatient("new", 9))},
		"another job's pod":   {sized(8, "old", 9, "n0"), impatient("new", 9)},
	} {
		t.Run(name, func(t *testing.T) {
			withAndWithoutTeams(t, 2, 8, func(s *platform, team, other string) {
				s.add(inQueue(team, deleted(pods[0].Clone(), noon.Add(10*time.Minute))), inQueue(team, pods[1].Clone()))
				s.fill(other)
				s.play(time.Minute)
				s.want(1, pods[1])
			})
		})
	}
}

func TestARestartedGangKeepsItsNodesFromALaterJob(t *testing.T) {
	withAndWithoutTeams(t, 4, 0, func(s *platform, team, _ string) {
		_, next := s.restart(team, team, 4, 2*time.Minute, time.Hour)
		s.add(inQueue(team, sized(1, "small", 100, "")))
		s.play(3 * time.Minute)
		s.want(0, next...)
	})
}

// A deleted pod has six hours to stop.
func TestTurningTheWaitingOffLengthensNoWait(t *testing.T) {
	for _, group := range []string{"", "urgent"} {
		withAndWithoutTeams(t, 2, 8, func(s *platform, team, other string) {
			s.add(inQueue(other, deleted(sized(8, "draining", 0, "n0"), noon.Add(6*time.Hour))), inQueue(other, sized(8, "batch", 1, "n1")))
			urgent := s.job(inGroup(group, inQueue(team, sized(8, "urgent", 100, ""))), 1)
			s.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) { e.WaitFor = nil }
			s.play(40 * time.Second)
			s.want(1, urgent...)
		})
	}
}

// The pod urgent has evicted a gang from n0. Its replacements are there at once, and n1 is empty.
func TestNoLowerPodStartsInTheRoomOfAGangWhoseOldPodsStillStop(t *testing.T) {
	for name, tt := range map[string]struct{ nodes, victims int }{"its room is free": {2, 2}, "it also has to evict": {3, 3}} {
		t.Run(name, func(t *testing.T) {
			withAndWithoutTeams(t, tt.nodes, 24, func(s *platform, team, _ string) {
				urgent := inQueue(team, sized(8, "urgent", 100, ""))
				urgent.NodeSelector = map[string]string{"host": "n0"}
				s.job(inGroup("train", inQueue(team, sized(4, "old", 50, "n0"))), 2)
				if s.add(urgent); tt.nodes > 2 {
					s.add(inQueue(team, sized(8, "batch", 1, "n2")))
				}
				s.play(time.Second)
				next := s.job(inGroup("train", inQueue(team, sized(4, "new", 50, ""))), tt.nodes)
				s.add(inQueue(team, sized(8, "filler", 0, "")))
				s.play(20 * time.Second)
				if s.want(2); s.nodesOf(append(next, s.Pod("", "filler"))...) != nil || s.refusal["new-0"] != "" {
					s.Errorf("a pod has started, or the gang is refused: %q", s.refusal["new-0"])
				}
				s.play(time.Minute)
				s.want(tt.victims, append(next, urgent)...)
			})
		})
	}
}

// The job's old pod takes five minutes to stop. A lower pod on another node has been deleted too.
func TestARestartedJobEvictsNobodyBesideAnotherDeletedPod(t *testing.T) {
	for name, due := range map[string]time.Duration{"it is as slow": 5 * time.Minute, "it hangs": 20 * time.Second} {
		for _, group := range []string{"", "job"} {
			t.Run(name+"/"+group, func(t *testing.T) {
				withAndWithoutTeams(t, 3, 8, func(s *platform, team, other string) {
					like := inGroup(group, inQueue(team, sized(8, "new", 9, "")))
					old := deleted(like.Clone(), noon.Add(5*time.Minute))
					old.Name, old.UID, old.NodeName, old.GracePeriod = "old", "old", "n0", 5*time.Minute
					next := s.job(like, 1)
					s.add(old, inQueue(other, deleted(sized(8, "deleted", 0, "n1"), noon.Add(due))))
					s.fill(other)
					s.ends = func(*preemption.Pod) bool { return s.now.Sub(noon) >= 5*time.Minute }
					s.play(6 * time.Minute)
					s.want(0, next...)
				})
			})
		}
	}
}

func TestARestartedJobAwaitsItsOldPodsAlthoughEligibleRejectsThem(t *testing.T) {
	withAndWithoutTeams(t, 8, 32, func(s *platform, team, other string) {
		s.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) { e.Eligible = preemption.PriorityGap(10) }
		_, next := s.restart(team, other, 4, 2*time.Minute, 0)
		s.play(3 * time.Minute)
		s.want(0, next...)
	})
}
