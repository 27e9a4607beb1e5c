package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption"
	"example.com/preemption/kube/internal/fixture"
)

func preempted(pod *v1.Pod) *v1.Pod {
	pod.DeletionTimestamp = &metav1.Time{Time: time.Now()}
	pod.Status.Conditions = []v1.PodCondition{
		{Type: v1.DisruptionTarget, Status: v1.ConditionTrue, Reason: v1.PodReasonPreemptionByScheduler},
	}
	return pod
}

// Node a has two pods of 2 cpus. An earlier process has evicted the more important one, and got no
// further. Node b would be the better choice for a new preemptor.
func TestPreemptionThatWasCutOffIsResumed(t *testing.T) {
	bothWays(t, func(t *testing.T, o options) {
		for cpus, want := range map[string]string{"4": "[default/second]", "2": "[]"} {
			first := preempted(fixture.PodOn("a", "first", 2, "cpu", "2"))
			alone := fixture.PodOn("", "urgent", 9, "cpu", cpus)
			alone.Status.NominatedNodeName = "a"
			for _, urgent := range []*v1.Pod{alone, member(alone.DeepCopy(), 1)} {
				s := offlineWith(t, o, first, fixture.PodOn("a", "second", 1, "cpu", "2"), urgent,
					fixture.PodOn("b", "other-1", 1, "cpu", "2"), fixture.PodOn("b", "other-2", 1, "cpu", "2"))
				if got := fmt.Sprint(s.planFor(t, "urgent").victims); got != want {
					t.Errorf("%s cpus, labels %v: victims %s, want %s", cpus, urgent.Labels, got, want)
				}
				if p := s.planFor(t, "urgent"); p.outcome != preemption.OutcomeWaiting {
					t.Errorf("%s cpus, labels %v: then %s, want it to wait", cpus, urgent.Labels, p.outcome)
				}
			}
		}
	})
}

func TestResumedPreemptionWaitsForNoOldPodAfterTheLimit(t *testing.T) {
	urgent := fixture.PodOn("", "urgent", 9, "cpu", "3")
	urgent.Status.NominatedNodeName, urgent.CreationTimestamp.Time = "a", time.Now().Add(-71*time.Second)
	s := patient(t, urgent, fixture.PodOn("b", "other", 9, "cpu", "4"),
		preempted(fixture.PodOn("a", "first", 1, "cpu", "2")), oldPod("a", "1"), fixture.PodOn("a", "next", 1, "cpu", "1"))
	if got := fmt.Sprint(s.planFor(t, "urgent").victims); got != "[default/next]" {
		t.Errorf("victims %s, want the pod that still runs", got)
	}
}

// One more pod has to go on either node, and only that on node b has a controller.
func TestResumedPodStaysIfTheCostsAreEqual(t *testing.T) {
	bothWays(t, func(t *testing.T, o options) {
		urgent, other := fixture.PodOn("", "urgent", 9, "cpu", "4"), fixture.PodOn("b", "other", 1, "cpu", "4")
		urgent.Status.NominatedNodeName = "a"
		other.OwnerReferences = []metav1.OwnerReference{{Kind: "Job", Name: "job", Controller: new(true)}}
		s := offlineWith(t, o, preempted(fixture.PodOn("a", "first", 1, "cpu", "2")), fixture.PodOn("a", "second", 1, "cpu", "2"), other, urgent)
		if got := fmt.Sprint(s.planFor(t, "urgent").victims); got != "[default/second]" {
			t.Errorf("victims %s, want the rest on node a", got)
		}
	})
}

// A higher pod has taken the room of the first victim on node a. Node b has one pod of priority 1.
func TestResumedPreemptionMovesToACheaperNode(t *testing.T) {
	bothWays(t, func(t *testing.T, o options) {
		for name, rest := range map[string][]*v1.Pod{
			"the rest is more important": {fixture.PodOn("a", "db", 5, "cpu", "2")},
			"the rest is more pods":      {fixture.PodOn("a", "web-1", 1, "cpu", "1"), fixture.PodOn("a", "web-2", 1, "cpu", "1")},
		} {
			alone, higher := fixture.PodOn("", "urgent", 9, "cpu", "2"), fixture.PodOn("", "higher", 10, "cpu", "2")
			alone.Status.NominatedNodeName, higher.Status.NominatedNodeName = "a", "a"
			for _, urgent := range []*v1.Pod{alone, member(alone.DeepCopy(), 1)} {
				first, other := preempted(fixture.PodOn("a", "first", 1, "cpu", "2")), fixture.PodOn("b", "other", 1, "cpu", "4")
				s := offlineWith(t, o, append(rest, first, other, higher, urgent)...)
				if got := fmt.Sprint(s.planFor(t, "urgent").victims); got != "[default/other]" {
					t.Errorf("%s, labels %v: victims %s, want the other node's", name, urgent.Labels, got)
				}
			}
		}
	})
}

// Another scheduler puts a replacement in each victim's place.
func TestRefilledNodeMeansALongerDelayEachTime(t *testing.T) {
	alone := fixture.PodOn("", "urgent", 9, "cpu", "4")
	for _, urgent := range []*v1.Pod{alone, member(alone.DeepCopy(), 1)} {
		victim := fixture.PodOn("a", "web", 1, "cpu", "4")
		s := offline(t, victim, fixture.PodOn("b", "higher", 10, "cpu", "4"), urgent)
		for _, delay := range []time.Duration{10 * time.Second, 20 * time.Second, 40 * time.Second} {
			if p := s.planFor(t, "urgent"); len(p.victims) != 1 {
				t.Fatalf("labels %v: %s, want %s evicted", urgent.Labels, p.why, victim.Name)
			}
			s.tracker.OnDelete(victim)
			victim = fixture.PodOn("a", fmt.Sprint("web-", delay), 1, "cpu", "4")
			s.tracker.OnAdd(victim, false)
			if p := s.planFor(t, "urgent"); len(p.victims) > 0 || !strings.Contains(p.why, "for "+delay.String()) {
				t.Fatalf("labels %v: victims %v, %q; want a back-off of %v", urgent.Labels, p.victims, p.why, delay)
			}
			s.histories[string(urgent.UID)].last = time.Now().Add(-delay)
		}
	}
}
