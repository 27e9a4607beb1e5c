package kube_test

import (
	"context"
	"fmt"

	"k8s.io/client-go/kubernetes/fake"

	"example.com/preemption"
	"example.com/preemption/kube"
	"example.com/preemption/kube/client"
)

// A custom scheduler: informers feed the tracker, decisions are made and
// committed on its cluster.
func ExampleTracker() {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	clientset := fake.NewSimpleClientset(nodeWith("node-1", "cpu", "4", "pods", "110"),
		podOn("node-1", "batch", 0, "cpu", "4"), podOn("", "urgent", 1000, "cpu", "2"))

	tracker, err := client.Watch(ctx, clientset, preemption.Release137)
	if err != nil {
		panic(err)
	}

	evaluator := preemption.Evaluator{Filters: kube.Filters()}
	tracker.Do(func(c *preemption.Cluster) {
		pod := c.Pod("default", "urgent")
		result, err := evaluator.Preempt(ctx, c, pod)
		if err != nil {
			panic(err)
		}
		if err := c.Commit(result); err != nil {
			panic(err)
		}
		fmt.Println(result.Outcome, result.Node.Name, result.Delete)
	})
	// Output: preempt node-1 [default/batch]
}
