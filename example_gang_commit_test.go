package preemption_test

import (
	"context"
	"fmt"
	"log"

	"example.com/preemption"
)

// A gang is declared, decided and committed. The page on gangs begins with this example.
func Example_gang() {
	gpus := preemption.Resources{"nvidia.com/gpu": 8}
	size := preemption.Resources{"nvidia.com/gpu": 8, preemption.PodCount: 110}
	workers := []*preemption.Pod{
		{Namespace: "ml", Name: "worker-0", Group: "train", Priority: 100, Requests: gpus},
		{Namespace: "ml", Name: "worker-1", Group: "train", Priority: 100, Requests: gpus},
	}
	cluster, err := preemption.NewCluster(preemption.ClusterState{
		CustomGroups: true, // the groups are your scheduler's own
		PodGroups:    []*preemption.PodGroup{{Namespace: "ml", Name: "train", Priority: 100, DisruptionMode: preemption.DisruptAll}},
		Nodes:        []*preemption.Node{{Name: "a", Allocatable: size}, {Name: "b", Allocatable: size}, {Name: "c", Allocatable: size}},
		Pods: append([]*preemption.Pod{
			{Namespace: "ml", Name: "notebook", NodeName: "a", Priority: 10, Requests: gpus},
			{Namespace: "ml", Name: "report", NodeName: "b", Priority: 20, Requests: gpus},
			{Namespace: "ml", Name: "serving", NodeName: "c", Priority: 200, Requests: gpus},
		}, workers...),
	})
	if err != nil {
		log.Fatal(err)
	}
	gang := &preemption.Gang{Namespace: "ml", Name: "train", Priority: 100, Members: workers}

	var evaluator preemption.Evaluator
	result, err := evaluator.PreemptGroup(context.Background(), cluster, gang, preemption.BestPlacement{})
	if err != nil {
		log.Fatal(err)
	}
	if err := cluster.CommitGroup(result); err != nil {
		log.Fatal(err)
	}
	fmt.Println(result.Outcome, result.Delete)
	for _, a := range result.Assignments {
		if a.Node != nil {
			fmt.Println(a.Pod.Name, "goes to", a.Node.Name)
		}
	}

	// The victims are now terminating, so the gang waits for them and evicts nobody else.
	if result, err = evaluator.PreemptGroup(context.Background(), cluster, gang, preemption.BestPlacement{}); err != nil {
		log.Fatal(err)
	}
	fmt.Println(result.Outcome, result.Delete)
	// Output:
	// preempt [ml/report ml/notebook]
	// worker-0 goes to a
	// worker-1 goes to b
	// waiting []
}
