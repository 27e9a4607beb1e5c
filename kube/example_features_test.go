package kube_test

import (
	"context"
	"fmt"
	"log"
	"slices"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption"
	"example.com/preemption/kube"
)

// restartAllFeature is what a node declares if its kubelet can restart all containers of a pod.
const restartAllFeature = "RestartAllContainersOnContainerExits"

// restartsAll reports whether the pod has a restart rule that needs restartAllFeature.
func restartsAll(p *preemption.Pod) bool {
	spec := &kube.PodOf(p).Spec
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		for _, rule := range c.RestartPolicyRules {
			if rule.Action == v1.ContainerRestartRuleActionRestartAllContainers {
				return true
			}
		}
	}
	return false
}

// checkRestartAll rejects a node that lacks the feature. The status is Unresolvable, because no eviction helps.
func checkRestartAll(isNeeded bool, n *preemption.Node) preemption.Status {
	if isNeeded && !slices.Contains(kube.NodeOf(n).Status.DeclaredFeatures, restartAllFeature) {
		return preemption.Status{Code: preemption.Unresolvable, Reasons: []string{"the node does not declare " + restartAllFeature}}
	}
	return preemption.Status{}
}

// Suppose that a cluster is being upgraded, and only the kubelet of the node "new" can restart all
// containers of a pod. The pod train needs that feature. The built-in filters do not check it, so
// they evict on the node "old", which cannot run train. A custom filter prevents that.
//
// This filter checks one feature. Add a similar one for each other feature that your pods need.
func ExampleFilters_declaredFeatures() {
	oldNode, newNode := nodeWith("old", "cpu", "4", "pods", "110"), nodeWith("new", "cpu", "4", "pods", "110")
	newNode.Status.DeclaredFeatures = []string{restartAllFeature}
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
	decide := func(name string, filters []preemption.Filter) string {
		evaluator := preemption.Evaluator{Filters: filters}
		result, err := evaluator.Preempt(context.Background(), cluster, cluster.Pod("default", name))
		if err != nil {
			log.Fatal(err)
		}
		return fmt.Sprintf("%s evicts %v on %v", name, result.Delete, result.Node)
	}

	withFeatures := append(kube.Filters(), preemption.NodeFilterBy("DeclaredFeatures", restartsAll, checkRestartAll))
	fmt.Println("without the filter:", decide("train", kube.Filters()))
	fmt.Println("with the filter:", decide("train", withFeatures))
	fmt.Println("with the filter:", decide("web", withFeatures)) // it needs no feature
	// Output:
	// without the filter: train evicts [default/batch] on old
	// with the filter: train evicts [default/cache] on new
	// with the filter: web evicts [default/batch] on old
}
