package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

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
	server := roundTripper(func(r *http.Request) (*http.Response, error) {
		name := path.Base(strings.TrimSuffix(r.URL.Path, "/status"))
		code, body := http.StatusOK, any(fixture.PodOn("", name, 0))
		if r.Method == http.MethodDelete {
			code = deletion(name)
			body = metav1.Status{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Status"}, Status: metav1.StatusFailure, Code: int32(code)}
		}
		if r.Method == http.MethodDelete && code == http.StatusOK {
			first, body = eviction{name, time.Since(start)}, struct{}{}
			stop()
		}
		w := httptest.NewRecorder()
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(code)
		err := json.NewEncoder(w).Encode(body)
		return w.Result(), err
	})
	s.name, s.clientset = v1.DefaultSchedulerName, kubernetes.NewForConfigOrDie(&rest.Config{Transport: server})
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
			s := offline(t, fixture.PodOn("a", "batch", 1, "cpu", "4"), oldPod("b", "4"), urgent)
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
