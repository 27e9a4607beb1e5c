package simulate_test

import (
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/simulate"
)

func TestObstacle(t *testing.T) {
	cluster, err := preemption.NewCluster(preemption.ClusterState{
		Nodes: []*preemption.Node{{Name: "n1", Allocatable: preemption.Resources{preemption.PodCount: 9}}},
		Pods:  []*preemption.Pod{{Namespace: "a", Name: "holder", NodeName: "n1"}, {Namespace: "a", Name: "second"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	held := true
	s, err := simulate.New(simulate.World{
		Cluster: cluster, Departures: []simulate.Departure{{At: time.Minute, Namespace: "a", Name: "holder"}},
		Hooks: simulate.Hooks{
			Obstacle: func(*preemption.Pod, string) string {
				if held {
					return "the disk is held"
				}
				return ""
			},
			Remove: func(*preemption.Pod) error {
				held = false
				return nil
			},
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	at := func(when time.Duration) simulate.PodReport {
		if err := s.Until(t.Context(), when); err != nil {
			t.Fatal(err)
		}
		pods := s.Report().Pods
		return pods[slices.IndexFunc(pods, func(p simulate.PodReport) bool { return p.Pod.Name == "second" })]
	}
	if p := at(time.Second); p.State != simulate.Pending || !p.Bound || p.Node != "n1" || p.Reason != "the disk is held" {
		t.Errorf("while the holder runs: %+v", p)
	}
	if p := at(time.Hour); p.State != simulate.Running || p.Bound {
		t.Errorf("once it is gone: %+v", p)
	}
}
