package preemption

import (
	"math"
	"slices"
	"sync"

	"example.com/preemption/internal/columnar"
)

// In a rollout, 10,000 new pods wait for 10,000 old ones, and each decision promises some of their room to a nominee. The ledger
// has the room that is still coming on each node, so that the decisions do not each read all terminating pods. An update only
// marks its node, and the next query reads that one again.

// A roomLedger has an account for each kind of departures that queries have asked about. Room that a pod cannot use is never
// promised to one like it, so in a single account each such pod would have to look at that node again.
type roomLedger struct {
	mu        sync.Mutex
	resources []string // the engine's dimensions when the accounts were opened
	accounts  []*comingRoom
}

// mostAccounts drops the oldest, because each cycle of a scheduler asks about another span of time.
const mostAccounts = 4

// A departureKind selects terminating pods.
type departureKind struct {
	from, to    int64 // when they are due, as [startOf] returns it
	onlyEvicted bool
	onlyForGood bool // it leaves out the pods that return later
}

var (
	anyDeparture = departureKind{from: math.MinInt64, to: math.MaxInt64}
	anyEviction  = departureKind{from: math.MinInt64, to: math.MaxInt64, onlyEvicted: true}
)

func (k departureKind) has(p *Pod) bool {
	if k.onlyEvicted && p.Termination != TerminatingByPreemption {
		return false
	}
	due := startOf(p.TerminatesAt)
	return k.from <= due && due <= k.to && !(k.onlyForGood && p.returnsLater())
}

// comingRoom sums up one kind of departures on each node, minus what nominees hold there.
type comingRoom struct {
	*columnar.Coming
	kind     departureKind
	stale    columnar.NodeSet
	nodes    []leavingNode
	lastPods []*Pod // by node, the one that is due last
	tied     []*Pod // one pod for each kind of node constraints among those
}

// A leavingNode has the times of a node's departures, as [startOf] returns them.
type leavingNode struct {
	earliest, last  int64
	lowest, highest int32 // the priorities that a deleted pod may have
	ties            uint8 // the index in tied of the last pod, or mostTies if that is unknown or the pod returns later
}

// mostTies lets a word have a bit for each.
const mostTies = 63

func (l *roomLedger) mark(node int) {
	for _, x := range l.accounts {
		x.stale.Set(node, true)
	}
}

// comingRoom returns an account that is valid until the next update.
func (c *Cluster) comingRoom(kind departureKind) *comingRoom {
	l, nodes := &c.engine.lazy.ledger, len(c.nodes)
	l.mu.Lock()
	defer l.mu.Unlock()
	if !slices.Equal(l.resources, c.engine.names) {
		l.resources, l.accounts = slices.Clone(c.engine.names), nil
	}
	i := slices.IndexFunc(l.accounts, func(x *comingRoom) bool { return x.kind == kind })
	if i < 0 {
		l.accounts = append(l.accounts[max(len(l.accounts)-mostAccounts+1, 0):], &comingRoom{
			Coming: c.engine.table.NewComing(), kind: kind, stale: columnar.AllNodes(nodes),
			nodes: make([]leavingNode, nodes), lastPods: make([]*Pod, nodes),
		})
		i = len(l.accounts) - 1
	}
	x := l.accounts[i]
	for node := range x.stale.All {
		if s := c.slots[node]; s.leaving > 0 || x.Nodes.Has(node) {
			x.read(c.engine, s)
		}
		x.stale.Set(node, false)
	}
	return x
}

func (x *comingRoom) read(e *engine, s *nodeSlot) {
	n := leavingNode{earliest: notStarted, last: never, lowest: math.MaxInt32, highest: math.MinInt32}
	pods, amounts := make([]*Pod, 0, 16), make([]int64, 0, 16)
	x.lastPods[s.index] = nil
	for _, p := range e.cluster.terminatingOn(s.node) {
		if !x.kind.has(p) {
			continue
		}
		due := startOf(p.TerminatesAt)
		if pods, n.earliest = append(pods, p), min(n.earliest, due); due >= n.last {
			n.last, x.lastPods[s.index] = due, p
		}
		switch {
		case p.Termination == TerminatingByPreemption:
		case p.Group != "" || p.isStatic():
			n.lowest, n.highest = math.MinInt32, math.MaxInt32
		default:
			n.lowest, n.highest = min(n.lowest, p.Priority), max(n.highest, p.Priority)
		}
	}
	n.ties = x.tiesOf(x.lastPods[s.index])
	x.nodes[s.index] = n
	for dim := range e.names {
		amounts = amounts[:0]
		for _, p := range pods {
			amounts = append(amounts, e.amount(p, dim))
		}
		e.table.NoteDepartures(x.Coming, s.index, dim, amounts)
	}
}

func (x *comingRoom) tiesOf(p *Pod) uint8 {
	if p == nil || p.returnsLater() {
		return mostTies
	}
	i := slices.IndexFunc(x.tied, func(o *Pod) bool { return sameNodeSelection(p, o) })
	if i < 0 {
		if i = len(x.tied); i < mostTies {
			x.tied = append(x.tied, p)
		}
	}
	return uint8(i)
}

// openAfter returns the nodes that may have room for a query once up to so many of their departures are gone. It leaves out
// the nodes that have none.
func (c *Cluster) openAfter(kind departureKind, q *columnar.Query, departures int) columnar.NodeSet {
	return c.engine.table.OpenAfter(c.comingRoom(kind).Coming, q, departures)
}

// openNow returns the nodes that may have room for a query already.
func (c *Cluster) openNow(q *columnar.Query) (open columnar.NodeSet) {
	if len(q.Demands) == 0 {
		return columnar.AllNodes(len(c.nodes))
	}
	c.engine.table.Fits(q, new(columnar.Scratch), func(node int) bool { open.Set(node, true); return true })
	return open
}

// mayHaveRoom reports whether some node may have room for a pod already.
func (c *Cluster) mayHaveRoom(p *Pod, demands []demand) (found bool) {
	q := c.roomQuery(p, demands)
	if c.follows(quotasChooseVictims) { // even a higher nominee may have to yield
		q.Priority = math.MaxInt32
	}
	c.engine.table.Fits(q, new(columnar.Scratch), func(int) bool { found = true; return false })
	return found || len(q.Demands) == 0
}

// roomQuery asks the table about those of a pod's demands that it has columns for.
func (c *Cluster) roomQuery(p *Pod, demands []demand) *columnar.Query {
	q := &columnar.Query{Priority: p.Priority}
	if s := c.reservedFor(p); s != nil {
		q.Self, q.SelfOn = func(id int32) bool { return samePod(c.pods.at(id).pod, p) }, s.index
	}
	for _, d := range demands {
		if dim := c.engine.dimension(d.name); dim > 0 {
			q.Demands = append(q.Demands, columnar.Demand{Dim: dim, Amount: d.amount})
		}
	}
	return q
}
