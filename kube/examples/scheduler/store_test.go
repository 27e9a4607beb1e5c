package main

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"example.com/preemption/kube/internal/fixture"
)

// A store is a scheduler with an API server that keeps the statuses and versions of pods. It needs a synctest bubble,
// in which each request takes 20 ms, even that for an event.
type store struct {
	*scheduler
	lag    time.Duration                  // of the informer
	status func(a action, pod string) int // it may fail a request

	pods              map[string]*v1.Pod
	requests          int
	begun             time.Time
	boundAt, markedAt map[string]time.Duration // since begun; a pod is marked by its first condition
}

// newStore has three nodes of 4 cpus, of which one takes 2,000 pods.
func newStore(t *testing.T, pods ...*v1.Pod) *store {
	s := &store{
		scheduler: offline(t), status: accept, begun: time.Now(),
		pods: map[string]*v1.Pod{}, boundAt: map[string]time.Duration{}, markedAt: map[string]time.Duration{},
	}
	s.name = v1.DefaultSchedulerName
	s.clientset = kubernetes.NewForConfigOrDie(&rest.Config{Transport: s, QPS: -1})
	s.tracker.OnAdd(fixture.NodeWith("c", "cpu", "4", "pods", "2000"), false)
	s.put(pods...)
	return s
}

// put stores a new version of each pod.
func (s *store) put(pods ...*v1.Pod) {
	for _, pod := range pods {
		stored := pod.DeepCopy()
		stored.ResourceVersion += "1"
		s.pods[pod.Name] = stored
		if s.lag == 0 {
			s.addPods(stored)
		} else {
			time.AfterFunc(s.lag, func() { s.addPods(stored) })
		}
	}
}

func (s *store) RoundTrip(r *http.Request) (*http.Response, error) {
	time.Sleep(20 * time.Millisecond)
	s.requests++
	if !strings.Contains(r.URL.Path, "/pods/") {
		return respond(http.StatusOK, struct{}{})
	}
	a, name := actionOf(r)
	code := s.status(a, name)
	if code == http.StatusOK && a == binds {
		s.boundAt[name] = time.Since(s.begun)
	}
	if code == http.StatusOK && a == patches {
		code = s.patch(name, r)
	}
	return respond(code, struct{}{})
}

func (s *store) patch(name string, r *http.Request) int {
	old, patched := s.pods[name], s.pods[name].DeepCopy()
	if err := json.NewDecoder(r.Body).Decode(patched); err != nil {
		return http.StatusBadRequest
	}
	if patched.ResourceVersion != old.ResourceVersion {
		return http.StatusConflict
	}
	if len(old.Status.Conditions) == 0 && len(patched.Status.Conditions) > 0 {
		s.markedAt[name] = time.Since(s.begun)
	}
	s.put(patched)
	return http.StatusOK
}

func (s *store) reasonOf(pod *v1.Pod) string {
	conditions := s.pods[pod.Name].Status.Conditions
	if len(conditions) == 0 {
		return ""
	}
	return conditions[0].Message
}

// openNode adds a node of 4 cpus, or uncordons it.
func (s *store) openNode(name string) {
	s.tracker.OnAdd(fixture.NodeWith(name, "cpu", "4", "pods", "9"), false)
}
