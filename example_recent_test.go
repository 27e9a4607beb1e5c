package preemption_test

import (
	"context"
	"fmt"
	"log"
	"math/rand/v2"
	"time"

	"example.com/preemption"
)

// Three urgent pods arrive at seven full nodes. The three replicas of web are the youngest pods, so kube-scheduler would
// evict them all. Here web loses one, because the cluster then shows that it lacks a pod.
func Example_burst() {
	oneCPU := preemption.Resources{preemption.CPU: 1000}
	var state preemption.ClusterState
	for i, service := range []string{"api", "api", "api", "api", "web", "web", "web"} {
		node := &preemption.Node{
			Name: fmt.Sprint("node-", i), Allocatable: preemption.Resources{preemption.CPU: 1000, preemption.PodCount: 110},
		}
		state.Nodes = append(state.Nodes, node)
		state.Pods = append(state.Pods, &preemption.Pod{
			Namespace: "shop", Name: fmt.Sprint(service, "-", i), NodeName: node.Name, Requests: oneCPU,
			Owner: preemption.Owner{Kind: "ReplicaSet", Name: service}, Start: time.Unix(int64(i), 0),
		})
	}
	cluster, err := preemption.NewCluster(state)
	if err != nil {
		log.Fatal(err)
	}

	var evaluator preemption.Evaluator
	for i := range 3 {
		urgent := &preemption.Pod{Name: fmt.Sprint("urgent-", i), Priority: 100, Requests: oneCPU}
		decision, err := evaluator.Examine(context.Background(), cluster, urgent)
		if err != nil {
			log.Fatal(err)
		}
		if err := cluster.Commit(&decision.Result); err != nil {
			log.Fatal(err)
		}
		fmt.Println(decision.Delete, decision.DecidedBy)
	}

	// Output:
	// [shop/web-6] latest start
	// [shop/api-3] sparing ReplicaSet/web in namespace shop, which has recent victims
	// [shop/api-2] sparing ReplicaSet/web in namespace shop, which has recent victims
}

// The pods of 500 nodes are equally cheap, so the youngest would be evicted each time. A sample varies the choice.
func ExampleSampling_tiesOnly() {
	oneCPU := preemption.Resources{preemption.CPU: 1000}
	var state preemption.ClusterState
	for i := range 500 {
		name := fmt.Sprint(i)
		state.Nodes = append(state.Nodes, &preemption.Node{Name: name, Allocatable: preemption.Resources{preemption.CPU: 1000, preemption.PodCount: 110}})
		state.Pods = append(state.Pods, &preemption.Pod{Name: name, NodeName: name, Requests: oneCPU, Start: time.Unix(int64(1+i), 0)})
	}
	cluster, err := preemption.NewCluster(state)
	if err != nil {
		log.Fatal(err)
	}

	random := rand.New(rand.NewPCG(1, 2))
	evaluator := preemption.Evaluator{Sampling: preemption.DefaultSampling(random.IntN)}
	evaluator.Sampling.TiesOnly = true
	chosen := make(map[*preemption.Node]bool)
	for range 10 {
		decision, err := evaluator.Preempt(context.Background(), cluster, &preemption.Pod{Name: "urgent", Priority: 100, Requests: oneCPU})
		if err != nil {
			log.Fatal(err)
		}
		chosen[decision.Node] = true
	}
	fmt.Println("the choice varies:", len(chosen) > 1)

	// Output: the choice varies: true
}

// A rollout has deleted one old pod of web, and has created two new ones. The first waits for that room. Only the second
// evicts.
func ExampleEndingWithinLimit() {
	now := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	size, oneCPU := preemption.Resources{preemption.CPU: 1000, preemption.PodCount: 110}, preemption.Resources{preemption.CPU: 1000}
	cluster, err := preemption.NewCluster(preemption.ClusterState{
		Nodes: []*preemption.Node{{Name: "a", Allocatable: size}, {Name: "b", Allocatable: size}},
		Pods: []*preemption.Pod{
			{Namespace: "shop", Name: "batch", NodeName: "a", Priority: 10, Requests: oneCPU},
			{
				Namespace: "shop", Name: "web-old", NodeName: "b", Priority: 1000, Requests: oneCPU,
				Termination: preemption.TerminatingOther, TerminatesAt: now.Add(30 * time.Second),
			},
		},
	})
	if err != nil {
		log.Fatal(err)
	}

	var evaluator preemption.Evaluator
	arrived := now // remember this for each pending pod
	for _, name := range []string{"web-1", "web-2"} {
		evaluator.WaitFor = preemption.EndingWithinLimit(now, time.Minute, arrived)
		r, err := evaluator.Preempt(context.Background(), cluster, &preemption.Pod{Namespace: "shop", Name: name, Priority: 1000, Requests: oneCPU})
		if err != nil {
			log.Fatal(err)
		}
		if err := cluster.Commit(r); err != nil {
			log.Fatal(err)
		}
		fmt.Println(name, "is nominated to", r.Node.Name, "and waits for", r.Terminating, "and evicts", r.Delete)
	}

	// Output:
	// web-1 is nominated to b and waits for [shop/web-old] and evicts []
	// web-2 is nominated to a and waits for [] and evicts [shop/batch]
}
