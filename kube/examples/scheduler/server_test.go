package main

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"

	"example.com/preemption/kube/internal/fixture"
)

// An action is what a request does to a pod.
type action int

const (
	reads action = iota
	patches
	binds
	rehearses
	deletes
)

func actionOf(r *http.Request) (action, string) {
	parent, last := path.Split(r.URL.Path)
	switch {
	case last == "status":
		return patches, path.Base(parent)
	case last == "binding":
		return binds, path.Base(parent)
	case isDryRun(r):
		return rehearses, last
	case r.Method == http.MethodDelete:
		return deletes, last
	}
	return reads, last
}

func isDryRun(r *http.Request) bool {
	if r.Method != http.MethodDelete {
		return false
	}
	body, err := r.GetBody()
	if err != nil {
		return false
	}
	var options metav1.DeleteOptions
	data, err := io.ReadAll(body)
	return err == nil && runtime.DecodeInto(scheme.Codecs.UniversalDeserializer(), data, &options) == nil && len(options.DryRun) > 0
}

// serve gives the scheduler an API server that stores nothing. The function gives the HTTP status for each request about a pod.
func (s *scheduler) serve(status func(a action, pod string) int) {
	server := roundTripper(func(r *http.Request) (*http.Response, error) {
		code, body := http.StatusOK, any(struct{}{})
		if strings.Contains(r.URL.Path, "/pods/") {
			a, pod := actionOf(r)
			code, body = status(a, pod), fixture.PodOn("", pod, 0)
		}
		return respond(code, body)
	})
	s.name, s.clientset = v1.DefaultSchedulerName, kubernetes.NewForConfigOrDie(&rest.Config{Transport: server, QPS: -1})
}

func respond(code int, body any) (*http.Response, error) {
	if code != http.StatusOK {
		body = metav1.Status{APIVersion: "v1", Kind: "Status", Status: metav1.StatusFailure, Code: int32(code)}
	}
	w := httptest.NewRecorder()
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(code)
	err := json.NewEncoder(w).Encode(body)
	return w.Result(), err
}

// runFor runs the scheduler's loop in a synctest bubble.
func (s *scheduler) runFor(t *testing.T, d time.Duration) {
	ctx, stop := context.WithTimeout(t.Context(), d)
	defer stop()
	s.run(ctx)
}
