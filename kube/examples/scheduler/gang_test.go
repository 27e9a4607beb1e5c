package main

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"example.com/preemption/internal/testkit/controlplane"
	"example.com/preemption/kube/internal/fixture"
	"example.com/preemption/kube/stable"
)

// failing makes those of the scheduler's requests fail for which fails returns true. Dry runs succeed.
func (w world) failing(fails func(*http.Request) bool) {
	w.config.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(r *http.Request) (*http.Response, error) {
			if !isDryRun(r) && fails(r) {
				return nil, errors.New("injected")
			}
			return next.RoundTrip(r)
		})
	})
}

func (w world) count(app string, test func(v1.Pod) bool) int {
	pods, err := w.api.CoreV1().Pods("default").List(w.t.Context(), metav1.ListOptions{LabelSelector: "app=" + app})
	w.check(pods, err)
	return len(slices.DeleteFunc(pods.Items, func(p v1.Pod) bool { return !test(p) }))
}

func (w world) remove(pod string) {
	w.check(nil, w.api.CoreV1().Pods("default").Delete(w.t.Context(), pod, *metav1.NewDeleteOptions(0)))
}

func nominated(p v1.Pod) bool { return p.Status.NominatedNodeName != "" }

func TestGangStartsWholeAfterAFailedBinding(t *testing.T) {
	w := newWorld(t, 3)
	w.add("train", 3, true, true)
	w.addLow("web", 3)
	var failures, overtakers atomic.Int32
	w.failing(func(r *http.Request) bool {
		if strings.Contains(r.URL.Path, "/web-") && strings.HasSuffix(r.URL.Path, "/binding") {
			overtakers.Add(1)
		}
		return strings.HasSuffix(r.URL.Path, "/train-1/binding") && failures.Add(1) <= 2
	})
	defer w.start()()
	w.await(map[string]int{"train": 3}, map[string]int{"web": 3})
	if n := overtakers.Load(); n > 0 {
		t.Errorf("%d lower pods were bound in between", n)
	}
}

func TestGangStaysWholeAfterAFailedEviction(t *testing.T) {
	w := newWorld(t, 3)
	w.add("train", 3, false, true)
	w.add("api", 1, true, false)
	var failures atomic.Int32
	var recovered atomic.Bool
	w.failing(func(r *http.Request) bool {
		return r.Method == http.MethodDelete && !recovered.Load() && failures.Add(1) > 0
	})
	stop := w.start()
	controlplane.Await(t, time.Minute, "a failure", func() bool { return failures.Load() > 0 })
	w.remove("api-0")
	w.addLow("first", 1) // once it has been tried, the scheduler knows that the preemptor is gone
	w.await(map[string]int{"train": 3}, map[string]int{"first": 1})
	if n := w.count("train", func(p v1.Pod) bool { return stable.Preempted(&p) }); n > 0 {
		t.Errorf("%d members keep preemption's condition", n)
	}
	stop()

	// A crash between the condition and the deletion.
	w.markPreempted("train-0")
	recovered.Store(true)
	defer w.start()()
	w.addLow("second", 1)
	w.await(map[string]int{"train": 3}, map[string]int{"first": 1, "second": 1})
}

func TestBrokenGangIsFinishedAfterItsVictimHasGone(t *testing.T) {
	w := newWorld(t, 3)
	w.add("train", 3, false, true)
	w.add("api", 1, true, false)
	var deletions atomic.Int32
	var recovered atomic.Bool
	w.failing(func(r *http.Request) bool {
		return r.Method == http.MethodDelete && deletions.Add(1) > 1 && !recovered.Load()
	})
	defer w.start()()
	controlplane.Await(t, time.Minute, "a failure", func() bool { return deletions.Load() > 1 })
	w.remove("api-0")
	w.await(map[string]int{"train": 2}, nil)
	w.addLow("first", 1)
	w.await(map[string]int{"train": 2, "first": 1}, nil)
	recovered.Store(true)
	w.await(map[string]int{"first": 1}, nil)
}

func TestGangThatLacksAMemberGivesUpItsNodes(t *testing.T) {
	w := newWorld(t, 3)
	w.add("batch", 3, false, false)
	w.add("train", 3, true, true)
	defer w.start()()
	controlplane.Await(t, time.Minute, "the victims to terminate", func() bool {
		return w.count("batch", isEvicted) == 3
	})
	w.remove("train-2")
	w.addLow("web", 3)
	w.await(map[string]int{"web": 3}, map[string]int{"train": 2})
	controlplane.Await(t, time.Minute, "the nominations to be cleared", func() bool {
		return w.count("train", nominated) == 0
	})
}

// addWithMinimum creates a pending gang of n pods that can start with fewer.
func (w world) addWithMinimum(app string, n, minimum int) {
	w.add(app, n, true, true)
	patch := fmt.Appendf(nil, `{"metadata": {"labels": {%q: "%d"}}}`, gangSizeLabel, minimum)
	pods := w.api.CoreV1().Pods("default")
	for i := range n {
		w.check(pods.Patch(w.t.Context(), fmt.Sprint(app, "-", i), types.MergePatchType, patch, metav1.PatchOptions{}))
	}
}

func isBound(p v1.Pod) bool { return p.Spec.NodeName != "" }

func isEvicted(p v1.Pod) bool { return p.DeletionTimestamp != nil }

// Two of three nodes are free, and the gang needs two of its three pods. The victim stays until the end.
func TestGangsMinimumStartsBeforeTheVictimsAreGone(t *testing.T) {
	w := newWorld(t, 3)
	w.add("batch", 1, false, false)
	w.addWithMinimum("train", 3, 2)
	var bindings atomic.Int32
	var recovered atomic.Bool
	w.failing(func(r *http.Request) bool {
		if strings.HasSuffix(r.URL.Path, "/binding") {
			return bindings.Add(1) == 2
		}
		return r.Method == http.MethodDelete && !recovered.Load()
	})
	defer w.start()()
	controlplane.Await(t, time.Minute, "two members to be bound", func() bool { return w.count("train", isBound) == 2 })
	recovered.Store(true)
	controlplane.Await(t, time.Minute, "the victim to terminate", func() bool {
		return w.count("batch", isEvicted) == 1
	})
	if n := w.count("train", isBound); n != 2 {
		t.Errorf("%d members are bound while the victim terminates, want 2", n)
	}
	w.await(map[string]int{"train": 3}, nil)
}

// One of three nodes is free, and the gang needs two of its three pods. Its victims go one by one.
func TestGangStartsOnceItsMinimumIsFree(t *testing.T) {
	w := newWorld(t, 3)
	w.add("batch", 2, false, false)
	w.addWithMinimum("train", 3, 2)
	defer w.start()()
	controlplane.Await(t, time.Minute, "the victims to terminate", func() bool {
		return w.count("batch", isEvicted) == 2
	})
	w.addLow("web", 1) // once it has been tried, the gang's cycle is over
	controlplane.Await(t, time.Minute, "another pass", func() bool {
		return w.count("web", func(p v1.Pod) bool { return len(p.Status.Conditions) > 0 }) == 1
	})
	if n := w.count("train", isBound); n != 0 {
		t.Errorf("%d members are bound, although only one node is free", n)
	}
	w.remove("batch-0")
	controlplane.Await(t, time.Minute, "two members to be bound", func() bool { return w.count("train", isBound) == 2 })
	w.await(map[string]int{"train": 3}, map[string]int{"web": 1})
}

// The first member needs the node of the second, so the first answer is that the gang fits without it.
func TestMemberThatIsLeftOutPreemptsInALaterPass(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		follower := member(fixture.PodOn("", "follower", 9, "cpu", "2"), 1)
		leader := member(fixture.PodOn("", "leader", 9, "cpu", "2"), 1)
		leader.Labels["role"] = "leader"
		follower.Spec.Affinity = &v1.Affinity{PodAffinity: &v1.PodAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: []v1.PodAffinityTerm{{
				TopologyKey: v1.LabelHostname, LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"role": "leader"}},
			}},
		}}
		s := offline(t, follower, leader, fixture.PodOn("a", "batch", 1, "cpu", "2"), fixture.PodOn("b", "db", 9, "cpu", "4"))
		labelled := fixture.NodeWith("a", "cpu", "4", "pods", "9")
		labelled.Labels = map[string]string{v1.LabelHostname: "a"}
		s.tracker.OnAdd(labelled, false)
		var requests []string
		s.serve(func(a action, pod string) int {
			switch a {
			case binds:
				requests = append(requests, "bind "+pod)
			case deletes:
				requests = append(requests, "evict "+pod)
				s.tracker.OnDelete(fixture.PodOn("a", pod, 1, "cpu", "2"))
			}
			return http.StatusOK
		})
		s.runFor(t, 3*retry)
		if want := []string{"bind leader", "evict batch", "bind follower"}; !slices.Equal(requests, want) {
			t.Errorf("got %q, want %q", requests, want)
		}
	})
}
