package preemption

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"
)

func TestNameSetFollowsAMapAndLeavesItsClonesAlone(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	var set, clone nameSet
	var cloned []string
	want := make(map[string]bool)
	for step := range 5000 {
		name := fmt.Sprint(r.IntN(1000))
		if set.has(name) != want[name] {
			t.Fatalf("step %d: has(%s) = %v", step, name, !want[name])
		}
		set.set(name, !want[name])
		if want[name] = !want[name]; !want[name] {
			delete(want, name)
		}
		if step%25 == 0 {
			if !slices.Equal(clone.sorted(), cloned) {
				t.Fatalf("step %d: the clone has changed", step)
			}
			if clone, cloned = set.clone(), slices.Sorted(maps.Keys(want)); !slices.Equal(set.sorted(), cloned) {
				t.Fatalf("step %d: the set has %v, want %v", step, set.sorted(), cloned)
			}
		}
	}
}

func TestDeletingAServiceUnderMinAvailableIsLinear(t *testing.T) {
	bytesPerUpdate := func(replicas int) uint64 {
		pdb := &PodDisruptionBudget{Name: "web", Selector: &Selector{}, MinAvailable: &Amount{Value: replicas - 1}}
		state := ClusterState{DisruptionBudgets: []*PodDisruptionBudget{pdb}}
		for i := range replicas {
			node := fmt.Sprint("n", i/20)
			if i%20 == 0 {
				state.Nodes = append(state.Nodes, &Node{Name: node, Allocatable: Resources{PodCount: 20}})
			}
			state.Pods = append(state.Pods, &Pod{Name: fmt.Sprint("web", i), NodeName: node})
		}
		c, err := NewCluster(state)
		if err != nil {
			t.Fatal(err)
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		for _, p := range state.Pods {
			deleted := *p
			deleted.Termination = TerminatingOther
			if err := c.UpdatePod(&deleted); err != nil {
				t.Fatal(err)
			}
		}
		runtime.ReadMemStats(&after)
		if listed := c.DisruptionBudgets()[0].Disrupted; len(listed) != replicas {
			t.Errorf("the PDB lists %d of %d deleted pods", len(listed), replicas)
		}
		return (after.TotalAlloc - before.TotalAlloc) / uint64(replicas)
	}
	if small, large := bytesPerUpdate(500), bytesPerUpdate(5000); large > 2*small {
		t.Errorf("an update allocates %d bytes among 500 pods, and %d among 5,000: want at most twice as much", small, large)
	}
}
