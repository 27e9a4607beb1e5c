package simulate

import (
	"fmt"
	"iter"
	"math"
	"slices"

	"example.com/preemption"
)

// place binds a pod that fits.
func (s *Simulation) place(e preemption.Evaluator, l *life, r *preemption.Result) error {
	node, err := s.choose(&e, l, r.Preemptor, r.Node)
	if err != nil {
		return err
	}
	cleared, err := s.clearedBy(e, r, node)
	if err != nil {
		return err
	}
	if err := s.disclaimAll(cleared); err != nil {
		return err
	}
	return s.bind(l, node.Name)
}

// choose returns the node for a pod that fits. first is the node of the decision. The pod stays there if it is nominated to
// it, and otherwise the placer chooses. A custom Placer has the last word, even on a lower nominee's room.
func (s *Simulation) choose(e *preemption.Evaluator, l *life, p *preemption.Pod, first *preemption.Node) (*preemption.Node, error) {
	switch {
	case first.Name == l.node || l.onlyOn != "":
		return first, nil
	case s.world.Hooks.Choose != nil:
		return s.world.Hooks.Choose(s.cluster, p, s.choices(e, p, first))
	case s.world.Placer != nil:
		return s.ask(p)
	case e.Pack != "":
		return first, nil
	}
	return s.leastAllocated(p, s.choices(e, p, first))
}

// choices yields the nodes that take a pod. With WaitFor, the decision has avoided the room of lower nominees, and a
// score must not undo that. So any other node than the decided one has to take the pod beside all its nominees.
func (s *Simulation) choices(e *preemption.Evaluator, p *preemption.Pod, decided *preemption.Node) iter.Seq2[*preemption.Node, error] {
	if e.WaitFor == nil || s.hasTenants {
		return e.Fitting(s.ctx, s.cluster, p)
	}
	lowest, hasRoomForAll := *p, make(map[*preemption.Node]bool)
	lowest.Priority = math.MinInt32 // no nominee yields to it
	for n, err := range e.Fitting(s.ctx, s.cluster, &lowest) {
		hasRoomForAll[n] = err == nil
	}
	return func(yield func(*preemption.Node, error) bool) {
		for n, err := range e.Fitting(s.ctx, s.cluster, p) {
			if err == nil && n != decided && len(s.cluster.NominatedTo(n.Name)) > 0 && !hasRoomForAll[n] {
				continue
			}
			if !yield(n, err) {
				return
			}
		}
	}
}

func hasTenants(state preemption.ClusterState) bool {
	elastic := func(g *preemption.PodGroup) bool { return g.DisruptionMode == preemption.DisruptAll && g.MinCount > 0 }
	return len(state.Queues) > 0 || slices.ContainsFunc(state.PodGroups, elastic)
}

// clearedBy returns the nominations that a pod clears on the node chosen for it. The decision lists those of
// its own node, so another node needs another question if nominees are concerned.
func (s *Simulation) clearedBy(
	e preemption.Evaluator, r *preemption.Result, n *preemption.Node,
) ([]*preemption.Pod, error) {
	concerned := len(r.ClearNominations) > 0 || s.sparesNominees && s.cluster.Displaces(n, r.Preemptor)
	if n == r.Node || !concerned {
		return r.ClearNominations, nil
	}
	confine(&e, n.Name)
	there, err := e.Preempt(s.ctx, s.cluster, r.Preemptor)
	if err != nil {
		return nil, err
	}
	return there.ClearNominations, nil
}

// ask has the world's placer place one pod.
func (s *Simulation) ask(p *preemption.Pod) (*preemption.Node, error) {
	alone := &preemption.Gang{Namespace: p.Namespace, Name: p.Name, Priority: p.Priority, Members: []*preemption.Pod{p}}
	nodes, err := s.world.Placer(s.ctx, s.cluster, alone)
	if err != nil {
		return nil, fmt.Errorf("the placer, asked for pod %s: %w", p, err)
	}
	if len(nodes) != 1 || nodes[0] == nil {
		return nil, fmt.Errorf("the placer, asked for pod %s, names no node although there is one that takes it", p)
	}
	return nodes[0], nil
}

// leastAllocated is [preemption.LeastAllocated] for one pod, with what is used of
// each node kept from pod to pod.
func (s *Simulation) leastAllocated(p *preemption.Pod, nodes iter.Seq2[*preemption.Node, error]) (*preemption.Node, error) {
	var best *preemption.Node
	most := -1.0
	cpu, memory := p.Requests[preemption.CPU], p.Requests[preemption.Memory]
	for n, err := range nodes {
		if err != nil {
			return nil, err
		}
		if best != nil && s.sparesNominees && s.cluster.Displaces(n, p) && !s.cluster.Displaces(best, p) {
			break // such nodes come last
		}
		if left := s.room[n].left(cpu, memory); left > most {
			best, most = n, left
		}
	}
	if best == nil {
		return nil, fmt.Errorf("no node takes pod %s although one did", p)
	}
	return best, nil
}

// room is how much of each node's cpu and memory its pods request.
type room map[*preemption.Node]*usage

// usage is what there is and what is requested of cpu and memory.
type usage struct{ cpu, memory amount }

type amount struct{ all, used int64 }

func newRoom(c *preemption.Cluster) room {
	r := make(room, len(c.Nodes()))
	for _, n := range c.Nodes() {
		u := &usage{amount{all: n.Allocatable[preemption.CPU]}, amount{all: n.Allocatable[preemption.Memory]}}
		r[n] = u
		for _, p := range c.PodsOn(n) {
			u.add(p, 1)
		}
	}
	return r
}

func (u *usage) add(p *preemption.Pod, sign int64) {
	u.cpu.used += sign * p.Requests[preemption.CPU]
	u.memory.used += sign * p.Requests[preemption.Memory]
}

// left is the share that is left with one more request.
func (a amount) left(more int64) float64 {
	if a.all == 0 {
		return 0
	}
	return float64(a.all-a.used-more) / float64(a.all)
}

// left is the mean of the shares of cpu and memory that are left of a node with
// one more pod, never negative.
func (u *usage) left(cpu, memory int64) float64 {
	return max((u.cpu.left(cpu)+u.memory.left(memory))/2, 0)
}
