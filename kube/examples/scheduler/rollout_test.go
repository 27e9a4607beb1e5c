package main

import (
	"fmt"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"example.com/preemption"
	"example.com/preemption/kube/internal/fixture"
	"example.com/preemption/kube/stable"
)

// storeOn follows a release, and has the empty nodes a and b of 4 cpus each.
func storeOn(t *testing.T, release preemption.Release, o options) *store {
	tracker, err := stable.NewTracker(release)
	if err != nil {
		t.Fatal(err)
	}
	s := newStore(t)
	name, clientset := s.name, s.clientset
	s.scheduler, err = schedulerOn(tracker, nil, o, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	s.name, s.clientset = name, clientset
	s.openNode("a")
	s.openNode("b")
	return s
}

// A rollout has deleted old, which takes 30 seconds to stop. Both pending pods fit in its room.
func TestTwoPodsThatShareADeletedPodsRoomCostFewRequests(t *testing.T) {
	for _, release := range preemption.Releases() {
		t.Run(fmt.Sprint(release), func(t *testing.T) {
			bothWays(t, func(t *testing.T, o options) {
				synctest.Test(t, func(t *testing.T) {
					s := storeOn(t, release, o)
					s.put(endingIn(30*time.Second, fixture.PodOn("a", "old", 1, "cpu", "4")), fixture.PodOn("b", "db", 99, "cpu", "4"))
					s.put(createdNow(fixture.PodOn("", "api", 9, "cpu", "2")), createdNow(fixture.PodOn("", "web", 5, "cpu", "2")))
					s.runFor(t, 30*time.Second)
					t.Log(s.requests, "requests")
					if s.requests > 20 || len(s.nominees()) != 2 {
						t.Errorf("after %d requests the nominees are %v, want both after at most 20", s.requests, s.nominees())
					}
				})
			})
		})
	}
}

// The nominee job has been deleted, but a finalizer keeps it. Its victim is gone, so node a is empty.
func TestADeletedNomineeKeepsNoRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := storeOn(t, preemption.Release137, options{})
		job := fixture.PodOn("", "job", 9, "cpu", "4")
		job.Status.NominatedNodeName = "a"
		s.put(endingIn(0, job), fixture.PodOn("b", "batch", 1, "cpu", "4"))
		evicted := ""
		s.status = func(a action, pod string) int {
			if a == deletes {
				evicted = pod
			}
			return accept(a, pod)
		}
		s.put(createdNow(fixture.PodOn("", "web", 5, "cpu", "4")))
		s.runFor(t, time.Minute)
		if _, bound := s.boundAt["web"]; !bound || evicted != "" {
			t.Errorf("beside an empty node, web is bound: %v, and has evicted %q", bound, evicted)
		}
	})
}
