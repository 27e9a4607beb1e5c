package kube_test

import (
	"context"
	"fmt"
	"log"

	"k8s.io/client-go/kubernetes/fake"

	"example.com/preemption"
	"example.com/preemption/kube/stable/client"
)

// One pass over the pending pods. A whole scheduler also carries the decisions out, as kube/examples/scheduler does.
func Example_pass() {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	clientset := fake.NewClientset(nodeWith("node-1", "cpu", "4", "pods", "110"),
		podOn("node-1", "batch", 0, "cpu", "4"), podOn("", "urgent", 1000, "cpu", "2"))

	tracker, err := client.Watch(ctx, clientset, preemption.Release134)
	if err != nil {
		log.Fatal(err)
	}
	evaluator := preemption.Evaluator{Budgets: preemption.BudgetsRespected}

	for _, pod := range tracker.Pending("default-scheduler") {
		tracker.Do(func(c *preemption.Cluster) {
			result, err := evaluator.Preempt(ctx, c, pod)
			if err == nil {
				err = c.Commit(result)
			}
			if err != nil {
				log.Print(err) // as for a pod that was deleted or bound since it was listed
				return
			}
			fmt.Println(result.Outcome, result.Node, result.Delete)
		})
	}
	// Output:
	// preempt node-1 [default/batch]
}
