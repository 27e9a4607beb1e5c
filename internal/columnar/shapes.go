package columnar

import (
	"cmp"
	"slices"
	"sort"
)

// A Shape stands for the pods that hold equally many devices, have one priority, and are of one kind. It is as large as the largest of them in each
// dimension, and as young as the youngest.
type Shape struct {
	Devices, Priority int32
	Kind              PodKind
	Start             int64
	Requests          [MaxDimensions]int64
	// Only a block's shapes have these: the nodes with such a pod, and its latest start on each.
	lanes  uint64
	starts *lanes
}

// A PodKind is a bit, so that several can be a set.
type PodKind uint8

// The kinds of pods that some searches leave out.
const (
	Replaceable PodKind = 1 << iota
	Irreplaceable
	Terminating
)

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
			merged, _ = merge(merged, &pods[i])
		}
		s.byNode[node] = slices.Clone(merged)
	}
	for block, stale := range nodes {
		if stale == 0 {
			continue
		}
		merged = merged[:0]
		for lane, shapes := range s.byNode[block*blockSize : min((block+1)*blockSize, len(s.byNode))] {
			for i := range shapes {
				var m *Shape
				if merged, m = merge(merged, &shapes[i]); m.starts == nil {
					m.starts = new(lanes)
				}
				m.lanes, m.starts[lane] = m.lanes|1<<lane, shapes[i].Start
			}
		}
		s.byBlock[block] = slices.Clone(merged)
	}
}

func (s *Shape) key() int64 {
	return int64(s.Devices)<<35 + int64(s.Priority)<<3 + int64(s.Kind)
}

// merge also returns the entry that stands for the shape.
func merge(list []Shape, s *Shape) ([]Shape, *Shape) {
	i, found := sort.Find(len(list), func(i int) int { return cmp.Compare(s.key(), list[i].key()) })
	if !found {
		list = slices.Insert(list, i, *s)
	}
	m := &list[i]
	m.Start = max(m.Start, s.Start)
	for dim, amount := range &s.Requests {
		m.Requests[dim] = max(m.Requests[dim], amount)
	}
	return list, m
}
