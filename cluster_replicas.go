package preemption

import (
	"cmp"
	"container/heap"
	"slices"
)

// replicaHeaps has the running replicas of each workload in a heap, with the one to keep on top. A sorted list
// would make every update linear in the size of the workload.
type replicaHeaps struct {
	ofWorkload map[workloadKey]*replicaHeap
	// places is indexed by a pod's number, and covers all running pods. A search can so learn whether a pod is
	// spare without reading it, which is several times faster.
	places []replicaPlace
}

type replicaPlace struct {
	heap            *replicaHeap // nil if the pod is no running replica
	index, priority int32
	unique          bool
}

type replicaHeap struct {
	all      *replicaHeaps
	workload workloadKey
	replicas []replica
}

type replica struct {
	pod *Pod
	id  int32
}

// compareSeniority puts the replica first that its workload should keep: a ready one, and then the older one. Names
// break ties, so that the order of updates does not matter.
func compareSeniority(a, b *Pod) int {
	switch {
	case a.NotReady && !b.NotReady:
		return +1
	case b.NotReady && !a.NotReady:
		return -1
	}
	return cmp.Or(cmp.Compare(startOf(a.Start), startOf(b.Start)), cmp.Compare(a.Name, b.Name))
}

func (c *Cluster) replicaHeaps() *replicaHeaps {
	if c.workloads.replicas.Load() == nil {
		heaps := &replicaHeaps{ofWorkload: make(map[workloadKey]*replicaHeap)}
		for id := range int32(len(c.pods.entries)) {
			if c.isRunning(id) {
				heaps.add(id, c.pods.at(id).pod)
			}
		}
		c.workloads.replicas.CompareAndSwap(nil, heaps)
	}
	return c.workloads.replicas.Load()
}

// seniorBelow returns the most senior pod in the part of a heap that has the given root, or nil if there is none.
// It descends only below the pods to skip.
func seniorBelow(replicas []replica, root int, skip map[*Pod]bool) *Pod {
	if root >= len(replicas) {
		return nil
	}
	if p := replicas[root].pod; !skip[p] {
		return p
	}
	left, right := seniorBelow(replicas, 2*root+1, skip), seniorBelow(replicas, 2*root+2, skip)
	if left == nil || right != nil && compareSeniority(right, left) < 0 {
		return right
	}
	return left
}

func (x *replicaHeaps) add(id int32, p *Pod) {
	for int(id) >= len(x.places) {
		x.places = append(x.places, replicaPlace{})
	}
	x.places[id] = replicaPlace{priority: p.Priority, unique: p.Unique}
	if !isReplica(p) {
		return
	}
	w, _ := workloadOf(p)
	if x.ofWorkload[w] == nil {
		x.ofWorkload[w] = &replicaHeap{all: x, workload: w}
	}
	heap.Push(x.ofWorkload[w], replica{p, id})
}

func (x *replicaHeaps) remove(id int32) {
	if int(id) >= len(x.places) || x.places[id].heap == nil {
		return
	}
	h := x.places[id].heap
	heap.Remove(h, int(x.places[id].index))
	x.places[id] = replicaPlace{}
	if h.Len() == 0 {
		delete(x.ofWorkload, h.workload)
	}
}

func (x *replicaHeaps) clone() *replicaHeaps {
	clone := &replicaHeaps{make(map[workloadKey]*replicaHeap, len(x.ofWorkload)), slices.Clone(x.places)}
	for w, original := range x.ofWorkload {
		h := &replicaHeap{clone, w, slices.Clone(original.replicas)}
		clone.ofWorkload[w] = h
		for i := range h.replicas {
			h.notePlace(i)
		}
	}
	return clone
}

func (h *replicaHeap) notePlace(i int) {
	place := &h.all.places[h.replicas[i].id]
	place.heap, place.index = h, int32(i)
}

// The remaining methods are those of [heap.Interface].

func (h *replicaHeap) Len() int { return len(h.replicas) }
func (h *replicaHeap) Less(i, j int) bool {
	return compareSeniority(h.replicas[i].pod, h.replicas[j].pod) < 0
}

func (h *replicaHeap) Swap(i, j int) {
	h.replicas[i], h.replicas[j] = h.replicas[j], h.replicas[i]
	h.notePlace(i)
	h.notePlace(j)
}

func (h *replicaHeap) Push(r any) {
	h.replicas = append(h.replicas, r.(replica))
	h.notePlace(h.Len() - 1)
}

func (h *replicaHeap) Pop() any {
	h.replicas = slices.Delete(h.replicas, h.Len()-1, h.Len())
	return nil // no caller reads it
}
