package main

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption/kube/internal/fixture"
)

// withWrongClocks runs a test with the API server's clock ahead of the scheduler's, and behind it.
func withWrongClocks(t *testing.T, test func(t *testing.T, o options, ahead time.Duration)) {
	for _, ahead := range []time.Duration{0, 5 * time.Minute, -5 * time.Minute, 6 * time.Hour, -6 * time.Hour} {
		t.Run(ahead.String(), func(t *testing.T) {
			bothWays(t, func(t *testing.T, o options) { synctest.Test(t, func(t *testing.T) { test(t, o, ahead) }) })
		})
	}
}

// evictedAt returns a victim with 30 seconds of grace.
func evictedAt(at time.Time, pod *v1.Pod) *v1.Pod {
	pod = preempted(pod.DeepCopy())
	pod.DeletionTimestamp.Time, pod.DeletionGracePeriodSeconds = at.Add(30*time.Second), new(int64(30))
	return pod
}

func TestAVictimIsStuckByTheSchedulersClock(t *testing.T) {
	withWrongClocks(t, func(t *testing.T, o options, ahead time.Duration) {
		alone := fixture.PodOn("", "urgent", 9, "cpu", "4")
		for _, urgent := range []*v1.Pod{alone, member(alone.DeepCopy(), 1)} {
			first := fixture.PodOn("a", "first", 0, "cpu", "4")
			s := offlineWith(t, o, first, fixture.PodOn("b", "second", 1, "cpu", "4"), urgent)
			s.planFor(t, "urgent")
			s.addPods(evictedAt(time.Now().Add(ahead), first))
			for _, step := range []struct {
				after   time.Duration
				victims string
			}{{0, "[]"}, {30*time.Second + overdue, "[]"}, {time.Second, "[default/second]"}} {
				time.Sleep(step.after)
				if got := fmt.Sprint(s.planFor(t, "urgent").victims); got != step.victims {
					t.Errorf("labels %v: victims %s after %v more, want %s", urgent.Labels, got, step.after, step.victims)
				}
			}
		}
	})
}

func TestAVictimFromBeforeTheStartKeepsItsDate(t *testing.T) {
	for age, stuckIn := range map[time.Duration]time.Duration{time.Minute: 90 * time.Second, -6 * time.Hour: 150 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			old := offline(t, evictedAt(time.Now().Add(-age), fixture.PodOn("a", "first", 0, "cpu", "4")),
				fixture.PodOn("b", "second", 1, "cpu", "4"), nominee("a", fixture.PodOn("", "urgent", 9, "cpu", "4")))
			s, err := schedulerOn(old.tracker, nil, old.options, old.log)
			if err != nil {
				t.Fatal(err)
			}
			time.Sleep(stuckIn)
			early := s.planFor(t, "urgent").victims
			time.Sleep(time.Second)
			if late := s.planFor(t, "urgent").victims; len(early) > 0 || len(late) != 1 {
				t.Errorf("%v old: victims %v and then %v, want one only after %v", age, early, late, stuckIn)
			}
		})
	}
}

// The pod's creation lies six hours in the future.
func TestWaitsAreLimitedByTheSchedulersClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		urgent := fixture.PodOn("", "urgent", 9, "cpu", "4")
		urgent.CreationTimestamp.Time = time.Now().Add(6 * time.Hour)
		s := patient(t, fixture.PodOn("a", "batch", 1, "cpu", "4"), urgent)
		time.Sleep(71 * time.Second)
		s.addPods(oldPod("b", "4"))
		if got := s.planFor(t, "urgent").summary(); got != "preempt a [default/batch]" {
			t.Errorf("%s, want the batch pod evicted", got)
		}
	})
}
