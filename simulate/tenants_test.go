package simulate

import (
	"cmp"
	"fmt"
	"testing"
	"time"

	"example.com/preemption"
)

// Under the rules these pods come to rest. With AnyClaim nothing prevents a cycle, and the report names it.
func TestCyclesBetweenQueuesAreReported(t *testing.T) {
	gpus := func(n int64) preemption.Resources { return preemption.Resources{"gpu": n} }
	node := func(name string, n int64) *preemption.Node {
		return &preemption.Node{Name: name, Allocatable: preemption.Resources{"gpu": n, preemption.PodCount: 9}}
	}
	state := preemption.ClusterState{
		Queues: []*preemption.Queue{
			{Name: "a", Parent: "org", Guarantee: gpus(6)}, {Name: "b", Parent: "org", Guarantee: gpus(2)},
			{Name: "c", Guarantee: gpus(4)}, {Name: "org"},
		},
		Nodes: []*preemption.Node{node("small", 4), node("large", 8)},
		Pods: []*preemption.Pod{
			{Queue: "b", Priority: 2, Requests: gpus(8), GracePeriod: 5 * time.Second},
			{Queue: "a", Priority: 2, Requests: gpus(8), NodeName: "large"},
			{Queue: "b", Priority: 0, Requests: gpus(2)},
			{Queue: "a", Priority: 0, Requests: gpus(4), NodeName: "small", GracePeriod: 5 * time.Second},
			{Queue: "c", Priority: 2, Requests: gpus(4)},
			{Queue: "b", Priority: 1, Requests: gpus(4), GracePeriod: 5 * time.Second},
			{Queue: "a", Priority: 1, Requests: gpus(4)},
		},
	}
	for i, p := range state.Pods {
		p.Name, p.GracePeriod = fmt.Sprint("p", i), cmp.Or(p.GracePeriod, 30*time.Second)
		p.UID, p.Owner = p.Name, preemption.Owner{Kind: "ReplicaSet", Name: p.Name}
	}
	c, err := preemption.NewCluster(state)
	if err != nil {
		t.Fatal(err)
	}
	if r, err := Run(t.Context(), World{Cluster: c}); err != nil || r.End != Settled {
		t.Errorf("%v, %v; want it to settle", r, err)
	}
	anyClaim := preemption.Evaluator{AnyClaim: true, Eligible: preemption.EligibleIfAll()}
	r, err := Run(t.Context(), World{Cluster: c, Policy: Policy{Evaluator: anyClaim}})
	if err != nil {
		t.Fatal(err)
	}
	if r.End != Repeats || len(r.Cycle.Pods) == 0 || len(r.Preemptions[0].Borrowings) == 0 {
		t.Errorf("%s; want a cycle of reclaims", r.Ending())
	}
}
