package main

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption/internal/testkit/controlplane"
)

// These are the parts of the soak test that judge waste.

// besiege fills a node with replicas of a scheduler. Their PDB allows exactly these evictions, and their
// replacements have no other node. It returns a function that replaces the evicted ones and counts them.
func (s *soak) besiege(victims int, scheduler string) (replace func() (evicted int)) {
	s.node("besieged", victims)
	s.node("aside", 1)
	old := podSpec{name: "web-aside", node: "aside", priority: 10, cpu: 1, labels: web, scheduler: scheduler, started: time.Unix(1e9, 0)}
	s.pod(old)
	for i := range victims {
		old.name, old.node = fmt.Sprint("web-", i), "besieged"
		s.pod(old)
	}
	s.pdb("web", web, victims+1, 1)
	replaced := 0
	return func() int {
		for range victims + 1 - len(s.names("web", func(p v1.Pod) bool { return p.DeletionTimestamp == nil })) {
			s.pod(podSpec{name: fmt.Sprint("web-new-", replaced), priority: 10, cpu: 1, labels: web, scheduler: scheduler})
			replaced++
		}
		return replaced
	}
}

// siege has a preemptor need a node with twelve pods. Evictions meet a flaky webhook and a busy API server,
// and SIGTERM cuts one off. Twelve evictions have to do.
func (s *soak) siege() {
	const victims, cutOffAt = 12, 7
	replace := s.besiege(victims, schedulerName)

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

	s.await("the besieged preemptor to run", func() bool {
		if cutOff.Swap(false) {
			s.restart((*controlplane.Process).Stop)
		}
		pods := s.kubelet()
		if evicted := replace(); evicted > victims {
			s.t.Fatalf("%d evictions for a preemptor that needs %d", evicted, victims)
		}
		return slices.ContainsFunc(pods, func(p v1.Pod) bool { return p.Name == "urgent" && running(p) })
	})
	s.scheduler.Stop()
	s.empty()
}

// overtake has a higher pod arrive during the second of eight evictions, after which the preemptor cannot
// fit. The pod is bound to the node if one is given, and otherwise preempts there. The round has to stop.
func (s *soak) overtake(node string) {
	const victims, overtakenAt = 8, 2
	replace := s.besiege(victims, schedulerName)
	var requests atomic.Int32
	arrived, arrive := context.WithCancel(s.t.Context())
	defer arrive()
	s.onDelete.Store(new(func(w http.ResponseWriter, _ string, forward func(http.ResponseWriter)) {
		if requests.Add(1) == overtakenAt {
			<-arrived.Done()
		}
		forward(w)
	}))
	s.restart((*controlplane.Process).Stop)
	s.pod(podSpec{name: "urgent", priority: 100, cpu: victims})
	s.await("the middle of the round", func() bool { return requests.Load() >= overtakenAt })

	s.pod(podSpec{name: "higher", node: node, priority: 200, cpu: 1})
	s.await("the higher pod to claim the node", func() bool {
		return len(s.names("higher", func(p v1.Pod) bool { return running(p) || p.Status.NominatedNodeName != "" })) > 0
	})
	// The scheduler's informer has the events of pods in order, so it has seen the claim once it has seen this.
	s.pod(podSpec{name: "marker", priority: 10, cpu: victims + 1})
	s.awaitHeld("marker", "Insufficient cpu")
	arrive()

	s.awaitHeld("urgent", "preemption: 0/2 nodes are available") // its round is over, and nothing helps
	most := overtakenAt
	if node == "" { // the higher pod may choose a victim of its own
		most++
	}
	if evicted := replace(); evicted > most {
		s.t.Errorf("%d evictions although a higher pod had taken the node, want at most %d", evicted, most)
	}
	s.scheduler.Stop()
	s.empty()
}

// refill has the stock scheduler place the replicas, so it sends each replacement back to the node. Every
// second eviction fails. The preemptor's delay has to grow before it has evicted as many as it needs twice.
func (s *soak) refill() {
	const victims, other = 8, "other-scheduler"
	replace := s.besiege(victims, other)
	config := sample(s.t, "schedulerName: "+schedulerName, "schedulerName: "+other)
	stock := s.start(s.Binary("kube-scheduler"), config[:strings.Index(config, "  plugins:")], "--leader-elect=false")
	s.pod(podSpec{name: "marker", priority: 10, scheduler: other})
	s.awaitRunning("marker", 1)

	var requests atomic.Int32
	s.onDelete.Store(new(func(w http.ResponseWriter, _ string, forward func(http.ResponseWriter)) {
		if requests.Add(1)%2 == 0 {
			failAsWebhook(w)
		} else {
			forward(w)
		}
	}))
	s.restart((*controlplane.Process).Stop)
	s.pod(podSpec{name: "urgent", priority: 100, cpu: victims})
	const reason = "backing off for 20s because a pod of scheduler " + other
	s.await("the preemptor's delay to grow", func() bool {
		s.kubelet()
		if evicted := replace(); evicted > 2*victims {
			s.t.Fatalf("%d evictions of %d replicas, and the preemptor's delay has not grown", evicted, victims)
		}
		return len(s.names("urgent", func(p v1.Pod) bool { return strings.Contains(fmt.Sprint(p.Status.Conditions), reason) })) > 0
	})
	s.awaitEvent("urgent", "Let one scheduler place all pods")
	stock.Stop()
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
