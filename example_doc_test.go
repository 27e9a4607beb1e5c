package preemption_test

import (
	"context"
	"fmt"
	"log"

	"example.com/preemption"
)

// scheduleAll is the loop of the package's comment.
func scheduleAll(ctx context.Context, cluster *preemption.Cluster, pending ...*preemption.Pod) error {
	bind := func(p *preemption.Pod) { fmt.Println("bind", p, "to", p.NodeName) }
	evict := func(pods []*preemption.Pod) { fmt.Println("evict", pods) }

	evaluator := preemption.Evaluator{SpareLastReplicas: true} // the zero value follows kube-scheduler
	for _, pod := range pending {
		if cluster.Pod(pod.Namespace, pod.Name) == nil { // a new pod
			if err := cluster.AddPod(pod); err != nil {
				return err
			}
		}
		result, err := evaluator.Preempt(ctx, cluster, pod)
		if err != nil {
			return err
		}
		// For a pod that preempts, Commit takes the room and charges the PDBs.
		if err := cluster.Commit(result); err != nil {
			return err
		}
		switch result.Outcome {
		case preemption.OutcomeFits:
			// For a pod that fits, UpdatePod takes the room.
			bound := pod.Clone()
			bound.NodeName = result.Node.Name
			if err := cluster.UpdatePod(bound); err != nil {
				return err
			}
			bind(bound)
		case preemption.OutcomePreempt:
			evict(result.Delete)                                                        // and call cluster.RemovePod when a victim is gone
			evaluator.RecentVictims = append(evaluator.RecentVictims, result.Delete...) // drop old ones
		}
	}
	return nil
}

// A node has room for one of three new pods. The pod report never gets it: first batch runs there, and then the
// room is held for web.
func Example_newPods() {
	node := &preemption.Node{Name: "a", Allocatable: preemption.Resources{preemption.CPU: 4000, preemption.PodCount: 110}}
	cluster, err := preemption.NewCluster(preemption.ClusterState{Nodes: []*preemption.Node{node}})
	if err != nil {
		log.Fatal(err)
	}
	pod := func(name string, priority int32) *preemption.Pod {
		return &preemption.Pod{Namespace: "shop", Name: name, Priority: priority, Requests: preemption.Resources{preemption.CPU: 3000}}
	}
	batch, report, web := pod("batch", 10), pod("report", 10), pod("web", 1000)
	if err := scheduleAll(context.Background(), cluster, batch, report, web); err != nil {
		log.Fatal(err)
	}
	if err := cluster.RemovePod("shop", "batch"); err != nil {
		log.Fatal(err)
	}
	if err := scheduleAll(context.Background(), cluster, report, web); err != nil {
		log.Fatal(err)
	}

	// Output:
	// bind shop/batch to a
	// evict [shop/batch]
	// bind shop/web to a
}
