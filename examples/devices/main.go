// Devices preempts for a share of a GPU, for whole GPUs of one NUMA node, for a partition and for a gang. In each
// case the node's sums say that there is room, but no device has any.
//
// Copy filter.go and scheduler.go, and put your own allocator in the place of allocator.go. They keep the devices
// in Node.Object and Pod.Object. The filter asks the allocator whether a pod would get a device, and changes nothing.
//
// # The four rules
//
//  1. A nominee holds its device from the decision on. Otherwise the next pod takes it. After Commit, pass
//     Cluster.Nominate a copy of the pod that records the device. The filter counts the devices of all pods that it
//     is shown, nominated and terminating ones too. A pod that loses its nomination, as those in ClearNominations
//     and the rest of their gangs do, gives up its device.
//  2. Choose the device among the pods that stay. The result names no device, so call the allocator again. Give it
//     the other nominees, and the node's pods except those in Delete and Terminating. Only if that fails, leave out
//     the nominees of lower priority.
//  3. Request the sum as a resource too, such as 700 thousandths of a GPU. That lets Preempt skip nodes. Remove the
//     request while a pod is nominated. Otherwise the pod and its victim both count, and no pod gets the node's other
//     GPUs. Do not lower a node's sum while pods still hold its failed GPU.
//  4. Check the device again when you bind. It may have failed, a victim may still be on it, or a pod of higher
//     priority may have taken it. So your allocator also has to check a given allocation. If the pod's device is not
//     free, or it has none, decide again.
//
// # Gangs
//
// Pass the members without devices. The filter is shown the earlier members, and has to allocate for them first, in
// order. After CommitGroup, record their devices in the same order.
//
// # Restarts
//
// After a restart, the API server knows a nominee's node but not its device. Store the device with the nomination if
// you can. This example chooses again before its first decision, so one of several nominees on a node may lose its
// place and evict again.
//
// # Queues
//
// The example has no queues, which would change two rules. In rule 3, a nominee has to keep its request, because that
// is also its quota. A pod may then evict although a GPU has room. In rule 2, leave out the nominees that give way to
// the preemptor, whatever their priority. docs/tenants.md says which do.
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
	return &preemption.Node{Name: name, Object: gpus, Allocatable: preemption.Resources{gpuSum: sum}}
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
		Nodes: []*preemption.Node{newNode("node", x.gpus)}, Pods: x.running,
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
