package schedule_test

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"example.com/preemption"
)

// A varied world combines what the plain ones keep apart or lack. It has three teams with limits, a department or a queue with
// ByPriority, and a namespace for each. Some nodes and pods have no GPU, and some victims take five minutes to stop.

const legacy = "legacy" // the name of the queue with ByPriority

func (w *world) oneIn(n int) bool { return w.rng.IntN(n) == 0 }

func pick[T any](w *world, of ...T) T { return of[w.rng.IntN(len(of))] }

// varyPlatform draws the nodes and the queues again.
func (w *world) varyPlatform() {
	var gpus int64
	isMixed := w.oneIn(2)
	for i, n := range w.state.Nodes {
		if isMixed && i > 1 && w.oneIn(3) {
			n.Allocatable[gpu] = 0
		}
		gpus += n.Allocatable[gpu]
	}
	if w.state.Queues, w.teams = nil, []string{""}; w.oneIn(5) {
		return
	}
	w.teams = []string{"ads", "lab", "ops"}
	left, namesMemory := gpus, w.oneIn(4)
	for _, name := range w.teams {
		q := team(name, "", w.rng.Int64N(min(left, gpus*2/3)+1))
		if left -= q.Guarantee[gpu]; namesMemory {
			q.Guarantee["memory"] = w.rng.Int64N(33)
		}
		if w.oneIn(3) {
			q.Limit = preemption.Resources{gpu: q.Guarantee[gpu] + w.rng.Int64N(10)}
		}
		w.state.Queues = append(w.state.Queues, q)
	}
	ads, lab := w.state.Queues[0], w.state.Queues[1]
	parent, pooled := &preemption.Queue{Name: department}, ads.Guarantee[gpu]+lab.Guarantee[gpu]
	switch w.rng.IntN(6) {
	case 0, 1:
		return
	case 2:
		q := &preemption.Queue{Name: legacy, ByPriority: true}
		if w.oneIn(3) {
			q.Limit = preemption.Resources{gpu: w.rng.Int64N(20)}
		}
		w.state.Queues, w.teams = append(w.state.Queues, q), append(w.teams, legacy)
		return
	case 3:
		parent.Guarantee = preemption.Resources{gpu: w.rng.Int64N(pooled + 1)}
	case 4:
		parent.Limit = preemption.Resources{gpu: pooled + w.rng.Int64N(10)}
	}
	ads.Parent, lab.Parent, w.state.Queues = department, department, slices.Insert(w.state.Queues, 0, parent)
}

// varyJob draws more of the pod that a job's or service's pods are copies of.
func (w *world) varyJob(p *preemption.Pod) {
	if w.oneIn(2) && p.Owner.Name != "s0" { // that service stays in the namespace of its PDB
		p.Namespace = "of-" + p.Queue
	}
	if w.oneIn(5) {
		delete(p.Requests, gpu)
	}
	p.GracePeriod, p.Labels = pick(w, 0, 20*time.Second, 20*time.Second, 90*time.Second, 5*time.Minute), map[string]string{"tier": w.drawTier()}
	switch {
	case !w.constrained:
	case w.oneIn(4):
		tier := &preemption.Selector{MatchLabels: map[string]string{"tier": w.drawTier()}}
		p.Constraints = &preemption.Constraints{PodAntiAffinity: []preemption.PodAffinityTerm{
			{TopologyKey: pick(w, "host", "host", "rack"), Selector: tier, NamespaceSelector: &preemption.Selector{}},
		}}
	case w.oneIn(8):
		p.HostPorts = []preemption.HostPort{{Port: 80}}
	}
}

func (w *world) drawTier() string { return pick(w, "u", "v", "w") }

// varyGroup may make a group elastic. Or it puts the group below an atomic parent, and returns a second group for the job's head.
func (w *world) varyGroup(g *preemption.PodGroup) (head string) {
	switch w.rng.IntN(4) {
	case 0:
		g.MinCount = 1 + w.rng.IntN(2)
	case 1:
		parent := &preemption.CompositePodGroup{Namespace: g.Namespace, Name: g.Name, DisruptionMode: preemption.DisruptAll}
		w.state.CompositePodGroups = append(w.state.CompositePodGroups, parent)
		w.must(w.cluster.SetCompositePodGroup(parent))
		*g = preemption.PodGroup{Namespace: g.Namespace, Name: g.Name, Parent: g.Name}
		head = g.Name + "-head"
		w.setGroup(&preemption.PodGroup{Namespace: g.Namespace, Name: head, Parent: g.Name})
	}
	return head
}

// upset now and then loses a node, moves a part of a guarantee, or replaces a service's replica as a rollout does.
func (w *world) upset() {
	switch luck := w.rng.IntN(40); {
	case luck == 0:
		lost := pick(w, w.state.Nodes...).Name
		w.setSchedulable(lost, false)
		for _, p := range w.pods() {
			if p.NodeName == lost {
				w.remove(p)
			}
		}
	case luck == 1 && len(w.state.Queues) > 0:
		giver, taker := pick(w, "ads", "lab", "ops"), pick(w, "ads", "lab", "ops")
		amount := min(w.rng.Int64N(4), w.queue(giver).Guarantee[gpu])
		w.regrant(giver, w.queue(giver).Guarantee[gpu]-amount)
		w.regrant(taker, w.queue(taker).Guarantee[gpu]+amount)
	case luck < 8:
		service := fmt.Sprint("s", w.rng.IntN(3))
		if i := slices.IndexFunc(w.pods(), func(p *preemption.Pod) bool { return p.Owner.Name == service && isRunning(p) }); i >= 0 {
			w.replace(w.stop(w.pods()[i]))
		}
	}
}

func (w *world) queue(name string) *preemption.Queue {
	if i := slices.IndexFunc(w.state.Queues, func(q *preemption.Queue) bool { return q.Name == name }); i >= 0 {
		return w.state.Queues[i]
	}
	return nil
}

func (w *world) regrant(name string, gpus int64) {
	q := *w.queue(name)
	q.Guarantee = maps.Clone(q.Guarantee)
	q.Guarantee[gpu] = gpus
	w.state.Queues[slices.Index(w.state.Queues, w.queue(name))] = &q
	w.must(w.cluster.SetQueue(&q))
}

func (w *world) node(name string) *preemption.Node {
	return w.state.Nodes[slices.IndexFunc(w.state.Nodes, func(n *preemption.Node) bool { return n.Name == name })]
}

func (w *world) setSchedulable(name string, isSchedulable bool) {
	n := *w.node(name)
	n.Unschedulable = !isSchedulable
	w.state.Nodes[slices.Index(w.state.Nodes, w.node(name))] = &n
	w.must(w.cluster.UpdateNode(&n))
}
