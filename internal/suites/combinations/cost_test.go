package combinations

import (
	"slices"
	"testing"

	"example.com/preemption"
)

var byCost = preemption.Evaluator{Orders: slices.Insert(preemption.DefaultOrders(), 1, preemption.LowestCost)}

func costing(cost int64, all []*preemption.Pod) []*preemption.Pod {
	for _, p := range all {
		p.Cost = cost
	}
	return all
}

// A job of 512 GPUs has priority 0, and eight small pods have priority 1.
func TestCostBeforePrioritySparesALargeJob(t *testing.T) {
	s := state{
		Nodes: manyMachines(65, 1), PodGroups: list(group("train", 0)),
		Queues: list(queue("ads", gpus(8)), queue("big", gpus(511)), queue("small", gpus(1))),
	}
	s.Pods = append(inGroup("train", costing(8, onEach(s.Nodes[:64], 1, "big", 0, gpus(8)))...),
		costing(1, onEach(s.Nodes[64:], 8, "small", 1, gpus(1)))...)
	c, job := cluster(t, s), gang("job", 0, pods(2, "job", "ads", "", 0, gpus(1))...)
	wantDeleted(t, askPlanners(t, byDefault, c, job), times(64, "big")...)

	costFirst := preemption.Evaluator{Orders: slices.Insert(preemption.DefaultOrders(), 0, preemption.LowestCost)}
	for _, e := range list(byCost, costFirst) {
		wantDeleted(t, askPlanners(t, e, c, job), "small", "small")
		wantDeleted(t, askEveryWay(t, e, c, pod("one", "ads", "", 0, gpus(2))), "small", "small")
	}
}

// The replicas are the cheapest, but their PDB allows only one of them to go.
func TestCheapReplicasAreNotTakenBeyondTheirPDB(t *testing.T) {
	replicas := costing(1, pods(4, "replica", "lab", "a1", 1, gpus(1)))
	for _, p := range replicas {
		p.Labels = map[string]string{"app": "web"}
	}
	c := cluster(t, padded("lab", state{
		Nodes: machines("a1"), Queues: list(queue("ads", gpus(8)), queue("lab", nil)),
		Pods: append(replicas, costing(100, pods(4, "batch", "lab", "a1", 0, gpus(1)))...),
		DisruptionBudgets: list(&preemption.PodDisruptionBudget{
			Namespace: "ns", Name: "web", Selector: selecting(replicas[0]), Allowed: 1,
		}),
	}))
	wantDeleted(t, askEveryWay(t, byCost, c, pod("train", "ads", "", 0, gpus(3))), "batch", "batch", "replica")
}
