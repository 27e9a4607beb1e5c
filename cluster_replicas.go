package preemption

import (
	"slices"
	"sync"

	"example.com/preemption/internal/columnar"
)

// A pod that fits prefers the nodes with the fewest of its own replicas. This file counts those by node, so that a service
// of 10,000 pods is not read again for each of them.

// nodeCounts has a count for each node. Its n-th set has the nodes whose count is over n, and no set is empty.
type nodeCounts []columnar.NodeSet

func (counts nodeCounts) on(node int) (n int) {
	for n < len(counts) && counts[n].Has(node) {
		n++
	}
	return n
}

func (counts *nodeCounts) add(node, nodes int) {
	n := counts.on(node)
	if n == len(*counts) {
		*counts = append(*counts, make(columnar.NodeSet, (nodes+63)/64))
	}
	(*counts)[n].Set(node, true)
}

func (counts *nodeCounts) remove(node int) {
	n := counts.on(node) - 1
	if (*counts)[n].Set(node, false); slices.Max((*counts)[n]) == 0 {
		*counts = (*counts)[:n]
	}
}

// nodesOtherThan returns those of so many nodes whose count is not n.
func (counts nodeCounts) nodesOtherThan(n, nodes int) (others columnar.NodeSet) {
	if n > 0 {
		others = columnar.AllNodes(nodes)
		others.Subtract(counts[n-1])
	}
	if n < len(counts) {
		others.Add(counts[n])
	}
	return others
}

// manyReplicas is from how many replicas on a workload's counts are kept. Fewer are counted in about a microsecond.
const manyReplicas = 64

// replicaCounts has the counts of the large workloads that queries have asked about. Updates keep them current. A clone
// begins without any, and so does a cluster that has lost a node, because the later nodes move up.
type replicaCounts struct {
	mu         sync.Mutex
	byWorkload map[int32]*nodeCounts
}

// countReplicas returns a workload's running replicas, and how many of them each node has. Neither may be modified.
func (c *Cluster) countReplicas(w workloadKey) ([]replica, nodeCounts) {
	x := c.workloadIndex()
	number := x.find(x.keyOf(w), w)
	if number == none {
		return nil, nil
	}
	replicas, kept := x.list[number].replicas, &x.counts
	if len(replicas) < manyReplicas {
		return replicas, c.countByNode(replicas)
	}
	kept.mu.Lock()
	defer kept.mu.Unlock()
	if kept.byWorkload == nil {
		kept.byWorkload = make(map[int32]*nodeCounts)
	}
	if kept.byWorkload[number] == nil {
		kept.byWorkload[number] = new(c.countByNode(replicas))
	}
	return replicas, *kept.byWorkload[number]
}

func (c *Cluster) countByNode(replicas []replica) (counts nodeCounts) {
	for _, r := range replicas {
		counts.add(int(c.rows[r.home]), len(c.nodes))
	}
	return counts
}

func (kept *replicaCounts) add(c *Cluster, workload, home int32) {
	if counts := kept.byWorkload[workload]; counts != nil {
		counts.add(int(c.rows[home]), len(c.nodes))
	}
}

// remove forgets a workload with its last replica, because another one may get its number.
func (kept *replicaCounts) remove(c *Cluster, workload, home int32) {
	if counts := kept.byWorkload[workload]; counts != nil {
		if counts.remove(int(c.rows[home])); len(*counts) == 0 {
			delete(kept.byWorkload, workload)
		}
	}
}

func (c *Cluster) forgetReplicaCounts() {
	if x := c.workloads.Load(); x != nil {
		x.counts.byWorkload = nil
	}
}
