package simulate_test

import (
	"fmt"
	"iter"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/basic"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/simulate"
)

// Of four members, two fit on n0 and n1, and two have to evict a pod each. The PDB allows no eviction of the pod on n3.
func TestOnlyAMarkedGangIsABasicGroup(t *testing.T) {
	cpu := preemption.Resources{preemption.CPU: 4}
	state := preemption.ClusterState{Release: preemption.Release137, PodGroups: []*preemption.PodGroup{{Name: "job", Priority: 100}}}
	for i := range 4 {
		node := fmt.Sprint("n", i)
		state.Nodes = append(state.Nodes, &preemption.Node{Name: node, Allocatable: preemption.Resources{preemption.CPU: 4, preemption.PodCount: 9}})
		state.Pods = append(state.Pods, &preemption.Pod{Name: fmt.Sprint("w", i), Group: "job", Priority: 100, Requests: cpu})
		if i >= 2 {
			state.Pods = append(state.Pods, &preemption.Pod{Name: fmt.Sprint("low", i), NodeName: node, Requests: cpu, Labels: map[string]string{"on": node}})
		}
	}
	state.DisruptionBudgets = []*preemption.PodDisruptionBudget{{Name: "pdb", Selector: &preemption.Selector{MatchLabels: map[string]string{"on": "n3"}}}}
	chooseLast := func(_ *preemption.Cluster, _ *preemption.Pod, feasible iter.Seq2[*preemption.Node, error]) (last *preemption.Node, err error) {
		for n, err := range feasible {
			if err != nil {
				return nil, err
			}
			last = n
		}
		return last, nil
	}
	for isMarked, want := range map[bool][]string{
		true:  {"w0 on n1", "w1 on n0", "w2 on n2", "w3 on n3", "w2 evicts 1", "w3 evicts 1", "w3 violates the PDB"},
		false: {"w0 on n0", "w1 on n1", "w2 on n2", "w3 on n3", "w0 evicts 2", "w0 violates the PDB"},
	} {
		g := &preemption.Gang{Name: "job", Priority: 100} // it looks like a basic group, since it has no members and no minimum
		w := simulate.World{Cluster: fixture.NewCluster(t, state), Gangs: []*preemption.Gang{g}, Hooks: simulate.Hooks{Choose: chooseLast}}
		r, err := simulate.Run(basic.With(t.Context(), basic.Groups{g: isMarked}), w)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, e := range r.Events {
			if e.Kind == simulate.Placed {
				got = append(got, e.Pod.Name+" on "+e.Node)
			}
		}
		for _, p := range r.Preemptions {
			got = append(got, fmt.Sprint(p.By.Name, " evicts ", len(p.Victims)))
		}
		for _, v := range r.Violations {
			got = append(got, r.Preemptions[v.Preemption].By.Name+" violates the PDB")
		}
		if !slices.Equal(got, want) {
			t.Errorf("marked %t: %q, want %q", isMarked, got, want)
		}
	}
}
