package columnar

import (
	"cmp"
	"slices"
	"sort"
)

// A Shape stands for the pods that hold equally many devices and have one priority. It is as large as the largest of them in each
// dimension, and as young as the youngest.
type Shape struct {
	Devices, Priority int32
	Start             int64
	Requests          [MaxDimensions]int64
	lanes             uint64 // the nodes of its block that have such a pod
}

// Shapes has the shapes of each node and of each block. A list has the fewest devices first, and is never modified.
type Shapes struct{ byNode, byBlock [][]Shape }

// NewShapes returns those of empty nodes.
func NewShapes(nodes int) *Shapes {
	return &Shapes{make([][]Shape, nodes), make([][]Shape, blocksOf(nodes))}
}

// Clone returns an independent copy.
func (s *Shapes) Clone() *Shapes { return &Shapes{slices.Clone(s.byNode), slices.Clone(s.byBlock)} }

// Update reads some nodes again. The function appends one shape for each pod of a node.
func (s *Shapes) Update(nodes NodeSet, appendPods func(node int, shapes []Shape) []Shape) {
	var pods, merged []Shape
	for node := range nodes.All {
		pods, merged = appendPods(node, pods[:0]), merged[:0]
		for i := range pods {
			pods[i].lanes = 1 << (node % blockSize)
			merged = merge(merged, &pods[i])
		}
		s.byNode[node] = slices.Clone(merged)
	}
	for block, stale := range nodes {
		if stale == 0 {
			continue
		}
		merged = merged[:0]
		for _, shapes := range s.byNode[block*blockSize : min((block+1)*blockSize, len(s.byNode))] {
			for i := range shapes {
				merged = merge(merged, &shapes[i])
			}
		}
		s.byBlock[block] = slices.Clone(merged)
	}
}

func merge(list []Shape, s *Shape) []Shape {
	i, found := sort.Find(len(list), func(i int) int {
		return cmp.Or(cmp.Compare(s.Devices, list[i].Devices), cmp.Compare(s.Priority, list[i].Priority))
	})
	if !found {
		return slices.Insert(list, i, *s)
	}
	m := &list[i]
	m.Start, m.lanes = max(m.Start, s.Start), m.lanes|s.lanes
	for dim, amount := range &s.Requests {
		m.Requests[dim] = max(m.Requests[dim], amount)
	}
	return list
}
