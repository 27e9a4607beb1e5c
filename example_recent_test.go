package preemption_test

import (
	"context"
	"fmt"
	"log"
	"math/rand/v2"
	"time"

	"example.com/preemption"
)

// Three urgent pods arrive at seven full nodes. The three replicas of web are the youngest pods, so they would
// all be evicted. With SpareLastReplicas web keeps one of them, and with RecentVictims it keeps two.
func ExampleEvaluator_recentVictims() {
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

	evaluator := preemption.Evaluator{SpareLastReplicas: true}
	for i := range 3 {
		urgent := &preemption.Pod{Name: fmt.Sprint("urgent-", i), Priority: 100, Requests: oneCPU}
		decision, err := evaluator.Examine(context.Background(), cluster, urgent)
		if err != nil {
			log.Fatal(err)
		}
		if err := cluster.Commit(&decision.Result); err != nil {
			log.Fatal(err)
		}
		evaluator.RecentVictims = append(evaluator.RecentVictims, decision.Delete...)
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
	evaluator := preemption.Evaluator{Eligible: preemption.SpareStuck(time.Unix(1000, 0), 2*time.Minute)}
	evaluator.Sampling = preemption.DefaultSampling(random.IntN)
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
