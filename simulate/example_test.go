package simulate_test

import (
	"context"
	"log"
	"os"
	"time"

	"example.com/preemption"
	"example.com/preemption/simulate"
)

func ExampleRun() {
	cpu := preemption.Resources{preemption.CPU: 1000}
	cluster, err := preemption.NewCluster(preemption.ClusterState{
		Nodes: []*preemption.Node{{Name: "n1", Allocatable: preemption.Resources{preemption.CPU: 1000, preemption.PodCount: 110}}},
		Pods: []*preemption.Pod{{
			Name: "batch", NodeName: "n1", Requests: cpu, GracePeriod: 5 * time.Second,
			Owner: preemption.Owner{Kind: "ReplicaSet", Name: "batch"},
		}},
	})
	if err != nil {
		log.Fatal(err)
	}
	web := &preemption.Pod{Name: "web", Priority: 100, Requests: cpu}

	report, err := simulate.Run(context.Background(), simulate.World{
		Cluster: cluster, // cloned, never changed
		Pending: []*preemption.Pod{web},
	})
	if err != nil {
		log.Fatal(err)
	}
	if err := report.WriteTimeLine(os.Stdout); err != nil {
		log.Fatal(err)
	}
	// Output:
	// 0s  web      arrives, priority 100
	//     web      preempts batch for a place on n1, 0 budget violations
	//     batch    is evicted from n1 for web, with 5s to go
	//     batch~2  is created in the place of batch
	//     batch~2  waits: no node takes it, and preemption does not help
	// 5s  batch    is gone from n1
	//     web      is placed on n1
	//     batch~2  never runs: no node takes it, and preemption does not help
}
