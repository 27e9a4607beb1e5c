package preemption

import (
	"cmp"
	"iter"
	"math"
	"slices"

	"example.com/preemption/internal/columnar"
)

// This file finds the terminating pods of a cluster, node by node, and the room that they will leave.

// departures are terminating pods that a preemptor counts on. Each is a victim by itself, even in an atomic group. They are
// found node by node, when they are first asked for. The zero value has none.
type departures struct {
	cluster *Cluster
	find    func(*nodeSlot) []*Victim // nil if all are known
	known   map[*Node][]*Victim
	listed  []*Victim // all of them, if find is nil
}

func (c *Cluster) departuresBy(find func(*nodeSlot) []*Victim) departures {
	return departures{cluster: c, find: find, known: make(map[*Node][]*Victim)}
}

// terminating returns the terminating pods that pass a test.
func (c *Cluster) terminating(passes func(*Pod) bool) departures {
	return c.departuresBy(func(s *nodeSlot) (passed []*Victim) {
		for i, unseen := 0, s.leaving; unseen > 0 && i < len(s.pods); i++ {
			if p := s.pods[i]; p.Termination != NotTerminating {
				if unseen--; passes(p) {
					passed = append(passed, c.release.PodVictim(p, s.node, c.groups))
				}
			}
		}
		return passed
	})
}

func departuresOf(pods []*Victim) departures {
	d := departures{known: make(map[*Node][]*Victim, len(pods)), listed: pods}
	for _, v := range pods {
		d.known[v.Nodes[0]] = append(d.known[v.Nodes[0]], v)
	}
	return d
}

// on returns those of a node, in the order of its pods.
func (d departures) on(n *Node) []*Victim {
	pods, isKnown := d.known[n]
	if isKnown || d.find == nil {
		return pods
	}
	if s := d.cluster.byName[n.Name]; s != nil && s.node == n && s.leaving > 0 {
		pods = d.find(s)
		d.known[n] = pods
	}
	return pods
}

// all returns them in the order of the nodes.
func (d departures) all() []*Victim {
	if d.find == nil {
		return d.listed
	}
	var pods []*Victim
	for _, s := range d.cluster.slots {
		if s.leaving > 0 {
			pods = append(pods, d.on(s.node)...)
		}
	}
	return pods
}

// split divides the pods into those on these nodes and the others.
func (d departures) split(nodes map[*Node]bool) (there, elsewhere []*Victim) {
	for _, v := range d.all() {
		if nodes[v.Nodes[0]] {
			there = append(there, v)
		} else {
			elsewhere = append(elsewhere, v)
		}
	}
	return there, elsewhere
}

// placesAfter bounds how many pods with these demands a node takes beside some nominees, once the departures are gone.
func (c *Cluster) placesAfter(d departures, n *Node, demands []demand, nominees []*Pod) int64 {
	gone, places := d.on(n), int64(math.MaxInt32)
	for _, wanted := range demands {
		free := c.freeOn(n, wanted.name) - requestOfAll(nominees, wanted.name)
		for _, v := range gone {
			free += v.Pods[0].Requests[wanted.name]
		}
		if free < wanted.amount {
			return 0
		}
		places = min(places, free/wanted.amount)
	}
	return places
}

// A leavingNode is a node with terminating pods.
type leavingNode struct {
	slot     *nodeSlot
	pods     []int32 // the one that is due last comes first
	earliest int64   // when the first is due, as [startOf] returns it
}

// leavingNodes are in the order of their earliest pods, and then in that of the nodes.
func (c *Cluster) leavingNodes() []leavingNode {
	return c.engine.lazy.leavingNodes.get(c.leavingUpdates, struct{}{}, func() (nodes []leavingNode) {
		type seat struct {
			node, id int32
			due      int64
		}
		seats := make([]seat, 0, len(c.leaving))
		for id := range c.leaving {
			e := c.pods.at(id)
			seats = append(seats, seat{c.rows[e.home], id, startOf(e.pod.TerminatesAt)})
		}
		slices.SortFunc(seats, func(a, b seat) int { return cmp.Or(int(a.node-b.node), cmp.Compare(b.due, a.due), int(a.id-b.id)) })
		ids, first := make([]int32, len(seats)), 0
		for i, s := range seats {
			if ids[i] = s.id; i+1 == len(seats) || seats[i+1].node != s.node {
				nodes, first = append(nodes, leavingNode{c.slots[s.node], ids[first : i+1], s.due}), i+1
			}
		}
		slices.SortStableFunc(nodes, func(a, b leavingNode) int { return cmp.Compare(a.earliest, b.earliest) })
		return nodes
	})
}

// freedOnLeavingNodes returns, for each of them, what its terminating pods request of a resource.
func (c *Cluster) freedOnLeavingNodes(resource string) []int64 {
	nodes := c.leavingNodes()
	return c.engine.lazy.freed.get(c.leavingUpdates, resource, func() []int64 {
		sums := make([]int64, len(nodes))
		for i, n := range nodes {
			for _, id := range n.pods {
				sums[i] += c.pods.at(id).pod.Requests[resource]
			}
		}
		return sums
	})
}

// A roomTest rules out nodes by the engine's sums. It passes every node on which a pod may have room without an eviction.
type roomTest struct {
	table *columnar.Table
	query *columnar.Query
	freed [][]int64 // by demand, and nil for the seats; see freedOnLeavingNodes
}

func (c *Cluster) newRoomTest(q *columnar.Query) *roomTest {
	t := &roomTest{c.engine.table, q, make([][]int64, len(q.Demands))}
	for j, d := range q.Demands {
		if d.Dim != columnar.Seat {
			t.freed[j] = c.freedOnLeavingNodes(c.engine.names[d.Dim])
		}
	}
	return t
}

func (t *roomTest) nodesWithRoomNow() iter.Seq[int] {
	if len(t.query.Demands) == 0 {
		return slices.Values(upTo(t.table.Nodes()))
	}
	return func(yield func(int) bool) { t.table.Fits(t.query, new(columnar.Scratch), yield) }
}

// mayComeOn reports whether the i-th of the leavingNodes has room once all its terminating pods are gone.
func (t *roomTest) mayComeOn(i, node int) bool {
	for j, d := range t.query.Demands {
		if t.freed[j] != nil && t.table.Free(node, d.Dim)+t.freed[j][i]-t.table.HeldAgainst(t.query, node, d.Dim) < d.Amount {
			return false
		}
	}
	return true
}
