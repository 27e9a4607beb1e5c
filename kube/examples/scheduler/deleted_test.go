package main

import (
	"net/http"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption/kube/internal/fixture"
)

func asGang(size int, pods []*v1.Pod) []*v1.Pod {
	for _, pod := range pods {
		member(pod, size)
	}
	return pods
}

// duringBindingOf accepts all requests, and calls change while that pod is being bound.
func duringBindingOf(name string, change func()) func(action, string) int {
	return func(a action, pod string) int {
		if a == binds && pod == name {
			change()
		}
		return http.StatusOK
	}
}

func TestAPodThatIsDeletedDuringAPassKeepsNoRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		web := pendingReplicas("web", 2, 5, "4")
		s := offline(t, web...)
		r := s.serveSlowly(duringBindingOf(web[0].Name, func() { s.tracker.OnDelete(web[1]) }))
		s.pass(t.Context())
		s.addPods(fixture.PodOn("", "next", 5, "cpu", "4"))
		s.pass(t.Context())
		if r.count(binds, "next") != 1 {
			t.Error("a pod is pending beside an empty node")
		}
	})
}

// The first pod takes the empty node. The second would have to evict, but it changes during that binding.
func TestOnlyAPodThatIsStillPendingEvicts(t *testing.T) {
	for name, row := range map[string]struct {
		update  func(*v1.Pod) // nil deletes the pod
		victims int
	}{
		"deleted":             {nil, 0},
		"held by a finalizer": {func(p *v1.Pod) { p.DeletionTimestamp = new(metav1.Now()) }, 0},
		"created again":       {func(p *v1.Pod) { p.UID = "another" }, 0},
		"bound by others":     {func(p *v1.Pod) { p.Spec.NodeName = "a" }, 0},
		"only annotated":      {func(p *v1.Pod) { p.Annotations = map[string]string{"seen": "yes"} }, 1},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				api := pendingReplicas("api", 2, 9, "4")
				s := offline(t, api[0], api[1], fixture.PodOn("b", "batch", 1, "cpu", "4"))
				r := s.serveSlowly(duringBindingOf(api[0].Name, func() {
					if row.update == nil {
						s.tracker.OnDelete(api[1])
						return
					}
					updated := api[1].DeepCopy()
					row.update(updated)
					s.addPods(updated)
				}))
				s.pass(t.Context())
				if len(r[deletes]) != row.victims || len(s.nominees()) != row.victims {
					t.Errorf("the victims are %v and the nominees %v, want %d of each", r[deletes], s.nominees(), row.victims)
				}
			})
		})
	}
}

func TestAGangThatIsDeletedAfterItsDecisionKeepsNoRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		train := asGang(8, pendingReplicas("train", 8, 5, "1"))
		s := offline(t, train...)
		s.serveSlowly(func(action, string) int {
			for _, pod := range train {
				s.tracker.OnDelete(pod)
			}
			return http.StatusNotFound
		})
		s.pass(t.Context())
		if nominees := s.nominees(); len(nominees) > 0 {
			t.Errorf("%d deleted pods are nominated", len(nominees))
		}
	})
}

// A gang needs four pods, which fill both nodes. It loses members while a higher pod is being bound.
func TestAGangThatLosesAMemberKeepsItsTurnIfItIsComplete(t *testing.T) {
	for name, row := range map[string]struct{ members, deleted, added, wantGang, wantLower int }{
		"a spare member":    {members: 5, deleted: 1, wantGang: 4},
		"a replaced member": {members: 4, deleted: 1, added: 1, wantGang: 4},
		"a needed member":   {members: 4, deleted: 1, wantLower: 8},
		"all members":       {members: 4, deleted: 4, wantLower: 8},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				train := asGang(4, pendingReplicas("train", row.members+row.added, 5, "2"))
				dns := pendingReplicas("dns", 1, 9, "0")
				s := offline(t, slices.Concat(dns, train[:row.members], pendingReplicas("batch", 8, 1, "1"))...)
				r := s.serveSlowly(duringBindingOf(dns[0].Name, func() {
					for _, pod := range train[:row.deleted] {
						s.tracker.OnDelete(pod)
					}
					s.addPods(train[row.members:]...)
				}))
				s.runFor(t, 10*time.Second)
				if gang, lower := r.count(binds, "train"), r.count(binds, "batch"); gang != row.wantGang || lower != row.wantLower {
					t.Errorf("%d members and %d lower pods were bound, want %d and %d", gang, lower, row.wantGang, row.wantLower)
				}
			})
		})
	}
}

// After an outage the informer is behind, so only the API server knows that a pod has been deleted.
func TestNothingIsDoneForAPodThatIsNotFound(t *testing.T) {
	for name, row := range map[string]struct {
		pending []*v1.Pod // the last one is gone
		fits    bool
	}{
		"a pod that would evict":  {pending: pendingReplicas("api", 1, 9, "4")},
		"a gang that would evict": {pending: asGang(2, pendingReplicas("train", 2, 9, "4"))},
		"a gang that fits":        {pending: asGang(2, pendingReplicas("train", 2, 9, "4")), fits: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s, gone := offline(t, row.pending...), row.pending[len(row.pending)-1]
				if !row.fits {
					s.addPods(fixture.PodOn("a", "batch-a", 1, "cpu", "4"), fixture.PodOn("b", "batch-b", 1, "cpu", "4"))
				}
				r := s.serveSlowly(func(_ action, pod string) int {
					if pod == gone.Name {
						return http.StatusNotFound
					}
					return http.StatusOK
				})
				s.runFor(t, 30*time.Second)
				if len(r[deletes]) > 0 || len(r[binds]) > 0 {
					t.Errorf("the evictions are %v and the bindings %v, want none", r[deletes], r[binds])
				}

				s.tracker.OnDelete(gone)
				s.runFor(t, time.Second)
				if nominees := s.nominees(); len(nominees) > 0 {
					t.Errorf("once the informer has caught up, the nominees are %v", nominees)
				}
			})
		})
	}
}
