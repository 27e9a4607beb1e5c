package main

import (
	"errors"
	"fmt"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption"
	"example.com/preemption/kube/internal/fixture"
	"example.com/preemption/kube/stable"
)

var errDenied = fmt.Errorf("evict: %w", apierrors.NewForbidden(v1.Resource("pods"), "cheap", errors.New("denied")))

func TestDeniedVictimIsPassedOverForTenMinutes(t *testing.T) {
	for _, tc := range []struct {
		name       string
		err        error
		secondsAgo []time.Duration
		want       string
	}{
		{"a denial", errDenied, []time.Duration{0}, "[default/other]"},
		{"a denial nine minutes ago", errDenied, []time.Duration{540}, "[default/other]"},
		{"a denial eleven minutes ago", errDenied, []time.Duration{660}, "[default/cheap]"},
		{"a lost connection", errors.New("connection refused"), []time.Duration{6, 0}, "[default/cheap]"},
		{"a busy API server", apierrors.NewTooManyRequests("busy", 1), []time.Duration{6, 0}, "[default/cheap]"},
	} {
		cheap, alone := fixture.PodOn("a", "cheap", 0, "cpu", "4"), fixture.PodOn("", "urgent", 9, "cpu", "4")
		alone.Status.NominatedNodeName = "a"
		for _, urgent := range []*v1.Pod{alone, member(alone.DeepCopy(), 1)} {
			s, now := offline(t, cheap, fixture.PodOn("b", "other", 1, "cpu", "4"), urgent), time.Now()
			for _, ago := range tc.secondsAgo {
				s.memory.noteFailed(&preemption.Pod{UID: string(cheap.UID)}, tc.err, now.Add(-ago*time.Second))
			}
			if got := fmt.Sprint(s.planFor(t, "urgent").victims); got != tc.want {
				t.Errorf("%s, labels %v: victims %s, want %s", tc.name, urgent.Labels, got, tc.want)
			}
		}
	}
}

func TestJobIsNotEvictedAgainWithinAnHour(t *testing.T) {
	job := func(node, name string) *v1.Pod {
		pod := fixture.PodOn(node, name, 0, "cpu", "4")
		pod.OwnerReferences = []metav1.OwnerReference{{Kind: "Job", Name: name, Controller: new(true)}}
		return pod
	}
	earlier := &preemption.Pod{Namespace: "default", Name: "earlier", Owner: preemption.Owner{Kind: "Job", Name: "first"}}
	for ago, want := range map[time.Duration]string{time.Minute: "[default/second]", 2 * time.Hour: "[default/first]"} {
		s := offline(t, job("a", "first"), job("b", "second"), fixture.PodOn("", "urgent", 9, "cpu", "4"))
		s.memory.noteEvicted(earlier, time.Now().Add(-ago))
		if got := fmt.Sprint(s.planFor(t, "urgent").victims); got != want {
			t.Errorf("after %v: victims %s, want %s", ago, got, want)
		}
	}
}

// The library tells the ReplicaSets of one Deployment by a label, which a recent victim has to keep.
func TestARecentVictimCountsForItsDeployment(t *testing.T) {
	replica := func(node, deployment string) *v1.Pod {
		pod := replica(node, deployment+"-5d8f", "-"+node, "4")
		pod.Labels = map[string]string{"pod-template-hash": "5d8f"}
		return pod
	}
	earlier, err := stable.Pod(preemption.Release134, replica("c", "first"), nil)
	if err != nil {
		t.Fatal(err)
	}
	s := offline(t, replica("a", "first"), replica("b", "second"), fixture.PodOn("", "urgent", 9, "cpu", "4"))
	s.memory.noteEvicted(earlier, time.Now())
	if got := fmt.Sprint(s.planFor(t, "urgent").victims); got != "[default/second-5d8f-b]" {
		t.Errorf("victims %s, want the pod of the second Deployment", got)
	}
}

func TestMemoryKeepsTheNewestVictims(t *testing.T) {
	var m memory
	now := time.Now()
	for i := range 10_005 {
		m.noteEvicted(&preemption.Pod{Name: fmt.Sprint(i)}, now)
	}
	m.forgetOld(now)
	if len(m.victims) != 10_000 || m.victims[0].Name != "5" {
		t.Errorf("%d victims are left, from %s on", len(m.victims), m.victims[0].Name)
	}
}
