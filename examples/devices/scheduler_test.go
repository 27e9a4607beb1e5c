package main

import (
	"testing"

	"example.com/preemption"
)

// withNominee returns a scheduler for two GPUs. The first is empty, and the second is 60% used.
func withNominee(t *testing.T, nominee *preemption.Pod) *scheduler {
	nominee.NominatedNode = "node"
	cluster, err := preemption.NewCluster(preemption.ClusterState{
		Nodes: []*preemption.Node{newNode("node", machine{{0, 1}})},
		Pods:  []*preemption.Pod{running("notebook", 50, share(60), 1, 0), nominee},
	})
	if err != nil {
		t.Fatal(err)
	}
	return &scheduler{cluster, preemption.Evaluator{Filters: filters()}}
}

func wantBound(t *testing.T, s *scheduler, devices string, pods ...*preemption.Pod) {
	t.Helper()
	victims, err := cycle(t.Context(), s, pods)
	if err != nil || len(victims) > 0 {
		t.Fatalf("%v evict %v, with error %v", pods, victims, err)
	}
	for _, p := range pods {
		if now := s.latest(p); now.NodeName == "" || held(now).String() != devices {
			t.Errorf("%s is on %q with %q, want %s", p, now.NodeName, held(now), devices)
		}
	}
}

// An autoscaler can nominate a pod too, at any time.
func TestNomineeWithoutADeviceGetsOne(t *testing.T) {
	serve := newPod("serve", 100, share(70))
	wantBound(t, withNominee(t, serve), "70% of GPU 0", serve)
}

func TestHigherGangLeavesANomineeItsGPU(t *testing.T) {
	serve := newPod("serve", 100, share(90))
	s := withNominee(t, serve)
	if err := s.start(); err != nil {
		t.Fatal(err)
	}
	wantBound(t, s, "20% of GPU 1", newPod("worker-0", 200, share(20)), newPod("worker-1", 200, share(20)))
	wantBound(t, s, "90% of GPU 0", serve)
}
