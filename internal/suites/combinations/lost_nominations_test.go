package combinations

import (
	"fmt"
	"testing"

	"example.com/preemption"
)

// A gang has evicted on two nodes. A higher pod then takes one of them, and an equal gang on two other nodes is left alone.
func TestAGangThatLosesOneNominationLosesAll(t *testing.T) {
	for name, tt := range map[string]struct {
		hasGroup, asKubeScheduler bool
		want                      int
	}{"an atomic group": {true, false, 2}, "a gang without a group": {false, false, 2}, "as kube-scheduler": {true, true, 3}} {
		check := func(err error) {
			if t.Helper(); err != nil {
				t.Fatal(name, err)
			}
		}
		half, state := preemption.Resources{"gpu": 4}, preemption.ClusterState{AsKubeScheduler: tt.asKubeScheduler}
		gangs := []*preemption.Gang{{Name: "a", Priority: 5}, {Name: "b", Priority: 5}}
		for i := range 4 {
			node, g := fmt.Sprint("n", i), gangs[i/2]
			host := map[string]string{"host": node}
			state.Nodes = append(state.Nodes, &preemption.Node{Name: node, Allocatable: preemption.Resources{"gpu": 8, preemption.PodCount: 9}, Labels: host})
			for _, name := range []string{"x-", "y-"} {
				state.Pods = append(state.Pods, &preemption.Pod{Name: name + node, NodeName: node, Requests: half})
			}
			g.Members = append(g.Members, &preemption.Pod{Name: fmt.Sprint(g.Name, i), Priority: 5, Requests: half, NodeSelector: host})
			if tt.hasGroup {
				g.Members[i%2].Group = g.Name
				state.PodGroups = append(state.PodGroups[:i/2], &preemption.PodGroup{Name: g.Name, Priority: 5, DisruptionMode: preemption.DisruptAll})
			}
		}
		c, err := preemption.NewCluster(state)
		check(err)
		var e preemption.Evaluator
		for _, g := range gangs {
			r, err := e.PreemptGroup(t.Context(), c, g, nil)
			check(err)
			check(c.CommitGroup(r))
		}
		r, err := e.Preempt(t.Context(), c, &preemption.Pod{Name: "urgent", Priority: 9, Requests: preemption.Resources{"gpu": 8}})
		check(err)
		check(c.Commit(r))
		nominees := 0
		for _, p := range c.State().Pods {
			if p.Priority == 5 && p.NominatedNode != "" {
				nominees++
			}
		}
		if nominees != tt.want {
			t.Errorf("%s: %d members are still nominated, want %d", name, nominees, tt.want)
		}
	}
}
