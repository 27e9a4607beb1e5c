package schedule_test

import (
	"math"
	"reflect"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
)

// wantError runs a cycle, in which only the decision for a pod has an error, and records nothing.
func (s *scene) wantError(pod, want string) {
	s.Helper()
	var got error
	for d, err := range s.Schedule(s.Context(), s.now, s.adjust) {
		if d.Pods[0].Name != pod {
			s.must(err)
		} else if got = err; len(d.Start)+len(d.Stop) > 0 {
			s.Errorf("it decides %v", describe(d))
		}
	}
	if got == nil || !strings.Contains(got.Error(), want) || !strings.Contains(got.Error(), pod) {
		s.Errorf("the error is %v; want the pod's name, and %q", got, want)
	}
}

// The earlier pod changes the cluster in each cycle, so that the line is read again.
func TestACopiedVictimIsAnErrorInEveryCycle(t *testing.T) {
	for _, group := range []string{"", "g"} {
		s, again := newScene(t, 9), inGroup(group, pod("again", 1, ""))
		again.Termination, again.NominatedNode = preemption.TerminatingByPreemption, "n8"
		s.gang(preemption.PodGroup{Name: "g"}, 1, 1)
		s.add(again)
		for _, earlier := range []string{"x", "y"} {
			s.add(pod(earlier, 9, ""))
			s.wantError("again", "clear its Termination and TerminatesAt")
		}
		if started := s.Pod("", "g0").NodeName != ""; started != (group == "") || len(s.NominatedTo("n8")) > 0 {
			t.Errorf("in the group %q, g0 has started: %t, and %v hold room", group, started, s.NominatedTo("n8"))
		}
	}
}

func TestAnUpdateDuringADecisionIsAnError(t *testing.T) {
	for _, inHook := range []bool{false, true} {
		s := newScene(t, 1, pod("batch", 1, "n0"), pod("task", 9, ""))
		update := func() {
			if s.Pod("", "task") != nil {
				s.must(s.RemovePod("", "task"))
			}
		}
		s.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) {
			if e.Eligible = func(*preemption.Pod, *preemption.Victim, *preemption.Node) bool { update(); return true }; !inHook {
				update()
			}
		}
		if s.wantError("task", "in the body of the loop"); isLeaving(s.Pod("", "batch")) {
			t.Error("batch is evicted")
		}
	}
}

func TestAStartThatTheClusterWouldRefuseIsAnError(t *testing.T) {
	overflow := func(s *scene, bad *preemption.Pod) { // the nominee yields its room, but counts in the node's sums
		huge := preemption.Resources{"memory": math.MaxInt64/2 + 1}
		s.must(s.UpdateNode(&preemption.Node{Name: "n0", Allocatable: preemption.Resources{"memory": math.MaxInt64}}))
		s.must(s.Nominate(&preemption.Pod{Name: "x~moved", Requests: huge}, "n0"))
		bad.Requests, bad.PreemptionPolicy = huge, preemption.PreemptNever
	}
	for want, spoil := range map[string]func(s *scene, bad *preemption.Pod){
		"int64": overflow,
		"cannot start on node n0": func(s *scene, bad *preemption.Pod) {
			s.must(s.SetPodGroup(&preemption.PodGroup{Name: "g"}))
			overflow(s, inGroup("g", bad))
		},
		"a group has one queue": func(s *scene, bad *preemption.Pod) {
			s.guarantee("ads", nil)
			s.must(s.SetPodGroup(&preemption.PodGroup{Name: "g"}))
			s.add(inGroup("g", inQueue("ads", pod("first", 1, "n1"))))
			bad.Group = "g"
		},
	} {
		s, bad := newScene(t, 2), pod("bad", 9, "")
		bad.Arrived = noon
		spoil(s, bad)
		s.add(bad)
		before := s.State().Pods
		if s.wantError("bad", want); !reflect.DeepEqual(s.State().Pods, before) {
			t.Errorf("the cluster has changed to %v", s.State().Pods)
		}
	}
}

// One node of a gang is dead, so the platform refuses the start.
func TestARefusedGangHoldsNoRoomAfterUndo(t *testing.T) {
	for _, policy := range []preemption.PreemptionPolicy{preemption.PreemptLowerPriority, preemption.PreemptNever} {
		s := newScene(t, 2)
		s.gang(preemption.PodGroup{Name: "g"}, 2, 5)
		for _, name := range []string{"g0", "g1"} {
			s.change(name, func(p *preemption.Pod) { p.PreemptionPolicy = policy })
		}
		s.expect("g0 on n0, g1 on n1", func(d *preemption.Decision) {
			for _, p := range d.Start {
				s.must(d.Undo(p))
			}
		})
		s.must(s.RemoveNode("n0"))
		s.add(pod("web", 5, ""))
		s.after(time.Second).expect("web on n1")
	}
}

func TestACopiedVictimIsNoErrorOfTheNextPod(t *testing.T) {
	again := pod("again", 1, "")
	again.Termination = preemption.TerminatingByPreemption
	newScene(t, 1, again, pod("next", 1, "")).wantError("again", "clear its Termination and TerminatesAt")
}

// Beside a terminating pod, Schedule adds an Eligible of its own.
func TestAnyPriorityWithoutEligibleIsAnError(t *testing.T) {
	s := newScene(t, 2, deleted(pod("old", 9, "n0"), noon), pod("db", 9, "n1"))
	s.gang(preemption.PodGroup{Name: "g"}, 2, 5)
	s.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) { e.AnyPriority = true }
	s.wantError("g0", "Eligible")
}

// The first gang is refused, and the second is just as large.
func TestAGangOfTwoTeamsIsAnErrorAfterARefusal(t *testing.T) {
	s := newScene(t, 1, pod("db", 9, "n0"))
	s.guarantee("ads", nil)
	s.gang(preemption.PodGroup{Name: "a"}, 2, 5)
	s.gang(preemption.PodGroup{Name: "b"}, 2, 5)
	s.change("b1", func(p *preemption.Pod) { p.Queue = "ads" })
	s.wantError("b0", "a gang has one queue")
}
