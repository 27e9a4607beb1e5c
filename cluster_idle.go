package preemption

import (
	"slices"

	"example.com/preemption/internal/columnar"
)

// An idleIndex has what is left of some devices on each node, so that the refusals of a cycle do not each read all nodes. An
// update only marks its node. Only [Cluster.Schedule] reads the index, and that runs alone.
type idleIndex []*idleDevice

type idleDevice struct {
	name    string
	stale   columnar.NodeSet
	amounts columnar.SlicedColumn
}

// mostIdleDevices drops the oldest, because each update marks all of them.
const mostIdleDevices = 32

func (x idleIndex) mark(node int) {
	for _, d := range x {
		d.stale.Set(node, true)
	}
}

// idleAmounts returns what no pod uses or holds of a device on each node. That is valid until the next update.
func (c *Cluster) idleAmounts(device string) columnar.SlicedColumn {
	x := &c.engine.lazy.idle
	i := slices.IndexFunc(*x, func(d *idleDevice) bool { return d.name == device })
	if i < 0 {
		*x = append((*x)[max(len(*x)-mostIdleDevices+1, 0):], &idleDevice{name: device, stale: columnar.AllNodes(len(c.nodes))})
		i = len(*x) - 1
	}
	d := (*x)[i]
	for node := range d.stale.All {
		d.amounts.Set(node, c.leftOn(node, device))
	}
	clear(d.stale)
	return d.amounts
}
