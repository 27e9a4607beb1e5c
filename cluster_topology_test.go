package preemption

import (
	"fmt"
	"sync"
	"testing"
)

// Each pod selects one node by a key of its own, so the index starts again while other decisions read it. Run it with -race.
func TestEverNewNodeKeysRace(t *testing.T) {
	const keys, deciders = 3 * mostNodeKeys, 4
	s := workload{nodes: 10, pods: 8}.state(benchSeed)
	for _, n := range s.Nodes {
		n.Labels = map[string]string{}
	}
	for i := range keys {
		s.Nodes[i%len(s.Nodes)].Labels[fmt.Sprint("dataset-", i)] = "cached"
	}
	c := gpuCluster(t, s)
	var all sync.WaitGroup
	for first := range deciders {
		all.Go(func() {
			for i := first; i < keys; i += deciders {
				want := s.Nodes[i%len(s.Nodes)]
				p := asking(0, 0)
				p.Priority, p.Requests = 1e9, Resources{CPU: want.Allocatable[CPU]}
				p.NodeSelector = map[string]string{fmt.Sprint("dataset-", i): "cached"}
				r, err := new(Evaluator).Preempt(t.Context(), c, p)
				if err != nil || r.Node != want {
					t.Errorf("key %d: the result is %v and the error %v, want the node %s", i, r, err, want)
					return
				}
			}
		})
	}
	all.Wait()
	if kept := len(c.topology.domains); kept == 0 || kept > mostNodeKeys {
		t.Errorf("the index has %d keys, want 1 to %d", kept, mostNodeKeys)
	}
}

// Building the index reads every node, which takes hundreds of times as long as such a decision.
func TestPodThatFitsAtOnceBuildsNoIndex(t *testing.T) {
	s := workload{nodes: 200, pods: 8}.state(benchSeed)
	s.Pods = nil
	s.Nodes[5].Labels = map[string]string{"pool": "gpu"}
	c, p := gpuCluster(t, s), asking(1, 1)
	p.NodeSelector = map[string]string{"pool": "gpu"}
	r, err := new(Evaluator).Preempt(t.Context(), c, p)
	if err != nil || r.Outcome != OutcomeFits || len(c.topology.domains) > 0 {
		t.Errorf("the result is %v and the error %v, with %d indexed keys; want a fit and none", r, err, len(c.topology.domains))
	}
}
