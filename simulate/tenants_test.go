package simulate

import (
	"fmt"
	"testing"

	"example.com/preemption"
)

// No victim evicts its preemptor at once. Here small pods borrow what is left over, which gives the
// other queue a claim again and again.
func TestLongerCyclesBetweenQueuesAreReported(t *testing.T) {
	cpu := func(n int64) preemption.Resources { return preemption.Resources{preemption.CPU: n} }
	c, err := preemption.NewCluster(preemption.ClusterState{
		Queues: []*preemption.Queue{{Name: "a", Guarantee: cpu(3)}, {Name: "b", Guarantee: cpu(3)}},
		Nodes:  []*preemption.Node{{Name: "n", Allocatable: preemption.Resources{preemption.CPU: 5, preemption.PodCount: 9}}},
	})
	if err != nil {
		t.Fatal(err)
	}
	w := World{Cluster: c}
	for i, p := range []*preemption.Pod{
		{Queue: "a", Priority: 0, Requests: cpu(1)}, {Queue: "b", Priority: 1, Requests: cpu(1)},
		{Queue: "a", Priority: 1, Requests: cpu(3)}, {Queue: "b", Priority: 2, Requests: cpu(3)},
		{Queue: "a", Priority: 0, Requests: cpu(3)}, {Queue: "a", Priority: 1, Requests: cpu(3)},
	} {
		p.Name = fmt.Sprint("p", i)
		p.UID, p.Owner = p.Name, preemption.Owner{Kind: "Job", Name: p.Name}
		w.Pending = append(w.Pending, p)
	}
	r, err := Run(t.Context(), w)
	if err != nil {
		t.Fatal(err)
	}
	if r.End != Repeats || len(r.Cycle.Pods) == 0 || len(r.Preemptions[0].Borrowings) == 0 {
		t.Errorf("%s; want a cycle of reclaims", r.Ending())
	}
}
