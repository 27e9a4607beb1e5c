package simulate_test

import (
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/simulate"
)

func TestPodIsReadyOnceItHasStarted(t *testing.T) {
	pod := func(name, node string) *preemption.Pod {
		return &preemption.Pod{Namespace: "a", Name: name, NodeName: node, NotReady: true, Owner: preemption.Owner{Kind: "ReplicaSet", Name: name}}
	}
	cluster, err := preemption.NewCluster(preemption.ClusterState{
		Nodes: []*preemption.Node{{Name: "n1", Allocatable: preemption.Resources{preemption.PodCount: 9}}},
		Pods:  []*preemption.Pod{pod("crashing", "n1"), pod("deleted", "n1"), pod("obstructed", ""), pod("pending", ""), pod("starting", "n1")},
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		startUp, at time.Duration
		unready     []string
	}{
		{0, 0, []string{"crashing", "obstructed"}},
		{time.Minute, time.Second, []string{"crashing", "deleted~2", "obstructed", "pending", "starting"}},
		{time.Minute, time.Minute, []string{"crashing", "obstructed"}},
	} {
		s, err := simulate.New(simulate.World{
			Cluster:   cluster,
			Deletions: []simulate.Deletion{{Namespace: "a", Name: "deleted"}},
			Healthy:   func(*preemption.Pod) time.Duration { return c.startUp },
			Condition: func(p *preemption.Pod) simulate.Condition {
				return map[string]simulate.Condition{"crashing": simulate.Unready, "starting": simulate.Starting}[p.Name]
			},
			Hooks: simulate.Hooks{Obstacle: func(p *preemption.Pod, _ string) string {
				return map[string]string{"obstructed": "its disk is held"}[p.Name]
			}},
		})
		if err != nil {
			t.Fatal(err)
		}
		if err := s.Until(t.Context(), c.at); err != nil {
			t.Fatal(err)
		}
		var unready []string
		for _, p := range s.Cluster().State().Pods {
			if p.NotReady {
				unready = append(unready, p.Name)
			}
		}
		slices.Sort(unready)
		if !slices.Equal(unready, c.unready) {
			t.Errorf("at %v of a start-up of %v: %v are unready, want %v", c.at, c.startUp, unready, c.unready)
		}
	}
}
