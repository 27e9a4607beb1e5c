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

// A team is a queue with a guarantee of one resource.
type team struct {
	name, resource string
	guarantee      int64       // in thousandths
	sizes          []trace.Pod // that its arriving pods are drawn from
}

// borrower is the team that has filled the cluster.
const borrower = "research"

// A world is the cluster and what has happened to it.
type world struct {
	cluster *preemption.Cluster
	teams   []team // the borrower first
	random  *rand.Rand
	arrived int
	usual   *usualMethod // nil: the library decides

	reclaims, refused int
	first             string            // explains the first reclaim
	pending           []*preemption.Pod // the victims' replacements
	// The victims so far: their number, those of the top priority, and their GPUs.
	evicted, top int
	gpus         int64
}

// newWorld fills so many nodes with the trace's GPU pods, all of the team that borrows.
func newWorld(source trace.Source, count int, usual bool) (*world, error) {
	nodes, err := source.Nodes()
	if err != nil {
		return nil, err
	}
	pods, err := source.Pods()
	if err != nil {
		return nil, err
	}
	cpuOnly := slices.DeleteFunc(slices.Clone(pods), func(p trace.Pod) bool { return p.GPU > 0 })
	nodes, pods = trace.Sample(nodes, count), slices.DeleteFunc(pods, func(p trace.Pod) bool { return p.GPU == 0 })
	var state preemption.ClusterState
	var gpus, cores int64
	for i := range nodes {
		state.Nodes, gpus, cores = append(state.Nodes, nodes[i].Object()), gpus+nodes[i].GPU, cores+nodes[i].CPU
	}
	third := (gpus + 2) / 3
	w := &world{random: rand.New(rand.NewPCG(1, 1)), teams: []team{
		{borrower, trace.GPU, third, pods}, {"ads", trace.GPU, third, pods}, {"search", trace.GPU, third, pods},
		{"web", preemption.CPU, cores / 5, cpuOnly},
	}}
	for _, t := range w.teams {
		state.Queues = append(state.Queues, &preemption.Queue{
			Name: t.name, Guarantee: preemption.Resources{t.resource: t.guarantee},
		})
	}
	for i, at := range trace.BestFit(nodes, pods) {
		if at >= 0 {
			p := newPod(borrower, pods[i].Name, &pods[i])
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
	return &preemption.Pod{
		Namespace: team, Name: name, UID: name, Queue: team, Priority: trace.Priority[like.QoS],
		Requests: like.Requests(), Object: like,
	}
}

// patience is how many of a team's pods may find no place before it stops for the hour.
const patience = 20

func (w *world) used(t team) int64 { return w.cluster.QueueUse(t.name)[t.resource] }

// grow lets the returning teams submit pods in turn, until each uses what it wants by that hour.
func (w *world) grow(ctx context.Context, hour int64) error {
	returning := w.teams[1:]
	misses := make([]int, len(returning))
	for slices.Min(misses) < patience {
		for i, t := range returning {
			like := &t.sizes[w.random.IntN(len(t.sizes))]
			if misses[i] >= patience || w.used(t)+like.Requests()[t.resource] > t.guarantee*hour/hours {
				misses[i]++
				continue
			}
			placed, err := w.schedule(ctx, &reclaiming, newPod(t.name, fmt.Sprint("pod-", w.arrived+1), like))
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

// mostRounds is after how many rounds of replacements the cluster counts as never at rest.
const mostRounds = 20

// settle schedules the victims' replacements, which may evict whom the rules allow, and then those of
// their victims. It returns the number of the first round in which none finds a place.
func (w *world) settle(ctx context.Context) (rounds int, err error) {
	for rounds = 1; rounds <= mostRounds; rounds++ {
		waiting, moved := w.pending, false
		w.pending = nil
		for _, p := range waiting {
			placed, err := w.schedule(ctx, &preemption.Evaluator{}, p)
			if err != nil {
				return 0, err
			}
			if !placed {
				w.pending = append(w.pending, p)
			}
			moved = moved || placed
		}
		if !moved {
			return rounds, nil
		}
	}
	return 0, fmt.Errorf("pods still evict each other after %d rounds", mostRounds)
}

// reclaiming evicts the best victims. It spares the pods of the teams that return, so that both
// methods choose among the same pods.
var reclaiming = preemption.Evaluator{
	Victims: preemption.VictimsBest,
	Eligible: func(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
		return v.Pods[0].Queue == borrower
	},
}

// decide returns the node for a pod, nil if there is none, and the victims.
func (w *world) decide(
	ctx context.Context, e *preemption.Evaluator, p *preemption.Pod,
) (*preemption.Node, []*preemption.Pod, error) {
	if w.usual != nil {
		for n, err := range e.Fitting(ctx, w.cluster, p) {
			return n, nil, err
		}
		n, victims := w.usual.reclaim(w.cluster, p, w.cluster.QueueUse(borrower)[trace.GPU]-w.teams[0].guarantee)
		return n, victims, nil
	}
	r, err := e.Preempt(ctx, w.cluster, p)
	if err != nil {
		return nil, nil, err
	}
	if w.first == "" && len(r.Borrowings) > 0 {
		w.first = fmt.Sprintf("%s evicts %v on %s, because\n%s", p, r.Delete, r.Node.Name, r.Borrowings[0])
	}
	return r.Node, r.Delete, nil
}

// schedule does at once what a scheduler would: it evicts the victims and binds the pod.
func (w *world) schedule(ctx context.Context, e *preemption.Evaluator, p *preemption.Pod) (placed bool, err error) {
	w.arrived++
	node, victims, err := w.decide(ctx, e, p)
	if err != nil || node == nil {
		return false, err
	}
	w.reclaims += min(len(victims), 1)
	for _, victim := range victims {
		w.evicted, w.gpus = w.evicted+1, w.gpus+victim.Requests[trace.GPU]
		w.pending = append(w.pending, newPod(victim.Queue, victim.Name, victim.Object.(*trace.Pod)))
		if victim.Priority == trace.Priority["LS"] {
			w.top++
		}
		if err := w.cluster.RemovePod(victim.Namespace, victim.Name); err != nil {
			return false, err
		}
	}
	p.NodeName, p.Start = node.Name, trace.Epoch.AddDate(1, 0, 0).Add(time.Duration(w.arrived)*time.Second)
	return true, w.cluster.AddPod(p)
}
