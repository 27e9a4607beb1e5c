package simulate_test

import (
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/simulate"
)

func TestNewlineInNodeName(t *testing.T) {
	node := &preemption.Node{Name: "n\nFORGED", Allocatable: preemption.Resources{preemption.PodCount: 1}}
	c, err := preemption.NewCluster(preemption.ClusterState{
		Nodes: []*preemption.Node{node},
		Pods:  []*preemption.Pod{{Name: "old", NodeName: node.Name}, {Name: "new", Priority: 1}},
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, obstacle := range []string{"", "a disk\nFORGED"} {
		hooks := simulate.Hooks{Obstacle: func(*preemption.Pod, string) string { return obstacle }}
		_, r := churn(t, simulate.World{Cluster: c, Hooks: hooks})
		var text strings.Builder
		if err := r.WriteTimeLine(&text); err != nil {
			t.Fatal(err)
		}
		if err := r.WriteSummary(t.Context(), &text); err != nil {
			t.Fatal(err)
		}
		if got := text.String(); strings.Contains(got, "\nFORGED") || !strings.Contains(got, `n\nFORGED`) {
			t.Errorf("a name breaks a line:\n%s", got)
		}
	}
}
