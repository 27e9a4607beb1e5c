package twins

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// The sample is full after one node. Three workers have searched two more by then, and SpareLastReplicas needs
// the steps that these took for its second search.
func TestStepsOfASampleDoNotDependOnParallelism(t *testing.T) {
	t.Parallel()
	var state preemption.ClusterState
	r := rand.New(rand.NewPCG(0, 4))
	for range 3 {
		addFullNode(&state, smallPods(r, 100)...)
	}
	c, pod := fixture.NewCluster(t, state), &preemption.Pod{Name: "urgent", Priority: 100, Requests: milliAndMebi(12000, 12000)}
	e := settings("best+cost")
	e.SpareLastReplicas, e.Sampling = true, &preemption.Sampling{Min: 1}
	one := decideIn(t.Context(), t, e, c, pod)
	e.Parallelism = 3
	if three := decideIn(t.Context(), t, e, c, pod); !slices.Equal(one.Delete, three.Delete) {
		t.Errorf("one worker evicts\n%v\nand three evict\n%v", one.Delete, three.Delete)
	}
}

func milliAndMebi(cpu, memory int64) preemption.Resources {
	return preemption.Resources{preemption.CPU: cpu, preemption.Memory: memory << 20}
}

// addFullNode names the pods, and binds them to a new node that they fill.
func addFullNode(state *preemption.ClusterState, pods ...*preemption.Pod) {
	n := &preemption.Node{Name: fmt.Sprint("n", len(state.Nodes)), Allocatable: preemption.Resources{preemption.PodCount: 110}}
	state.Nodes = append(state.Nodes, n)
	for _, p := range pods {
		name := fmt.Sprint("p", len(state.Pods))
		p.Name, p.UID, p.NodeName = name, name, n.Name
		state.Pods = append(state.Pods, p)
		for resource, amount := range p.Requests {
			n.Allocatable[resource] += amount
		}
	}
}

// smallPods returns pods of random sizes, whose costs follow their sizes. Every fifth has no owner.
func smallPods(r *rand.Rand, count int) (pods []*preemption.Pod) {
	for i := range count {
		cpu, memory := 50+r.Int64N(500), 50+r.Int64N(500)
		p := &preemption.Pod{Requests: milliAndMebi(cpu, memory), Cost: cpu + memory + r.Int64N(50)}
		if i%5 > 0 {
			p.Owner = preemption.Owner{Kind: "ReplicaSet", Name: "web"}
		}
		pods = append(pods, p)
	}
	return pods
}
