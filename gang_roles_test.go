package preemption_test

import (
	"context"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/site"
)

// For a large gang of several roles, BestPlacement must not place hundreds of members one by one. That would take seconds.

// jobInOneRack returns a full cluster of 300 racks with one empty CPU node, and 128 workers that need a whole rack. With
// a launcher, the gang also needs that CPU node.
func jobInOneRack(withLauncher bool) (*preemption.ClusterState, *preemption.Gang) {
	s := site.Site{Seed: 1, Nodes: 4800, NodesPerRack: 16}
	state, g := s.State(), s.Gang(site.Equal, 128, 1)
	for _, p := range state.Pods {
		p.Priority, p.Owner = 10, preemption.Owner{Kind: "ReplicaSet", Name: "web"}
	}
	workers := &preemption.Selector{MatchLabels: map[string]string{"job": "train"}}
	for _, m := range g.Members {
		m.Constraints = &preemption.Constraints{PodAffinity: []preemption.PodAffinityTerm{{TopologyKey: "rack", Selector: workers}}}
	}
	state.Nodes = append(state.Nodes, &preemption.Node{
		Name: "cpu", Labels: map[string]string{"rack": "cpu"}, Allocatable: preemption.Resources{preemption.CPU: 4000, preemption.PodCount: 110},
	})
	if withLauncher {
		g.Members = slices.Insert(g.Members, 0, &preemption.Pod{
			Namespace: g.Namespace, Name: "launcher", Priority: g.Priority,
			Requests: preemption.Resources{preemption.CPU: 4000}, NodeSelector: map[string]string{"rack": "cpu"},
		})
	}
	return &state, g
}

// stepsForJobInOneRack returns the steps and the number of victims of BestPlacement.
func stepsForJobInOneRack(t *testing.T, withLauncher bool) (steps int64, victims int) {
	state, g := jobInOneRack(withLauncher)
	effort := preemption.GangEffortAt(0)
	r, err := effort.PreemptGroup(strictContext(t), new(preemption.Evaluator), fixture.NewCluster(t, *state), g, preemption.BestPlacement{})
	if err != nil {
		t.Fatal(err)
	}
	return effort.AllSteps(), len(r.Delete)
}

func TestLauncherOutsideTheRackAddsFewSteps(t *testing.T) {
	alone, victimsAlone := stepsForJobInOneRack(t, false)
	both, victims := stepsForJobInOneRack(t, true)
	if both > 3*alone || victims != victimsAlone {
		t.Errorf("with a launcher it takes %d steps for %d victims, and without one %d for %d", both, victims, alone, victimsAlone)
	}
}

// A stepDeadline ends once the first pass of a decision has taken so many steps.
type stepDeadline struct {
	context.Context
	effort *preemption.GangEffort
	steps  int64
}

func (d stepDeadline) Err() error {
	if d.effort.AllSteps() > d.steps {
		return context.DeadlineExceeded
	}
	return nil
}

func TestDeadlineLeavesTimeToSpareLastReplicas(t *testing.T) {
	state, g := jobInOneRack(true)
	decide := func(e *preemption.Evaluator) *preemption.GangResult {
		effort := preemption.GangEffortAt(0)
		ctx := stepDeadline{strictContext(t), effort, preemption.GangSteps / 4}
		r, err := effort.PreemptGroup(ctx, e, fixture.NewCluster(t, *state), g, preemption.BestPlacement{})
		if err != nil || r.Outcome != preemption.OutcomePreempt {
			t.Fatalf("there is no plan: %v", err)
		}
		return r
	}

	// Each victim of the cheapest plan becomes the last replica of a service.
	cheapest := decide(new(preemption.Evaluator)).Delete
	for _, p := range cheapest {
		p.Owner.Name = p.Name
	}
	for _, p := range decide(&preemption.Evaluator{SpareLastReplicas: true}).Delete {
		if slices.Contains(cheapest, p) {
			t.Fatalf("the last replica %s is evicted", p)
		}
	}
}

// For these gangs, placing members one by one would take up to several seconds. They have a plan without that.
func TestRolesApartGivesUpOnLargeGangs(t *testing.T) {
	s := site.Site{Seed: 1, Nodes: 2000, NodesPerRack: 16}
	c := fixture.NewCluster(t, s.State())
	towardsWorkers := func(key string) []preemption.PodAffinityTerm {
		return []preemption.PodAffinityTerm{{TopologyKey: key, Selector: &preemption.Selector{MatchLabels: map[string]string{"job": "train"}}}}
	}
	for name, k := range map[string]struct {
		helpers              int
		ofWorkers, ofHelpers preemption.Constraints
	}{
		"workers in one zone, and many loaders":    {helpers: 250, ofWorkers: preemption.Constraints{PodAffinity: towardsWorkers("zone")}},
		"a launcher that avoids the workers' rack": {helpers: 1, ofHelpers: preemption.Constraints{PodAntiAffinity: towardsWorkers("rack")}},
		"a launcher that avoids the workers' zone": {helpers: 1, ofHelpers: preemption.Constraints{PodAntiAffinity: towardsWorkers("zone")}},
	} {
		g := s.Gang(site.Equal, k.helpers+256, 8)
		for _, m := range g.Members[:k.helpers] {
			m.Labels, m.Requests, m.Constraints = nil, preemption.Resources{preemption.CPU: 1000}, &k.ofHelpers
		}
		for _, m := range g.Members[k.helpers:] {
			m.Constraints = &k.ofWorkers
		}
		effort := preemption.GangEffortAt(0)
		r, err := effort.PreemptGroup(strictContext(t), new(preemption.Evaluator), c, g, preemption.BestPlacement{})
		if err != nil {
			t.Fatal(err)
		}
		checkRoom(t, c, r)
		if steps := effort.AllSteps(); steps > preemption.GangSteps/2 {
			t.Errorf("%s: the searches took %d steps, want at most %d", name, steps, preemption.GangSteps/2)
		}
	}
}
