package preemption

import (
	"math"
	"sync"

	"example.com/preemption/internal/columnar"
)

// leastPodIndex has the least important running pod of each node. With tenants the engine's bounds do not hold, so a decision
// looks at each node, and this list spares it most of their rows. An update only marks its node.
type leastPodIndex struct {
	mu     sync.Mutex
	stale  columnar.NodeSet
	byNode []leastPod // nil if all nodes have to be read
}

// A leastPod has the lowest own priority of a node's running pods, and the latest start at that priority.
type leastPod struct{ priority, start int64 }

var noRunningPod = leastPod{math.MaxInt64, math.MinInt64}

func (x *leastPodIndex) mark(node int) {
	if x.byNode != nil {
		x.stale.Set(node, true)
	}
}

// leastRunningPods returns a list that is valid until the next update.
func (c *Cluster) leastRunningPods() []leastPod {
	x := &c.engine.lazy.least
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.byNode == nil {
		x.stale, x.byNode = columnar.AllNodes(len(c.nodes)), make([]leastPod, len(c.nodes))
	}
	for node := range x.stale.All {
		x.byNode[node] = c.leastRunningPodOn(node)
		x.stale.Set(node, false)
	}
	return x.byNode
}

func (c *Cluster) leastRunningPodOn(node int) leastPod {
	least, table := noRunningPod, c.engine.table
	if len(c.unitOf) > 0 && table.HasUnits(node) { // the row has the priorities of groups
		for _, p := range c.slots[node].pods {
			own := leastPod{int64(p.Priority), startOf(p.Start)}
			if p.Termination == NotTerminating && (own.priority < least.priority || own.priority == least.priority && own.start > least.start) {
				least = own
			}
		}
		return least
	}
	priorities := table.Priorities(node)
	for i := len(priorities) - 1; i >= 0; i-- {
		if !c.isLeaving(table.Ref(node, i)) {
			return leastPod{int64(priorities[i]), table.Start(node, i)}
		}
	}
	return least
}
