package main

import (
	"fmt"
	"net/http"
	"slices"
	"testing"

	v1 "k8s.io/api/core/v1"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"

	"example.com/preemption/internal/testkit/controlplane"
)

// Exempt preemptors need the places of four replicas, whose PDB allows one eviction. A spare node has
// capacity for the replacements. The scheduler is killed after the second eviction.
func TestEvictionInTurn(t *testing.T) {
	const replicas = 4
	s := newSoak(t, 1)
	config := sample(t, append(slices.Clone(respected),
		"# violateBudgetsFromPriority: 2000000000", "violateBudgetsFromPriority: 100", "# evictInTurn", "evictInTurn")...)
	for name, nodes := range map[string]int{"on one node": 1, "spread": replicas} {
		t.Run(name, func(t *testing.T) {
			s.in(t)
			for i := range nodes {
				s.node(fmt.Sprint("n", i), 2*replicas/nodes)
			}
			for i := range replicas {
				s.pod(podSpec{name: fmt.Sprint("web-", i), node: fmt.Sprint("n", i%nodes), priority: 10, cpu: 2, labels: web})
				s.node(fmt.Sprint("spare", i), 1) // too small for a preemptor
			}
			s.pdb("web", web, replicas, replicas-1)
			s.onDelete.Store(new(func(w http.ResponseWriter, pod string, forward func(http.ResponseWriter)) {
				s.locked(func() { // so that no replacement becomes ready in between
					forward(w)
					ready := s.names("web", func(p v1.Pod) bool { return running(p) && podutil.IsPodReady(&p) })
					if len(ready) < replicas-1 {
						t.Errorf("after the eviction of %s only %v are ready", pod, ready)
					}
				})
			}))
			start := func() *controlplane.Process { return s.start("", config, "--leader-elect=false") }
			scheduler := start()
			for i := range nodes {
				s.pod(podSpec{name: fmt.Sprint("agent-", i), priority: 100, cpu: 2 * replicas / nodes})
			}

			evicted := 0
			s.await("the preemptors to run", func() bool {
				s.kubelet()
				if len(s.names("web", func(p v1.Pod) bool { return p.DeletionTimestamp == nil })) < replicas {
					evicted++
					if evicted == 2 {
						scheduler.Stop()
						scheduler = start()
					}
					s.pod(podSpec{name: fmt.Sprint("web-new-", evicted), priority: 10, cpu: 1, labels: web})
				}
				return len(s.names("agent", running)) == nodes
			})
			scheduler.Stop()
			if evicted != replicas {
				t.Errorf("%d evictions, want %d", evicted, replicas)
			}
		})
	}
}
