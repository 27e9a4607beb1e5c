package main

import (
	"fmt"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption"
	"example.com/preemption/kube/internal/fixture"
)

// Node a has two pods of 2 cpus. An earlier process has evicted the more important one, and got no
// further. Node b would be the better choice for a new preemptor.
func TestPreemptionThatWasCutOffIsResumed(t *testing.T) {
	for cpus, want := range map[string]string{"4": "[default/second]", "2": "[]"} {
		first := fixture.PodOn("a", "first", 2, "cpu", "2")
		first.DeletionTimestamp = &metav1.Time{Time: time.Now()}
		first.Status.Conditions = []v1.PodCondition{
			{Type: v1.DisruptionTarget, Status: v1.ConditionTrue, Reason: v1.PodReasonPreemptionByScheduler},
		}
		alone := fixture.PodOn("", "urgent", 9, "cpu", cpus)
		alone.Status.NominatedNodeName = "a"
		for _, urgent := range []*v1.Pod{alone, member(alone.DeepCopy(), 1)} {
			second, other := fixture.PodOn("a", "second", 1, "cpu", "2"), fixture.PodOn("b", "other", 0, "cpu", "4")
			s := offline(t, first, second, other, urgent)
			if got := fmt.Sprint(s.planFor(t, "urgent").victims); got != want {
				t.Errorf("%s cpus, labels %v: victims %s, want %s", cpus, urgent.Labels, got, want)
			}
			if p := s.planFor(t, "urgent"); p.outcome != preemption.OutcomeWaiting {
				t.Errorf("%s cpus, labels %v: then %s, want it to wait", cpus, urgent.Labels, p.outcome)
			}
		}
	}
}
