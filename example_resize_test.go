package preemption_test

import (
	"context"
	"fmt"
	"log"
	"maps"
	"math"

	"example.com/preemption"
)

// preemptForResize decides what to evict so that a bound pod can grow on its node. It follows the rules of
// kube-scheduler 1.38 for a deferred resize. The result can be given to Cluster.Commit, and nominates nobody.
//
// For each resource, the pod's Requests are the larger of its old and its new amount. If the node forbids
// preemption for resizes, set the pod's policy to PreemptNever.
//
// Other pods of the node may wait for a resize too. They count with what the kubelet has granted them so far,
// which granted has by namespace/name. Such a victim is a copy with those requests.
func preemptForResize(ctx context.Context, e preemption.Evaluator, cluster *preemption.Cluster,
	pod *preemption.Pod, granted map[string]preemption.Resources) (*preemption.Result, error) {
	node := cluster.Node(pod.NodeName)
	if node == nil {
		return nil, fmt.Errorf("pod %s is not bound to a node of the cluster", pod)
	}

	// The pod has to count once, at its new size. So it leaves a clone of the cluster, and asks to come back.
	clone := cluster.Clone()
	if err := clone.RemovePod(pod.Namespace, pod.Name); err != nil {
		return nil, err
	}
	for _, other := range cluster.PodsOn(node) {
		requests, deferred := granted[other.String()]
		if !deferred || other.String() == pod.String() {
			continue
		}
		smaller := *other
		smaller.Requests = requests
		if err := clone.UpdatePod(&smaller); err != nil {
			return nil, err
		}
	}
	pending := *pod
	pending.NodeName, pending.NominatedNode = "", node.Name // the nomination makes it wait for earlier victims

	// Only the resources of its own node count. It needs no pod slot, and passes no other filter.
	unlimited := *node
	unlimited.Allocatable = preemption.Resources{}
	maps.Copy(unlimited.Allocatable, node.Allocatable)
	unlimited.Allocatable[preemption.PodCount] = math.MaxInt32
	if err := clone.UpdateNode(&unlimited); err != nil {
		return nil, err
	}
	ownNode := preemption.NodeFilter("NodeName", func(_ *preemption.Pod, n *preemption.Node) preemption.Status {
		if n.Name != node.Name {
			return preemption.Status{Code: preemption.Unresolvable, Reasons: []string{"node(s) did not run the pod"}}
		}
		return preemption.Status{}
	})
	e.Filters = []preemption.Filter{ownNode, preemption.NodeResources()}
	e.Extenders, e.Statuses, e.Sampling = nil, nil, nil

	r, err := e.Preempt(ctx, clone, &pending)
	if err != nil {
		return nil, err
	}
	r.Preemptor, r.Nomination = pod, preemption.KeepNomination
	if r.Node != nil {
		r.Node = node
	}
	return r, nil
}

// A node of 4 CPUs runs db, cache and batch with one CPU each. Now db has to grow to 3 CPUs in place.
func ExampleEvaluator_Preempt_resize() {
	bound := func(name string, priority int32, cpus int64) *preemption.Pod {
		requests := preemption.Resources{preemption.CPU: cpus * 1000}
		return &preemption.Pod{Namespace: "shop", Name: name, NodeName: "node-a", Priority: priority, Requests: requests}
	}
	node := &preemption.Node{Name: "node-a", Allocatable: preemption.Resources{preemption.CPU: 4000, preemption.PodCount: 110}}
	cluster, err := preemption.NewCluster(preemption.ClusterState{
		Nodes: []*preemption.Node{node},
		Pods:  []*preemption.Pod{bound("db", 900, 1), bound("cache", 500, 1), bound("batch", 100, 1)},
	})
	if err != nil {
		log.Fatal(err)
	}
	r, err := preemptForResize(context.Background(), preemption.Evaluator{}, cluster, bound("db", 900, 3), nil)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(r.Outcome, r.Delete)
	// Output: preempt [shop/batch]
}
