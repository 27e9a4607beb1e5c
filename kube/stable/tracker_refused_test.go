package stable_test

import (
	"fmt"
	"testing"

	v1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"

	"example.com/preemption"
	"example.com/preemption/kube/stable"
)

func TestRefusedPodsAreNotTriedAtEachEvent(t *testing.T) {
	const refused, events = 1024, 100
	tracker := trackerOf(t, nodeWith("n", "pods", "2000"))
	for i := range refused {
		tracker.OnAdd(labelled(podOn("n", fmt.Sprint("faulty-", i), 0), "broken", "yes"), false)
	}
	var conversions int
	tracker.SetPodHook(func(object *v1.Pod, pod *preemption.Pod) (*preemption.PodGroup, error) {
		conversions++
		return readLabels(object, pod)
	})
	conversions = 0
	for i := range events {
		tracker.OnAdd(podOn("n", fmt.Sprint("good-", i), 0), false)
	}
	for range 3 {
		tracker.Do(func(*preemption.Cluster) {})
	}
	if conversions != events+refused {
		t.Errorf("%d conversions, want one for each of the %d new and the %d refused pods", conversions, events, refused)
	}
}

// A pod is refused until its queue is there, and that queue until its parent is. The parent comes last.
func TestRefusedPodIsTakenInOnceItsCauseIsGone(t *testing.T) {
	for name, hasPod := range map[string]func(*stable.Tracker) bool{
		"Do": func(tracker *stable.Tracker) (found bool) {
			tracker.Do(func(c *preemption.Cluster) { found = c.Pod("default", "job") != nil })
			return found
		},
		"Err":     func(tracker *stable.Tracker) bool { return tracker.Err() == nil },
		"Pending": func(tracker *stable.Tracker) bool { return len(tracker.Pending(v1.DefaultSchedulerName)) == 1 },
		"Assume": func(tracker *stable.Tracker) bool {
			return tracker.Assume(&preemption.Pod{Namespace: "default", Name: "job", UID: "uid-job"}, "n") == nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			tracker := trackerOf(t, nodeWith("n", "pods", "9"))
			stable.Follow(tracker, func(c *preemption.Cluster, o *v1.ConfigMap, _ *stable.PriorityClasses) error {
				return c.SetQueue(&preemption.Queue{Name: o.Name, Parent: o.Data["parent"]})
			}, func(c *preemption.Cluster, _, name string) error { return c.RemoveQueue(name) })
			addQueue := func(name, parent string) {
				tracker.OnAdd(&v1.ConfigMap{Name: name, Data: map[string]string{"parent": parent}}, false)
			}
			tracker.SetQueueOf(stable.QueueByLabel("queue", "lab"))
			addQueue("ads", "")
			tracker.OnAdd(podOn("", "job", 0), false)
			addQueue("lab", "research")
			if hasPod(tracker) {
				t.Fatal("the pod is taken in without its queue")
			}
			addQueue("research", "")
			if !hasPod(tracker) {
				t.Errorf("the pod is still refused: %v", tracker.Err())
			}
		})
	}
}

// BenchmarkPriorityClassEvent has 50,000 pods whose priorities the API server has filled in.
func BenchmarkPriorityClassEvent(b *testing.B) {
	tracker, err := stable.NewTracker(preemption.Release137)
	if err != nil {
		b.Fatal(err)
	}
	for i := range 50_000 {
		tracker.OnAdd(podOn("", fmt.Sprint("pod-", i), 0), false)
	}
	for b.Loop() {
		tracker.OnAdd(&schedulingv1.PriorityClass{Name: "high"}, false)
	}
}
