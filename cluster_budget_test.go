package preemption_test

import (
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// The PDB covers only the group's pod on the small node, but it decides what the group costs on the large one too.
func TestGroupFollowsItsPDBOnAllNodes(t *testing.T) {
	cpu := func(n int64) preemption.Resources {
		return preemption.Resources{preemption.CPU: n, preemption.PodCount: 110}
	}
	request := func(n int64) preemption.Resources { return preemption.Resources{preemption.CPU: n} }
	labels := map[string]string{"role": "leader"}
	pdb := preemption.PodDisruptionBudget{Name: "leader", Selector: &preemption.Selector{MatchLabels: labels}}
	c := fixture.NewCluster(t, preemption.ClusterState{
		Nodes: []*preemption.Node{{Name: "other", Allocatable: cpu(4)}, {Name: "small", Allocatable: cpu(1)}, {Name: "large", Allocatable: cpu(4)}},
		Pods: []*preemption.Pod{
			{Name: "web", NodeName: "other", Priority: 5, Requests: request(4)},
			{Name: "leader", NodeName: "small", Group: "job", Labels: labels, Requests: request(1)},
			{Name: "worker", NodeName: "large", Group: "job", Requests: request(4)},
		},
		PodGroups:         []*preemption.PodGroup{{Name: "job", DisruptionMode: preemption.DisruptAll}},
		DisruptionBudgets: []*preemption.PodDisruptionBudget{&pdb},
	})
	for _, allowed := range []int32{0, 1, 0} {
		updated := pdb
		updated.Allowed = allowed
		if err := c.SetBudget(&updated); err != nil {
			t.Fatal(err)
		}
		r, err := new(preemption.Evaluator).Preempt(t.Context(), c, &preemption.Pod{Name: "new", Priority: 10, Requests: request(4)})
		if err != nil {
			t.Fatal(err)
		}
		if want := []string{"other", "large"}[allowed]; r.Node == nil || r.Node.Name != want {
			t.Errorf("while the PDB allows %d, the node is %v, want %s", allowed, r.Node, want)
		}
		if err := preemption.CheckEngine(c); err != nil {
			t.Error(err)
		}
	}
}
