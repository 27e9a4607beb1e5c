package simulate_test

import (
	"fmt"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/simulate"
)

// Both replicas of web have to go, and their PDB in the cluster keeps one. A limit in the world's Budget replaces that.
func TestTheMinAvailableOfTheClustersPDBIsJudged(t *testing.T) {
	web := map[string]string{"app": "web"}
	pdb := &preemption.PodDisruptionBudget{Name: "web", Selector: &preemption.Selector{MatchLabels: web}, MinAvailable: &preemption.Amount{Value: 1}}
	state := preemption.ClusterState{DisruptionBudgets: []*preemption.PodDisruptionBudget{pdb}}
	var pending []*preemption.Pod
	for i := range 2 {
		node, cpu := fmt.Sprint("n", i), preemption.Resources{preemption.CPU: 1}
		state.Nodes = append(state.Nodes, &preemption.Node{Name: node, Allocatable: cpu})
		state.Pods = append(state.Pods, &preemption.Pod{Name: fmt.Sprint("web-", i), NodeName: node, Labels: web, Requests: cpu})
		pending = append(pending, &preemption.Pod{Name: fmt.Sprint("urgent-", i), Priority: 1, Requests: cpu})
	}
	two := &preemption.Amount{Value: 2}
	for name, row := range map[string]struct {
		budgets []simulate.Budget
		lacking int
	}{
		"no Budget":                {nil, 1},
		"a Budget without a limit": {[]simulate.Budget{{PodDisruptionBudget: pdb}}, 1},
		"both have to stay":        {[]simulate.Budget{{PodDisruptionBudget: pdb, MinAvailable: two}}, 2},
		"both may go":              {[]simulate.Budget{{PodDisruptionBudget: pdb, MaxUnavailable: two, Expected: 2}}, 0},
	} {
		w, lacking, seen := simulate.World{Cluster: fixture.NewCluster(t, state), Pending: pending, Budgets: row.budgets}, 0, 0
		w.Hooks.Decided = func(d simulate.Decision) error {
			if len(d.Result.Delete) > 0 {
				seen += d.Result.Violations
			}
			return nil
		}
		r := mustRun(t, w)
		for _, b := range r.Broken {
			lacking += b.Shortfall
		}
		if len(r.Violations) != row.lacking || lacking != row.lacking || seen != row.lacking {
			t.Errorf("%s: the violations are %v, of which the scheduler saw %d, and %d pods lack; want %d", name, r.Violations, seen, lacking, row.lacking)
		}
	}
}

// The single pod gets the free room if it outranks the gang's lowest member, or the priority that the gang states.
func TestAGangIsQueuedByItsLowestMemberOrItsOwnPriority(t *testing.T) {
	cpu := preemption.Resources{preemption.CPU: 1}
	for stated, lowest := range map[int32]int32{0: 5, 5: 100} {
		members := []*preemption.Pod{{Name: "train-0", Priority: 100}, {Name: "train-1", Priority: lowest, Requests: cpu}}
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
