package preemption_test

import (
	"context"
	"fmt"
	"log"

	"example.com/preemption"
)

// A team takes its guarantee back from one that has borrowed it, although its pod has the lower
// priority. The borrower's job is elastic, and only shrinks.
func ExampleQueue() {
	gpus := func(n int64) preemption.Resources { return preemption.Resources{"gpu": n} }
	state := preemption.ClusterState{
		Queues:    []*preemption.Queue{{Name: "ads", Guarantee: gpus(4)}, {Name: "research", Guarantee: gpus(4)}},
		Nodes:     []*preemption.Node{{Name: "n", Allocatable: preemption.Resources{"gpu": 8, preemption.PodCount: 110}}},
		PodGroups: []*preemption.PodGroup{{Namespace: "research", Name: "train", DisruptionMode: preemption.DisruptAll, MinCount: 2}},
	}
	for i := range 4 {
		state.Pods = append(state.Pods, &preemption.Pod{Namespace: "research", Name: fmt.Sprint("train-", i), Queue: "research",
			Group: "train", NodeName: "n", Priority: int32(100 - i), Requests: gpus(2)})
	}
	c, err := preemption.NewCluster(state)
	if err != nil {
		log.Fatal(err)
	}
	pod := &preemption.Pod{Namespace: "ads", Name: "rank", Queue: "ads", Requests: gpus(2)}
	r, err := new(preemption.Evaluator).Preempt(context.Background(), c, pod)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(r.Outcome, r.Delete)
	fmt.Println(r.Borrowings[0])
	// Output:
	// preempt [research/train-3]
	// queue research is over its guarantee of gpu by 4: it uses 8 and is guaranteed 4
}
