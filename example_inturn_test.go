package preemption_test

import (
	"context"
	"fmt"
	"log"

	"example.com/preemption"
)

// An agent needs the whole node. The three replicas leave it one by one, and the batch pod goes with
// the last of them.
func ExampleCluster_InTurn() {
	web, oneCPU := map[string]string{"app": "web"}, preemption.Resources{preemption.CPU: 1000}
	pdb := &preemption.PodDisruptionBudget{
		Namespace: "shop", Name: "web", Selector: &preemption.Selector{MatchLabels: web}, Allowed: 1,
	}
	cluster, err := preemption.NewCluster(preemption.ClusterState{
		Nodes: []*preemption.Node{
			{Name: "a", Allocatable: preemption.Resources{preemption.CPU: 4000, preemption.PodCount: 110}},
		},
		Pods: []*preemption.Pod{
			{Namespace: "shop", Name: "web-1", NodeName: "a", Priority: 1, Requests: oneCPU, Labels: web},
			{Namespace: "shop", Name: "web-2", NodeName: "a", Priority: 2, Requests: oneCPU, Labels: web},
			{Namespace: "shop", Name: "web-3", NodeName: "a", Priority: 3, Requests: oneCPU, Labels: web},
			{Namespace: "shop", Name: "batch", NodeName: "a", Requests: oneCPU},
		},
		DisruptionBudgets: []*preemption.PodDisruptionBudget{pdb},
	})
	if err != nil {
		log.Fatal(err)
	}
	agent := &preemption.Pod{Name: "agent", Priority: 100, Requests: preemption.Resources{preemption.CPU: 4000}}
	evaluator := preemption.Evaluator{Budgets: preemption.BudgetsExact}
	// A scheduler would compare its clock with the preemptor's deadline here.
	beforeDeadline := func(*preemption.Pod, *preemption.PodDisruptionBudget) bool { return true }

	for {
		decision, err := evaluator.Preempt(context.Background(), cluster, agent)
		if err != nil {
			log.Fatal(err)
		}
		if decision.Outcome != preemption.OutcomePreempt {
			fmt.Println("the agent", decision.Outcome)
			return
		}
		turn, awaited := cluster.InTurn(decision, beforeDeadline)
		if err := cluster.Commit(turn); err != nil {
			log.Fatal(err)
		}
		fmt.Println("evict", turn.Delete, "and wait for", awaited)

		// The victims terminate, and the replacement becomes ready on another node.
		for _, pod := range turn.Delete {
			if err := cluster.RemovePod(pod.Namespace, pod.Name); err != nil {
				log.Fatal(err)
			}
		}
		if err := cluster.SetBudget(pdb); err != nil {
			log.Fatal(err)
		}
	}

	// Output:
	// evict [shop/web-1] and wait for [shop/web]
	// evict [shop/web-2] and wait for [shop/web]
	// evict [shop/web-3 shop/batch] and wait for []
	// the agent fits
}
