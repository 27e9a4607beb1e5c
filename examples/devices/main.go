// Devices preempts for a share of a GPU, for whole GPUs of one NUMA node, for a partition and for a gang. In each
// case the node's sums say that there is room, but no device has any.
//
// Copy filter.go and scheduler.go, and put your own allocator in the place of allocator.go. docs/filters.md
// explains the rules that they follow.
package main

import (
	"context"
	"fmt"
	"log"
	"slices"

	"example.com/preemption"
)

func newNode(name string, gpus machine) *preemption.Node {
	sum := int64(len(slices.Concat(gpus...))) * wholeGPU
	return &preemption.Node{Name: name, Object: gpus, Allocatable: preemption.Resources{gpuSum: sum, preemption.PodCount: 110}}
}

func newPod(name string, priority int32, r request) *preemption.Pod {
	return &preemption.Pod{
		Namespace: "ml", Name: name, UID: name, Priority: priority,
		Requests: preemption.Resources{gpuSum: r.sum()}, Object: claim{request: r},
	}
}

// running returns a pod on one GPU of the node. For a partition, position counts the places that it could have.
func running(name string, priority int32, r request, gpu, position int) *preemption.Pod {
	p := holding(newPod(name, priority, r), allocation{r.optionsOn(gpu)[position]})
	p.NodeName = "node"
	return p
}

// A situation is one node, and a pod or the members of a gang that need room on it.
type situation struct {
	title            string
	gpus             machine
	running, pending []*preemption.Pod
}

func main() {
	for _, x := range []situation{{
		title:   "Two GPUs are each 60% used, and a pod needs 70% of one.",
		gpus:    machine{{0, 1}},
		running: []*preemption.Pod{running("notebook", 50, share(60), 0, 0), running("batch", 10, share(60), 1, 0)},
		pending: []*preemption.Pod{newPod("serve", 100, share(70))},
	}, {
		title:   "Each NUMA node has one free GPU, and a pod needs two on the same.",
		gpus:    machine{{0, 1}, {2, 3}},
		running: []*preemption.Pod{running("notebook", 50, whole(1), 0, 0), running("batch", 10, whole(1), 3, 0)},
		pending: []*preemption.Pod{newPod("train", 100, whole(2))},
	}, {
		title:   "Slots 2 to 5 of a GPU are free, and a pod needs an aligned partition of four.",
		gpus:    machine{{0}},
		running: []*preemption.Pod{running("notebook", 50, partition(2), 0, 0), running("batch", 10, partition(2), 0, 3)},
		pending: []*preemption.Pod{newPod("embed", 100, partition(4))},
	}, {
		title:   "Two GPUs are 55% and 65% used, and a gang needs 40% twice.",
		gpus:    machine{{0, 1}},
		running: []*preemption.Pod{running("notebook", 50, share(55), 0, 0), running("batch", 10, share(65), 1, 0)},
		pending: []*preemption.Pod{newPod("worker-0", 100, share(40)), newPod("worker-1", 100, share(40))},
	}} {
		if err := x.play(context.Background()); err != nil {
			log.Fatal(err)
		}
	}
}

// play runs two cycles. The first one evicts, and the second one binds.
func (x situation) play(ctx context.Context) error {
	cluster, err := preemption.NewCluster(preemption.ClusterState{
		Nodes: []*preemption.Node{newNode("node", x.gpus)}, Pods: x.running, CustomGroups: true,
	})
	if err != nil {
		return err
	}
	s := &scheduler{cluster, preemption.Evaluator{Filters: filters()}}
	if err := s.start(); err != nil {
		return err
	}
	fmt.Println(x.title)
	for range 2 {
		victims, err := cycle(ctx, s, x.pending)
		if err != nil {
			return err
		}
		for _, v := range victims {
			fmt.Printf("  %s is evicted from %s\n", v.Name, held(v))
			if err := cluster.RemovePod(v.Namespace, v.Name); err != nil {
				return err
			}
		}
	}
	for _, p := range cluster.PodsOn(cluster.Node("node")) {
		fmt.Printf("  %s runs on %s\n", p.Name, held(p))
	}
	return nil
}

// cycle schedules one pod, or several as a gang.
func cycle(ctx context.Context, s *scheduler, pods []*preemption.Pod) (victims []*preemption.Pod, err error) {
	if len(pods) == 1 {
		return s.schedule(ctx, pods[0])
	}
	return s.scheduleGang(ctx, preemption.Gang{Namespace: "ml", Name: "job", Priority: pods[0].Priority, Members: pods})
}
