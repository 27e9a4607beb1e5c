package simulate_test

import (
	"fmt"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/simulate"
)

// A gang has two members, and one is enough. The first needs the zone of a cache, and fits there. The second can only get the
// node of the cache, so it evicts that once the first is bound.
func TestMembersThatAreLeftOutAreAskedAboutAgain(t *testing.T) {
	for _, c := range []struct {
		cachePriority int32
		want          []string
	}{
		{10, []string{"placed first", "evicted cache", "placed second"}},
		{1000, []string{"placed first"}},
	} {
		cpu, labels := preemption.Resources{preemption.CPU: 4}, map[string]string{"app": "cache"}
		nearCache := &preemption.Constraints{PodAffinity: []preemption.PodAffinityTerm{{TopologyKey: "zone", Selector: &preemption.Selector{MatchLabels: labels}}}}
		state := preemption.ClusterState{Release: preemption.Release137, Pods: []*preemption.Pod{
			{Name: "cache", NodeName: "n1", Priority: c.cachePriority, Requests: cpu, Labels: labels},
			{Name: "first", Group: "job", Priority: 100, Requests: cpu, Constraints: nearCache},
			{Name: "second", Group: "job", Priority: 100, Requests: cpu},
		}}
		state.PodGroups = []*preemption.PodGroup{{Name: "job", Priority: 100}}
		for i := range 2 {
			room := preemption.Resources{preemption.CPU: 4, preemption.PodCount: 9}
			state.Nodes = append(state.Nodes, &preemption.Node{Name: fmt.Sprint("n", i), Labels: map[string]string{"zone": "a"}, Allocatable: room})
		}
		r, err := simulate.Run(t.Context(), simulate.World{
			Cluster: fixture.NewCluster(t, state), Gangs: []*preemption.Gang{{Name: "job", Priority: 100, MinCount: 1}},
		})
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, e := range r.Events {
			switch e.Kind {
			case simulate.Placed:
				got = append(got, "placed "+e.Pod.Name)
			case simulate.Evicted:
				got = append(got, "evicted "+e.Pod.Name)
			case simulate.GivesUp:
				if e.Reason != "for room beyond the gang's minimum" {
					t.Errorf("%s gives up with the reason %q", e.Pod, e.Reason)
				}
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("with a cache of priority %d: %q, want %q", c.cachePriority, got, c.want)
		}
	}
}
