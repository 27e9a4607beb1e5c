package main

import (
	"slices"

	"example.com/preemption"
	"example.com/preemption/internal/trace"
)

// usualMethod is how batch schedulers commonly reclaim. It takes the borrower's pods in order, the
// lowest priority and the youngest first, for as long as the borrower is over its guarantee, until
// the pod fits on some node. Then it puts back those that were not needed, the last one first.
type usualMethod struct {
	order []*preemption.Pod
}

func newUsualMethod(borrowers []*preemption.Pod) *usualMethod {
	return &usualMethod{slices.SortedFunc(slices.Values(borrowers), func(a, b *preemption.Pod) int {
		return preemption.CompareImportance(preemption.NewPodVictim(a, nil), preemption.NewPodVictim(b, nil))
	})}
}

// room is GPUs, CPU and memory.
type room [3]int64

// with returns the room after a pod is added (+1) or removed (-1).
func (r room) with(p *preemption.Pod, sign int64) room {
	size := p.Object.(*trace.Pod)
	return room{r[0] - sign*size.GPU, r[1] - sign*size.CPU, r[2] - sign*size.Memory}
}

func (r room) takes(p *preemption.Pod) bool {
	left := r.with(p, +1)
	return slices.Min(left[:]) >= 0
}

// reclaim returns the node for a pod, nil if it finds none, and the victims, which it forgets.
func (m *usualMethod) reclaim(c *preemption.Cluster, p *preemption.Pod, borrowed int64) (*preemption.Node, []*preemption.Pod) {
	free := make(map[string]room)
	for i := 0; i < len(m.order) && borrowed > 0; i++ {
		victim := m.order[i]
		r, known := free[victim.NodeName]
		if !known {
			n := c.Node(victim.NodeName)
			r = room{n.Allocatable[trace.GPU], n.Allocatable[preemption.CPU], n.Allocatable[preemption.Memory]}
			for _, x := range c.PodsOn(n) {
				r = r.with(x, +1)
			}
		}
		r, borrowed = r.with(victim, -1), borrowed-victim.Requests[trace.GPU]
		if free[victim.NodeName] = r; r.takes(p) {
			victims := putBack(m.order[:i+1], r, p)
			m.order = slices.DeleteFunc(m.order, func(x *preemption.Pod) bool { return slices.Contains(victims, x) })
			return c.Node(victim.NodeName), victims
		}
	}
	return nil, nil
}

// putBack returns those of the pods taken that have to go from the node of the last one.
func putBack(taken []*preemption.Pod, free room, p *preemption.Pod) (victims []*preemption.Pod) {
	for _, x := range slices.Backward(taken) {
		switch back := free.with(x, +1); {
		case x.NodeName != taken[len(taken)-1].NodeName:
		case back.takes(p):
			free = back
		default:
			victims = append(victims, x)
		}
	}
	return victims
}
