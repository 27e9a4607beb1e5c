package kube_test

import (
	"context"
	"fmt"
	"log"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption"
	"example.com/preemption/kube"
)

// Suppose that a cluster is being upgraded, and only the kubelet of the node "new" can restart all
// containers of a pod. The pod train needs that feature, so it does not evict the cheaper pod on "old".
func ExampleFilters_declaredFeatures() {
	oldNode, newNode := nodeWith("old", "cpu", "4", "pods", "110"), nodeWith("new", "cpu", "4", "pods", "110")
	newNode.Status.DeclaredFeatures = []string{"RestartAllContainersOnContainerExits"}
	train := podOn("", "train", 100, "cpu", "4")
	train.Spec.Containers[0].RestartPolicyRules = []v1.ContainerRestartRule{{Action: v1.ContainerRestartRuleActionRestartAllContainers}}
	objects := kube.Objects{
		Nodes: []*v1.Node{oldNode, newNode},
		Pods:  []*v1.Pod{podOn("old", "batch", 0, "cpu", "4"), podOn("new", "cache", 10, "cpu", "4"), train, podOn("", "web", 100, "cpu", "4")},
	}
	state, err := objects.State(preemption.Release137)
	if err != nil {
		log.Fatal(err)
	}
	cluster, err := preemption.NewCluster(state)
	if err != nil {
		log.Fatal(err)
	}
	evaluator := preemption.Evaluator{Filters: kube.Filters()}
	for _, name := range []string{"train", "web"} {
		result, err := evaluator.Preempt(context.Background(), cluster, cluster.Pod("default", name))
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(name, "evicts", result.Delete, "on", result.Node)
	}
	// Output:
	// train evicts [default/cache] on new
	// web evicts [default/batch] on old
}
