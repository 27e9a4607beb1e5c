package main

import (
	"fmt"
	"slices"

	"example.com/preemption"
	"example.com/preemption/internal/trace"
)

// gpuNodes is how many nodes of the trace have GPUs.
const gpuNodes = 1213

// qosLabel is the label of a pod that names its class.
const qosLabel = "qos"

// A world is the cluster with what the report says of it.
type world struct {
	cluster     *preemption.Cluster
	pods, gangs int
	gpus, used  int64 // in thousandths
}

// newWorld places the pods of the trace that ask for GPUs on so many of its GPU
// nodes by best fit, and forms gangs of so many of them.
func newWorld(source trace.Source, count, gangSize int) (*world, error) {
	nodes, err := loadNodes(source)
	if err != nil {
		return nil, err
	}
	pods, err := loadPods(source)
	if err != nil {
		return nil, err
	}
	nodes = trace.Sample(nodes, count)

	w := &world{}
	state := preemption.ClusterState{AsKubeScheduler: true} // the experiment starts from kube-scheduler's answers
	for i := range nodes {
		state.Nodes = append(state.Nodes, nodes[i].Object())
		w.gpus += nodes[i].GPU
	}
	for i, at := range trace.BestFit(nodes, pods) {
		if at < 0 {
			continue
		}
		p := &pods[i]
		state.Pods = append(state.Pods, &preemption.Pod{
			Namespace: "trace", Name: p.Name, UID: p.Name, Labels: map[string]string{qosLabel: p.QoS},
			Priority: trace.Priority[p.QoS], Requests: p.Requests(), NodeName: nodes[at].Name, Start: p.Created,
		})
		w.used += p.GPU
	}
	state.PodGroups = formGangs(state.Pods, gangSize)
	w.pods, w.gangs = len(state.Pods), len(state.PodGroups)
	w.cluster, err = preemption.NewCluster(state)
	return w, err
}

// formGangs makes running gangs, of which the trace says nothing: pods with whole GPUs that are
// alike in class and requests join in their order, so many to a gang.
func formGangs(pods []*preemption.Pod, size int) (groups []*preemption.PodGroup) {
	forming := make(map[string][]*preemption.Pod)
	for _, p := range pods {
		if size < 2 || p.Requests[trace.GPU] < 1000 {
			continue
		}
		kind := fmt.Sprint(p.Priority, p.Requests)
		forming[kind] = append(forming[kind], p)
		if len(forming[kind]) < size {
			continue
		}
		g := &preemption.PodGroup{Namespace: p.Namespace, Name: fmt.Sprint("gang-", len(groups)), Priority: p.Priority, DisruptionMode: preemption.DisruptAll}
		for _, member := range forming[kind] {
			member.Group = g.Name
		}
		groups = append(groups, g)
		delete(forming, kind)
	}
	return groups
}

// loadNodes reads the nodes with GPUs.
func loadNodes(source trace.Source) ([]trace.Node, error) {
	nodes, err := source.Nodes()
	return slices.DeleteFunc(nodes, func(n trace.Node) bool { return n.GPU == 0 }), err
}

// loadPods reads the pods that ask for GPUs.
func loadPods(source trace.Source) ([]trace.Pod, error) {
	pods, err := source.Pods()
	return slices.DeleteFunc(pods, func(p trace.Pod) bool { return p.GPU == 0 }), err
}
