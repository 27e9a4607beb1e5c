package preemption_test

import (
	"context"
	"fmt"

	"example.com/preemption"
)

// The node has room, but a pod of lower priority is in the way of the preemptor's anti-affinity.
func ExampleConstraints() {
	const hostname = "kubernetes.io/hostname"
	cluster, err := preemption.NewCluster(preemption.ClusterState{
		Nodes: []*preemption.Node{{
			Name: "n1", Labels: map[string]string{hostname: "n1"}, Allocatable: preemption.Resources{preemption.PodCount: 110},
		}},
		Pods: []*preemption.Pod{{Namespace: "shop", Name: "crawler", NodeName: "n1", Labels: map[string]string{"noisy": "yes"}}},
	})
	if err != nil {
		panic(err)
	}
	db := &preemption.Pod{Namespace: "shop", Name: "db", Priority: 100, Constraints: &preemption.Constraints{
		PodAntiAffinity: []preemption.PodAffinityTerm{{
			TopologyKey: hostname, Selector: &preemption.Selector{MatchLabels: map[string]string{"noisy": "yes"}},
		}},
	}}

	x, err := new(preemption.Evaluator).Examine(context.Background(), cluster, db)
	if err != nil {
		panic(err)
	}
	fmt.Println(x.Nodes[0].FilterCause)
	fmt.Println("evict", x.Delete)
	// Output:
	// the pod's anti-affinity matches shop/crawler in kubernetes.io/hostname=n1
	// evict [shop/crawler]
}
