package stable_test

import (
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption"
	"example.com/preemption/kube/stable"
)

func labelled(p *v1.Pod, key, value string) *v1.Pod {
	p.Labels = map[string]string{key: value}
	return p
}

func readLabels(object *v1.Pod, pod *preemption.Pod) (*preemption.PodGroup, error) {
	if object.Labels["broken"] != "" {
		return nil, errors.New("the label is broken")
	}
	pod.Cost = 7
	if name := object.Labels["gang"]; name != "" {
		return &preemption.PodGroup{Name: name, DisruptionMode: preemption.DisruptAll}, nil
	}
	return nil, nil
}

func decide(t *testing.T, tracker *stable.Tracker, pod *preemption.Pod) (r *preemption.Result) {
	t.Helper()
	var err error
	tracker.Do(func(c *preemption.Cluster) { r, err = new(preemption.Evaluator).Preempt(t.Context(), c, pod) })
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestBoundPodNeverVanishes(t *testing.T) {
	for name, spoil := range map[string]func(*v1.Pod){
		"unknown queue":    func(p *v1.Pod) { labelled(p, "queue", "typo") },
		"the hook's error": func(p *v1.Pod) { labelled(p, "broken", "yes") },
		"unknown class":    func(p *v1.Pod) { p.Spec.Priority, p.Spec.PriorityClassName = nil, "gone" },
		"negative request": func(p *v1.Pod) { p.Spec.Containers[0].Resources.Requests = list("cpu", "-1") },
		"huge request":     func(p *v1.Pod) { p.Spec.Containers[0].Resources.Requests = list("cpu", "9E") },
		"requests pods":    func(p *v1.Pod) { p.Spec.Containers[0].Resources.Requests = list("cpu", "4", "pods", "1") },
	} {
		t.Run(name, func(t *testing.T) {
			good := podOn("n", "lab", 0, "cpu", "4")
			bad := good.DeepCopy()
			spoil(bad)
			tracker := trackerOf(t, nodeWith("n", "cpu", "4", "pods", "9"))
			for _, q := range []*preemption.Queue{{Name: "lab"}, {Name: "ads", Guarantee: preemption.Resources{preemption.CPU: 8000}}} {
				if err := tracker.SetQueue(q); err != nil {
					t.Fatal(err)
				}
			}
			tracker.SetQueueOf(stable.QueueByLabel("queue", "lab"))
			tracker.SetPodHook(readLabels)
			for _, p := range []*v1.Pod{bad, good, bad.DeepCopy()} {
				tracker.OnUpdate(nil, p)
				want := preemption.OutcomeUnhelpful
				if p == good {
					want = preemption.OutcomePreempt
				}
				for _, priority := range []int32{0, math.MaxInt32} {
					ads := &preemption.Pod{Name: "ads", Queue: "ads", Priority: priority, Requests: preemption.Resources{preemption.CPU: 1000}}
					if r := decide(t, tracker, ads); r.Outcome != want {
						t.Errorf("priority %d: %v, want %v", priority, r.Outcome, want)
					}
				}
				if err := tracker.Err(); (err == nil) != (p == good) || err != nil && !strings.Contains(err.Error(), "default/lab") {
					t.Errorf("Err = %v", err)
				}
			}
		})
	}
}

// A hook's groups are atomic on 1.34, and last as long as their pods.
func TestHookDefinesGroups(t *testing.T) {
	objects := stable.Objects{
		Nodes: []*v1.Node{nodeWith("a", "cpu", "4", "pods", "9"), nodeWith("b", "cpu", "4", "pods", "9")},
		Pods:  []*v1.Pod{labelled(podOn("a", "old-0", 0, "cpu", "4"), "gang", "old"), labelled(podOn("b", "old-1", 0, "cpu", "4"), "gang", "old")},
		Hook:  readLabels,
	}
	state, err := objects.State(preemption.Release134)
	if err != nil || len(state.PodGroups) != 1 || state.Pods[1].Group != "old" {
		t.Errorf("State has the groups %v: %v", state.PodGroups, err)
	}
	if _, err := (&stable.Objects{Pods: []*v1.Pod{nil}, Hook: readLabels}).State(preemption.Release134); err == nil {
		t.Error("a nil pod is accepted")
	}

	tracker, err := stable.NewTracker(preemption.Release134)
	if err != nil {
		t.Fatal(err)
	}
	for i := range 2 {
		tracker.OnAdd(objects.Nodes[i], true)
		tracker.OnAdd(objects.Pods[i], true)
	}
	tracker.SetPodHook(readLabels)
	r := decide(t, tracker, &preemption.Pod{Name: "api", Priority: 9, Requests: preemption.Resources{preemption.CPU: 4000}})
	if fmt.Sprint(r.Delete) != "[default/old-0 default/old-1]" || r.Delete[0].Cost != 7 {
		t.Errorf("victims %v, want the whole gang with the hook's cost", r.Delete)
	}
	for i, want := range []int{1, 0} {
		tracker.OnDelete(objects.Pods[i])
		tracker.Do(func(c *preemption.Cluster) {
			if got := len(c.State().PodGroups); got != want {
				t.Errorf("%d groups after %d deletions, want %d", got, i+1, want)
			}
		})
	}
}

// A pod waits for an object of the author's kind that defines its queue.
func TestFollow(t *testing.T) {
	tracker := trackerOf(t, labelled(podOn("", "job", 0), "queue", "ads"))
	tracker.SetQueueOf(stable.QueueByLabel("queue", ""))
	stable.Follow(tracker, func(c *preemption.Cluster, o *v1.ConfigMap, _ *stable.PriorityClasses) error {
		return c.SetQueue(&preemption.Queue{Name: o.Name})
	}, func(c *preemption.Cluster, _, name string) error { return c.RemoveQueue(name) })
	if tracker.Err() == nil {
		t.Error("the unknown queue is not reported")
	}
	tracker.OnAdd(&v1.ConfigMap{Name: "ads"}, false)
	if pending := tracker.Pending(v1.DefaultSchedulerName); len(pending) != 1 || tracker.Err() != nil {
		t.Errorf("pending %v, %v; want the job", pending, tracker.Err())
	}
}

// In whichever order a new process hears of a launcher and its worker.
func TestGroupHasItsHighestPriority(t *testing.T) {
	hook := func(_ *v1.Pod, pod *preemption.Pod) (*preemption.PodGroup, error) {
		return &preemption.PodGroup{Name: "gang", Priority: pod.Priority}, nil
	}
	launcher, worker := podOn("", "launcher", 9), podOn("", "worker", 1)
	for _, pods := range [][]*v1.Pod{{launcher, worker}, {worker, launcher}} {
		state, err := (&stable.Objects{Pods: pods, Hook: hook}).State(preemption.Release134)
		if err != nil || len(state.PodGroups) != 1 || state.PodGroups[0].Priority != 9 {
			t.Errorf("State has the groups %v: %v", state.PodGroups, err)
		}
		tracker := trackerOf(t)
		tracker.SetPodHook(hook)
		want := func(when string, priority int32) {
			t.Helper()
			tracker.Do(func(c *preemption.Cluster) {
				if got := c.State().PodGroups[0].Priority; got != priority {
					t.Errorf("%s: priority %d, want %d", when, got, priority)
				}
			})
		}
		tracker.OnAdd(pods[0], true)
		tracker.OnAdd(pods[1], true)
		want("with both", 9)
		tracker.OnUpdate(worker, worker.DeepCopy())
		want("after an update of the worker", 9)
		tracker.OnDelete(launcher)
		want("without the launcher", 1)
	}
}

// The only member changes its group in each step. The last one has an invalid mode.
func TestGroupFollowsItsMember(t *testing.T) {
	tracker := trackerOf(t, podOn("", "member", 0))
	for _, group := range []preemption.PodGroup{{Name: "a"}, {Name: "a", DisruptionMode: preemption.DisruptAll}, {Name: "b"}, {Name: "b", DisruptionMode: 9}} {
		tracker.SetPodHook(func(*v1.Pod, *preemption.Pod) (*preemption.PodGroup, error) { return &group, nil })
		group.Namespace = "default"
		valid := tracker.Err() == nil
		tracker.Do(func(c *preemption.Cluster) {
			got := c.State().PodGroups
			if valid != (group.DisruptionMode != 9) || valid && (len(got) != 1 || *got[0] != group) || !valid && len(got) > 0 {
				t.Errorf("for %+v the groups are %v, and the pod is valid: %t", group, got, valid)
			}
		})
	}
}

// A group's pods must be in one queue, so the first of them is refused until the second has moved too.
func TestGroupMovesToAnotherQueue(t *testing.T) {
	tracker := trackerOf(t, nodeWith("n", "pods", "9"), podOn("n", "a", 0), podOn("n", "b", 0))
	tracker.SetPodHook(func(*v1.Pod, *preemption.Pod) (*preemption.PodGroup, error) {
		return &preemption.PodGroup{Name: "job", DisruptionMode: preemption.DisruptAll}, nil
	})
	for _, queue := range []string{"lab", "ads"} {
		if err := errors.Join(tracker.SetQueue(&preemption.Queue{Name: queue}), tracker.Err()); err != nil {
			t.Fatal(err)
		}
		tracker.SetQueueOf(stable.QueueByLabel("queue", queue))
		if err := tracker.Err(); err != nil {
			t.Errorf("after the move to %s: %v", queue, err)
		}
	}
}
