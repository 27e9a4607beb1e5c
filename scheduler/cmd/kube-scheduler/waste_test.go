package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"time"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption/internal/testkit/controlplane"
)

// siege is the part of the soak test that judges waste. A preemptor needs a node with twelve pods, whose
// PDB allows exactly these evictions. Each victim gets a replacement that has no other node. Evictions
// meet a flaky webhook and a busy API server, and SIGTERM cuts one off. Twelve evictions have to do.
func (s *soak) siege() {
	const victims, cutOffAt = 12, 7
	s.node("besieged", victims)
	s.node("aside", 1)
	old := podSpec{name: "web-aside", node: "aside", priority: 10, cpu: 1, labels: web, started: time.Unix(1e9, 0)}
	s.pod(old)
	for i := range victims {
		old.name, old.node = fmt.Sprint("web-", i), "besieged"
		s.pod(old)
	}
	s.pdb("web", web, victims+1, 1)

	var requests atomic.Int32
	var cutOff atomic.Bool
	s.onDelete.Store(new(func(w http.ResponseWriter, pod string, forward func(http.ResponseWriter)) {
		switch n := requests.Add(1); {
		case n == cutOffAt:
			s.chargeOnly(pod, forward)
			s.scheduler.Terminate()
			cutOff.Store(true)
		case n%3 == 0:
			failAsWebhook(w)
		case n%5 == 0:
			throttle(w, "1")
		default:
			forward(w)
		}
	}))
	s.restart((*controlplane.Process).Stop)
	s.pod(podSpec{name: "urgent", priority: 100, cpu: victims})

	replaced := 0
	s.await("the besieged preemptor to run", func() bool {
		if cutOff.Swap(false) {
			s.restart((*controlplane.Process).Stop)
		}
		pods := s.kubelet()
		for range victims + 1 - len(s.names("web", func(p v1.Pod) bool { return p.DeletionTimestamp == nil })) {
			s.pod(podSpec{name: fmt.Sprint("web-new-", replaced), priority: 10, cpu: 1, labels: web})
			replaced++
		}
		if replaced > victims {
			s.t.Fatalf("%d evictions for a preemptor that needs %d", replaced, victims)
		}
		return slices.ContainsFunc(pods, func(p v1.Pod) bool { return p.Name == "urgent" && running(p) })
	})
	s.scheduler.Stop()
	s.empty()
}

// chargeOnly has the Eviction API charge the PDB and leave the pod, as it does when its client is gone.
func (s *soak) chargeOnly(pod string, forward func(http.ResponseWriter)) {
	_ = s.label(pod, fmt.Sprintf(`{"changed": "%d"}`, time.Now().UnixNano())) // the pod may be gone
	forward(httptest.NewRecorder())
}

func failAsWebhook(w http.ResponseWriter) {
	http.Error(w, `failed calling webhook "flaky": connection refused`, http.StatusInternalServerError)
}

func throttle(w http.ResponseWriter, seconds string) {
	w.Header().Set("Retry-After", seconds)
	http.Error(w, "too many requests", http.StatusTooManyRequests)
}
