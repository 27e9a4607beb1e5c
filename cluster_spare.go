package preemption

import (
	"math"
	"slices"
	"sync"

	"example.com/preemption/internal/columnar"
)

// Where most workloads have one pod, the engine's bounds say little about a search among spare replicas, because they count
// every pod. That search would then evaluate nearly all nodes. This file tells it how many spare replicas each node needs.

// countedSpares is up to how many victims the bounds tell apart.
const countedSpares = 4

// spareBounds has what each node's spare replicas can free. An update only marks a node, and the next search reads it again.
// The slices are indexed by a node's number.
type spareBounds struct {
	mu        sync.Mutex
	resources []string // the engine's dimensions at the time
	current   []bool
	// lowestKept is the lowest priority of a pod that is not spare. The bounds hold for a search that keeps all such pods.
	lowestKept []int64
	freed      [][]freedAmounts // by dimension, and then by node
}

// freedAmounts are what the largest spare replica frees, the two largest, and so on. The last is what all of them free.
type freedAmounts [countedSpares + 1]int64

func (b *spareBounds) forget(node int32) {
	if int(node) < len(b.current) {
		b.current[node] = false
	}
}

// needingMoreSpares bounds a search that keeps all pods from some priority upwards, except for spare replicas. For one victim,
// two, and so on, it returns the nodes that need more. On those of the last set no victims are enough.
func (c *Cluster) needingMoreSpares(keptFrom int32, demands []columnar.Demand) []columnar.NodeSet {
	x, table := c.workloadIndex(), c.engine.table
	b := &x.bounds
	b.refresh(c, x.places)
	sets := make([]columnar.NodeSet, len(freedAmounts{}))
	for i := range sets {
		sets[i] = make(columnar.NodeSet, (len(c.nodes)+63)/64)
	}
	for _, d := range demands {
		if d.Dim == columnar.Seat {
			continue
		}
		for node, s := range c.homes {
			if s == nil || b.lowestKept[node] < int64(keptFrom) {
				continue
			}
			row := int(c.rows[node])
			free := table.Free(row, d.Dim)
			for n, freed := range &b.freed[d.Dim][node] {
				if free+freed >= d.Amount {
					break
				}
				sets[n][row/64] |= 1 << (row % 64)
			}
		}
	}
	return sets
}

func (b *spareBounds) refresh(c *Cluster, places []workloadPlace) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if nodes := len(c.homes); nodes > len(b.current) || !slices.Equal(b.resources, c.engine.names) {
		nodes = roomFor(nodes)
		b.resources, b.current, b.lowestKept = slices.Clone(c.engine.names), make([]bool, nodes), make([]int64, nodes)
		b.freed = make([][]freedAmounts, len(b.resources))
		for dim := columnar.Seat + 1; dim < len(b.freed); dim++ {
			b.freed[dim] = make([]freedAmounts, nodes)
		}
	}
	for node, s := range c.homes {
		if !b.current[node] && s != nil {
			b.read(c.engine.table, s, places)
		}
	}
}

func (b *spareBounds) read(table *columnar.Table, s *nodeSlot, places []workloadPlace) {
	lowest, spare := int64(math.MaxInt64), make([]int, 0, 128)
	for i, x := range table.Residents(s.index, 0) {
		switch {
		case x.Ref < 0: // a group's share counts as one victim, and may be several pods
			lowest = math.MinInt64
		case int(x.Ref) >= len(places) || !places[x.Ref].running || places[x.Ref].hasSiblings:
			spare = append(spare, i)
		default:
			lowest = min(lowest, int64(x.Priority))
		}
	}
	b.current[s.number], b.lowestKept[s.number] = true, lowest
	amounts := make([]int64, 0, 128)
	for dim := columnar.Seat + 1; dim < len(b.freed); dim++ {
		amounts = amounts[:0]
		for _, i := range spare {
			amounts = append(amounts, table.Request(s.index, i, dim))
		}
		slices.Sort(amounts)
		freed, sum := &b.freed[dim][s.number], int64(0)
		*freed = freedAmounts{}
		for n := range amounts {
			sum += amounts[len(amounts)-1-n]
			for more := min(n, countedSpares); more < len(freed); more++ {
				freed[more] = sum
			}
		}
	}
}
