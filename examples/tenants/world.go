package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/trace"
)

// teams are the queues. The first is the one that borrows.
var teams = [...]string{"research", "ads", "search"}

// A world is the cluster and what has happened to it.
type world struct {
	cluster   *preemption.Cluster
	guarantee int64       // of each team, in thousandths of a GPU
	sizes     []trace.Pod // that arriving pods are drawn from
	random    *rand.Rand
	arrived   int
	usual     *usualMethod // nil: the library decides

	reclaims, refused int
	first             string // explains the first reclaim
	// The victims so far: their number, those of the top priority, and their GPUs.
	evicted, top int
	gpus         int64
}

// newWorld fills so many nodes with the trace's GPU pods, all of the team that borrows.
func newWorld(count int, usual bool) (*world, error) {
	nodes, err := trace.Nodes()
	if err != nil {
		return nil, err
	}
	pods, err := trace.Pods()
	if err != nil {
		return nil, err
	}
	nodes, pods = trace.Sample(nodes, count), slices.DeleteFunc(pods, func(p trace.Pod) bool { return p.GPU == 0 })
	w := &world{sizes: pods, random: rand.New(rand.NewPCG(1, 1))}
	var state preemption.ClusterState
	var total int64
	for i := range nodes {
		state.Nodes, total = append(state.Nodes, nodes[i].Object()), total+nodes[i].GPU
	}
	w.guarantee = (total + 2) / 3
	for _, team := range teams {
		state.Queues = append(state.Queues, &preemption.Queue{Name: team, Guarantee: preemption.Resources{trace.GPU: w.guarantee}})
	}
	for i, at := range trace.BestFit(nodes, pods) {
		if at >= 0 {
			p := newPod(teams[0], pods[i].Name, &pods[i])
			p.NodeName, p.Start = nodes[at].Name, pods[i].Created
			state.Pods = append(state.Pods, p)
		}
	}
	if usual {
		w.usual = newUsualMethod(state.Pods)
	}
	w.cluster, err = preemption.NewCluster(state)
	return w, err
}

func newPod(team, name string, like *trace.Pod) *preemption.Pod {
	return &preemption.Pod{Namespace: team, Name: name, UID: name, Queue: team, Priority: trace.Priority[like.QoS], Requests: like.Requests(), Object: like}
}

// patience is how many of a team's pods may find no place before it stops for the hour.
const patience = 20

// grow lets the returning teams submit pods in turn, until each uses so many GPUs.
func (w *world) grow(ctx context.Context, wanted int64) error {
	var misses [len(teams)]int
	for busy := true; busy; {
		busy = false
		for i := 1; i < len(teams); i++ {
			like := &w.sizes[w.random.IntN(len(w.sizes))]
			if misses[i] >= patience {
				continue
			}
			if busy = true; w.cluster.QueueUse(teams[i])[trace.GPU]+like.GPU > wanted {
				misses[i]++
				continue
			}
			w.arrived++
			placed, err := w.schedule(ctx, newPod(teams[i], fmt.Sprint("pod-", w.arrived), like))
			if err != nil {
				return err
			}
			if !placed {
				misses[i]++
				w.refused++
			}
		}
	}
	return nil
}

// reclaiming evicts the best victims. It spares the pods of the teams that return, so that both
// methods choose among the same pods.
var reclaiming = preemption.Evaluator{
	Victims: preemption.VictimsBest,
	Eligible: func(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
		return v.Pods[0].Queue == teams[0]
	},
}

// decide returns the node for a pod, nil if there is none, and the victims.
func (w *world) decide(ctx context.Context, p *preemption.Pod) (*preemption.Node, []*preemption.Pod, error) {
	if w.usual != nil {
		for n, err := range reclaiming.Fitting(ctx, w.cluster, p) {
			return n, nil, err
		}
		n, victims := w.usual.reclaim(w.cluster, p, w.cluster.QueueUse(teams[0])[trace.GPU]-w.guarantee)
		return n, victims, nil
	}
	r, err := reclaiming.Preempt(ctx, w.cluster, p)
	if err != nil {
		return nil, nil, err
	}
	if w.first == "" && len(r.Borrowings) > 0 {
		w.first = fmt.Sprintf("%s evicts %v on %s, because\n%s", p, r.Delete, r.Node.Name, r.Borrowings[0])
	}
	return r.Node, r.Delete, nil
}

// schedule does at once what a scheduler would: it evicts the victims and binds the pod.
func (w *world) schedule(ctx context.Context, p *preemption.Pod) (placed bool, err error) {
	node, victims, err := w.decide(ctx, p)
	if err != nil || node == nil {
		return false, err
	}
	w.reclaims += min(len(victims), 1)
	for _, victim := range victims {
		if w.evicted, w.gpus = w.evicted+1, w.gpus+victim.Requests[trace.GPU]; victim.Priority == trace.Priority["LS"] {
			w.top++
		}
		if err := w.cluster.RemovePod(victim.Namespace, victim.Name); err != nil {
			return false, err
		}
	}
	p.NodeName, p.Start = node.Name, trace.Epoch.AddDate(1, 0, 0).Add(time.Duration(w.arrived)*time.Second)
	return true, w.cluster.AddPod(p)
}
