package simulate_test

import (
	"fmt"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/simulate"
)

// Both replicas of web have to go, and their PDB keeps one. The world has no Budget of its own.
func TestTheMinAvailableOfTheClustersPDBIsJudged(t *testing.T) {
	web := map[string]string{"app": "web"}
	state := preemption.ClusterState{DisruptionBudgets: []*preemption.PodDisruptionBudget{
		{Name: "web", Selector: &preemption.Selector{MatchLabels: web}, MinAvailable: &preemption.Amount{Value: 1}},
	}}
	var pending []*preemption.Pod
	for i := range 2 {
		node, cpu := fmt.Sprint("n", i), preemption.Resources{preemption.CPU: 1}
		state.Nodes = append(state.Nodes, &preemption.Node{Name: node, Allocatable: cpu})
		state.Pods = append(state.Pods, &preemption.Pod{Name: fmt.Sprint("web-", i), NodeName: node, Labels: web, Requests: cpu})
		pending = append(pending, &preemption.Pod{Name: fmt.Sprint("urgent-", i), Priority: 1, Requests: cpu})
	}
	r, err := simulate.Run(t.Context(), simulate.World{Cluster: fixture.NewCluster(t, state), Pending: pending})
	if err != nil {
		t.Fatal(err)
	}
	if len(r.Violations) != 1 || len(r.Broken) != 1 || r.Broken[0].Shortfall != 1 {
		t.Errorf("the violations are %v and the broken PDBs %+v, want one that lacks one pod", r.Violations, r.Broken)
	}
}

// The single pod gets the free room if it outranks the gang's lowest member, or the priority that the gang states.
func TestAGangIsQueuedByItsLowestMemberOrItsOwnPriority(t *testing.T) {
	cpu := preemption.Resources{preemption.CPU: 1}
	for stated, lowest := range map[int32]int32{0: 5, 5: 100} {
		members := []*preemption.Pod{{Name: "train-0", Priority: lowest, Requests: cpu}, {Name: "train-1", Priority: 100}}
		r, err := simulate.Run(t.Context(), simulate.World{
			Cluster: fixture.NewCluster(t, preemption.ClusterState{Nodes: []*preemption.Node{{Name: "n", Allocatable: cpu}}}),
			Pending: append(members, &preemption.Pod{Name: "ci", Priority: 10, Requests: cpu}),
			Gangs:   []*preemption.Gang{{Name: "train", Priority: stated, Members: members}},
		})
		if err != nil {
			t.Fatal(err)
		}
		if started := story(r, simulate.Placed); len(started) != 1 || !strings.Contains(started[0], "ci") {
			t.Errorf("with a stated priority of %d: %q; want only ci to start", stated, started)
		}
	}
}

// The gang's members outrank the single pod, so they get the free room and nobody is evicted.
func TestAGangWithoutAPriorityIsQueuedByItsMembers(t *testing.T) {
	cpu := preemption.Resources{preemption.CPU: 1}
	member := &preemption.Pod{Name: "train-0", Priority: 100, Requests: cpu}
	r, err := simulate.Run(t.Context(), simulate.World{
		Cluster: fixture.NewCluster(t, preemption.ClusterState{Nodes: []*preemption.Node{{Name: "n", Allocatable: cpu}}}),
		Pending: []*preemption.Pod{{Name: "ci", Priority: 10, Requests: cpu}, member},
		Gangs:   []*preemption.Gang{{Name: "train", Members: []*preemption.Pod{member}}},
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(r.Preemptions) > 0 {
		t.Errorf("the preemptions are %+v, want none", r.Preemptions)
	}
}
