package world

import (
	"math"

	"example.com/preemption"
)

// queues makes a tree: org with the leaves a and b, the leaf c, and the ByPriority leaf old.
func (w *World) queues() []*preemption.Queue {
	return []*preemption.Queue{w.queue("org"), w.queue("a"), w.queue("b"), w.queue("c"), w.queue("old")}
}

func (w *World) queue(name string) *preemption.Queue {
	q := &preemption.Queue{Name: name, ByPriority: name == "old"}
	if name == "a" || name == "b" {
		q.Parent = "org"
	}
	if !w.OneIn(3) {
		q.Guarantee = preemption.Resources{preemption.CPU: int64(w.Choose(8)) * 1000}
	}
	if w.OneIn(4) {
		q.Guarantee = preemption.Resources{"gpu": int64(w.Choose(4))}
	}
	if w.OneIn(6) {
		q.Limit = preemption.Resources{preemption.CPU: int64(2+w.Choose(12)) * 1000}
	}
	return q
}

// queueFor returns a leaf for a pod of that group. A group has one queue.
func (w *World) queueFor(group string) string {
	if group == "" {
		return Pick(w, "a", "b", "c", "old", "")
	}
	return map[string]string{"g0": "a", "g1": "b", "g2": "old"}[group]
}

// cost is one of a few, with the greatest there is among them.
func (w *World) cost() int64 { return Pick[int64](w, 0, 0, 1, 1, 2, 3, 8, 100, math.MaxInt64) }
