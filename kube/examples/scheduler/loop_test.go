package main

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption/kube/internal/fixture"
)

// An eviction is a deletion that the API server has accepted.
type eviction struct {
	pod   string
	after time.Duration
}

// firstEviction runs the scheduler's loop for at most ten minutes, in a synctest bubble. Its API server answers the
// deletion of a pod with the HTTP status of the function, and accepts all other requests.
func (s *scheduler) firstEviction(t *testing.T, deletion func(pod string) int) (first eviction) {
	start := time.Now()
	ctx, stop := context.WithTimeout(t.Context(), 10*time.Minute)
	defer stop()
	s.serve(func(a action, pod string) int {
		if a != deletes && a != rehearses {
			return http.StatusOK
		}
		code := deletion(pod)
		if a == deletes && code == http.StatusOK {
			first = eviction{pod, time.Since(start)}
			stop()
		}
		return code
	})
	s.run(ctx)
	return first
}

func TestSevenDeniedPodsAreEachTriedOnce(t *testing.T) {
	// Authorization answers with 403, a webhook with 400 and an admission policy with 422, unless they choose otherwise.
	for _, denial := range []int{http.StatusForbidden, http.StatusBadRequest, http.StatusUnprocessableEntity} {
		synctest.Test(t, func(t *testing.T) {
			pods := []*v1.Pod{fixture.PodOn("b", "other", 1, "cpu", "4"), fixture.PodOn("a", "db", 9, "cpu", "500m"), fixture.PodOn("", "urgent", 9, "cpu", "500m")}
			for i := range 7 {
				pods = append(pods, fixture.PodOn("a", fmt.Sprint("guarded-", i), 0, "cpu", "500m"))
			}
			denials := 0
			got := offline(t, pods...).firstEviction(t, func(pod string) int {
				if pod == "other" {
					return http.StatusOK
				}
				denials++
				return denial
			})
			if got.pod != "other" || denials != 7 {
				t.Errorf("status %d: %+v after %d denials, want the other pod after 7", denial, got, denials)
			}
		})
	}
}

func TestLastReplicaSurvivesAMinuteOfFailures(t *testing.T) {
	for _, failure := range []int{http.StatusInternalServerError, http.StatusTooManyRequests, http.StatusGatewayTimeout} {
		synctest.Test(t, func(t *testing.T) {
			pods := []*v1.Pod{fixture.PodOn("", "urgent", 9, "cpu", "1")}
			for i := range 4 {
				pods = append(pods, replica("a", "search", fmt.Sprint(i), "1"), replica("b", fmt.Sprint("single-", i), "", "1"))
			}
			recovers := time.Now().Add(time.Minute)
			got := offline(t, pods...).firstEviction(t, func(string) int {
				if time.Now().Before(recovers) {
					return failure
				}
				return http.StatusOK
			})
			if !strings.HasPrefix(got.pod, "search") || got.after > time.Minute+retry+pause {
				t.Errorf("status %d: %+v, want a replica of search as soon as the minute is over", failure, got)
			}
		})
	}
}

// Every 25 seconds the old pod on node b is gone, another pod has taken its room, and that one is deleted in turn.
func TestWaitsEndSeventySecondsAfterThePodsArrival(t *testing.T) {
	alone := fixture.PodOn("", "urgent", 9, "cpu", "4")
	for _, urgent := range []*v1.Pod{alone, member(alone.DeepCopy(), 1)} {
		synctest.Test(t, func(t *testing.T) {
			s := patient(t, fixture.PodOn("a", "batch", 1, "cpu", "4"), oldPod("b", "4"), urgent)
			go func() {
				for {
					select {
					case <-t.Context().Done():
						return
					case <-time.After(25 * time.Second):
						s.tracker.OnAdd(oldPod("b", "4"), false)
					}
				}
			}()
			got := s.firstEviction(t, func(string) int { return http.StatusOK })
			if limit := 70 * time.Second; got.pod != "batch" || got.after < limit || got.after > limit+retry+pause {
				t.Errorf("labels %v: %+v, want the batch pod after %v", urgent.Labels, got, limit)
			}
		})
	}
}

// The pod needs a whole node, and web is the first victim on each.
func TestDeniedVictimCostsNoOther(t *testing.T) {
	for status, want := range map[int]string{http.StatusForbidden: "", http.StatusInternalServerError: "", http.StatusNotFound: "web-a"} {
		alone := fixture.PodOn("", "urgent", 9, "cpu", "4")
		for _, urgent := range []*v1.Pod{alone, member(alone.DeepCopy(), 1)} {
			synctest.Test(t, func(t *testing.T) {
				s := offline(t, urgent, fixture.PodOn("a", "web-a", 1, "cpu", "2"), fixture.PodOn("a", "guarded-a", 0, "cpu", "2"),
					fixture.PodOn("b", "web-b", 2, "cpu", "2"), fixture.PodOn("b", "guarded-b", 0, "cpu", "2"))
				got := s.firstEviction(t, func(pod string) int {
					if strings.HasPrefix(pod, "guarded") {
						return status
					}
					return http.StatusOK
				})
				if got.pod != want {
					t.Errorf("status %d, labels %v: %+v, want %q", status, urgent.Labels, got, want)
				}
			})
		}
	}
}

// The deletion of the second of three members fails, although its dry run has passed.
func TestNoGangStaysHalfEvicted(t *testing.T) {
	for failures, want := range map[int]string{1: "[m0 m1 m2]", 1000: "[m0 m2]"} {
		synctest.Test(t, func(t *testing.T) {
			pods := []*v1.Pod{fixture.PodOn("", "urgent", 9, "cpu", "4"), member(fixture.PodOn("a", "m0", 1, "cpu", "4"), 3),
				member(fixture.PodOn("b", "m1", 1, "cpu", "2"), 3), member(fixture.PodOn("b", "m2", 1, "cpu", "2"), 3)}
			for _, pod := range pods {
				pod.Spec.SchedulerName = v1.DefaultSchedulerName
			}
			s := offline(t, pods...)
			var evicted []string
			s.serve(func(a action, pod string) int {
				if a == deletes && pod == "m1" && failures > 0 {
					failures--
					s.tracker.OnDelete(pods[0]) // nobody needs the room any more
					s.tracker.OnDelete(pods[1]) // and no member shows that the gang is broken
					return http.StatusGatewayTimeout
				}
				if a == deletes {
					evicted = append(evicted, pod)
				}
				return http.StatusOK
			})
			s.runFor(t, 2*retry)
			slices.Sort(evicted)
			if fmt.Sprint(evicted) != want {
				t.Errorf("evicted %v, want %s", evicted, want)
			}
		})
	}
}
