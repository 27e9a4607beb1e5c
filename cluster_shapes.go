package preemption

import (
	"math"
	"slices"
	"sync"

	"example.com/preemption/internal/columnar"
)

// A shapeIndex knows how many devices each bound pod holds, and which shapes of pods each node has. The first decision that would
// evict a pod with devices builds it. From then on an update only marks its node.
type shapeIndex struct {
	mu        sync.Mutex
	stale     columnar.NodeSet
	resources []string         // the engine's dimensions at the time
	byNode    *columnar.Shapes // nil if all nodes have to be read
	byPod     []int32
}

func (x *shapeIndex) mark(node int) {
	if x.byNode != nil {
		x.stale.Set(node, true)
	}
}

// deviceBoundsFor returns the bounds for a search among victims that have no higher priority than these, and no more devices. They
// are valid until the next update.
func (c *Cluster) deviceBoundsFor(victims []*Victim, kinds columnar.PodKind) *columnar.DeviceBounds {
	top := scoreOf(victims).Highest
	if c.engine.table.HasOddUnits() { // a pod's own priority then says nothing
		top = math.MaxInt64
	}
	return c.shapes().DeviceBounds(c.devicesOfResident, columnar.Victims{Top: top, Kinds: kinds}, min(devicesOf(victims...), mostWholeDevices*oneDevice))
}

func (c *Cluster) shapes() *columnar.Shapes {
	x, workloads := &c.engine.lazy.shapes, c.workloadIndex()
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.byNode == nil || !slices.Equal(x.resources, c.engine.names) {
		x.stale, x.byNode, x.resources = columnar.AllNodes(len(c.nodes)), columnar.NewShapes(len(c.nodes)), slices.Clone(c.engine.names)
	}
	if missing := len(c.pods.entries) - len(x.byPod); missing > 0 {
		x.byPod = append(x.byPod, make([]int32, missing)...)
	}
	x.byNode.Update(x.stale, func(node int, shapes []columnar.Shape) []columnar.Shape {
		s := c.slots[node]
		for _, p := range s.pods {
			id, kind := c.pods.numberOf(p), columnar.Replaceable
			if p.Termination != NotTerminating {
				kind = columnar.Terminating
			} else if workloads.isIrreplaceable(c, id) {
				kind = columnar.Irreplaceable
			}
			shape := columnar.Shape{Devices: int32(devicesHeld(p, s.node)), Priority: p.Priority, Kind: kind, Start: startOf(p.Start)}
			for dim := range x.resources {
				shape.Requests[dim] = c.engine.amount(p, dim)
			}
			x.byPod[id], shapes = shape.Devices, append(shapes, shape)
		}
		return shapes
	})
	clear(x.stale)
	return x.byNode
}

// devicesOfResident returns the devices of one of the table's residents, on all its nodes.
func (c *Cluster) devicesOfResident(ref int32) int64 {
	byPod := c.engine.lazy.shapes.byPod
	if ref >= 0 {
		return int64(byPod[ref])
	}
	u := c.engine.units[^ref]
	if held := u.held.Load(); held > 0 {
		return held
	}
	var held int64
	for _, id := range u.members {
		held += int64(byPod[id])
	}
	u.held.Store(held)
	return held
}

// cloneTo spares a clone's first decision the reading of every pod.
func (x *shapeIndex) cloneTo(k *shapeIndex) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.byNode != nil {
		k.stale, k.resources, k.byNode, k.byPod = slices.Clone(x.stale), x.resources, x.byNode.Clone(), slices.Clone(x.byPod)
	}
}
