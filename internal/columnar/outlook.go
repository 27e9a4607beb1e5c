package columnar

import (
	"iter"
	"slices"
	"sync"
)

// An Outlook says of each node, and of each block, how much room a gang could get there, and from how few pods. Unlike the
// levels it knows that terminating pods cost nothing, and that nominees have been promised their room. It does not depend on
// what the gang requests, so all gangs of a priority share it. An update only marks its node.
//
// A larger number is always the more hopeful one. So the peaks of a block describe a node that is as good as each of its own.
type Outlook struct {
	terms   Terms
	fields  plane
	stale   NodeSet
	devices *DeviceBounds // nil, except in the copy that Weighed returns
}

// Terms say what an [Outlook] counts.
type Terms struct {
	Top      int64 // running residents up to this priority may go, unless they are spent
	Priority int32 // pods of at least this priority keep the room that they hold
	DueBy    int64 // only the caller's [Departing] reads it
}

// These are the fields of a node.
const (
	lowerPods      = iota // how many pods below the top may go
	lowestNegated         // the lowest priority among them, or else the top
	highestDeparts        // the highest priority of a departure
	latestStarts          // of the pods of the top priority, the latest first
	firstAmount    = latestStarts + outlookStarts
)

const outlookStarts = 16

// These fields follow for each dimension. A pod of a unit counts as an equal part of what the unit has on the node.
const (
	roomNow          = iota // beside the held pods
	roomAfter               // with the departures gone
	roomAtMost              // and with all that may go
	largestDeparture        // the request of one pod
	largestVictim
	largestLower // of a victim below the top
	amountsPerDim
)

func amountsOf(dim int) int { return firstAmount + dim*amountsPerDim }

// outlooks are those that queries have asked for, the latest last.
type outlooks struct {
	mu   sync.Mutex
	list []*Outlook
}

// mostOutlooks lets a few priorities take turns. A gang needs one outlook to wait, and one more to evict.
const mostOutlooks = 8

// Departing appends the references of a node's residents that count as gone at no cost. Its answer for one node and the same
// terms may change only after [Table.Reconsider].
type Departing func(node int, refs []int32) []int32

// Outlook returns one that is valid until the next update.
func (t *Table) Outlook(terms Terms, departing Departing) *Outlook {
	x := t.outlooks
	x.mu.Lock()
	defer x.mu.Unlock()
	i := slices.IndexFunc(x.list, func(o *Outlook) bool { return o.terms == terms })
	if i < 0 {
		x.list = append(slices.Delete(x.list, 0, len(x.list)/mostOutlooks), t.newOutlook(terms, departing))
		return x.list[len(x.list)-1]
	}
	o := x.list[i]
	x.list = append(slices.Delete(x.list, i, i+1), o)
	t.update(o, departing)
	return o
}

func (t *Table) newOutlook(terms Terms, departing Departing) *Outlook {
	o := &Outlook{terms: terms, fields: newPlane(amountsOf(t.dims), len(t.rows)), stale: AllNodes(len(t.rows))}
	o.fields.loose = true
	t.update(o, departing)
	o.fields.loose = false
	o.fields.settle(0, t.blocks())
	return o
}

// Weighed returns a copy whose bounds have the devices too. One goroutine uses it.
func (o *Outlook) Weighed(h *DeviceBounds) *Outlook {
	return &Outlook{terms: o.terms, fields: o.fields, devices: h}
}

// Reconsider has the outlooks read a node again.
func (t *Table) Reconsider(node int) {
	for _, o := range t.outlooks.list {
		o.stale.Set(node, true)
	}
}

// HasOutlooks is for updates.
func (t *Table) HasOutlooks() bool { return len(t.outlooks.list) > 0 }

func (t *Table) forgetOutlooks() { t.outlooks.list = nil }

func (t *Table) update(o *Outlook, departing Departing) {
	var refs []int32
	fields := make([]int64, len(o.fields.dims))
	for node := range o.stale.All {
		refs = departing(node, refs[:0])
		t.readOutlook(o.terms, node, refs, fields)
		for field, value := range fields {
			if value != o.fields.at(node, field) {
				o.fields.set(node, field, value)
			}
		}
		o.stale.Set(node, false)
	}
}

func (t *Table) readOutlook(terms Terms, node int, departures []int32, fields []int64) {
	clear(fields)
	fields[lowestNegated], fields[highestDeparts] = -terms.Top, never
	starts := fields[latestStarts:firstAmount]
	for i := range starts {
		starts[i] = never
	}
	for dim := range t.dims {
		f := fields[amountsOf(dim):]
		f[roomNow] = t.free.at(node, dim) - t.HeldAgainst(&Query{Priority: terms.Priority}, node, dim)
		f[roomAfter], f[roomAtMost] = f[roomNow], f[roomNow]
	}
	r := &t.rows[node]
	for i, priority := range slices.Backward(r.priorities) {
		if int64(priority) > terms.Top && len(departures) == 0 {
			break
		}
		x := &r.residents[i]
		departs, isLower, pods := slices.Contains(departures, x.ref), int64(priority) < terms.Top, int64(x.seats())
		switch {
		case departs:
			fields[highestDeparts] = int64(priority)
		case int64(priority) > terms.Top || t.isSpent(x):
			continue
		case isLower:
			fields[lowerPods] += pods
			fields[lowestNegated] = max(fields[lowestNegated], -int64(priority))
		default:
			for range min(pods, outlookStarts) {
				enterStart(starts, x.start)
			}
		}
		for dim := range t.dims {
			f, amount := fields[amountsOf(dim):], t.Request(node, i, dim)
			f[roomAtMost] += amount
			if departs {
				f[roomAfter] += amount
				f[largestDeparture] = max(f[largestDeparture], divideUp(amount, pods))
				continue
			}
			f[largestVictim] = max(f[largestVictim], divideUp(amount, pods))
			if isLower {
				f[largestLower] = max(f[largestLower], divideUp(amount, pods))
			}
		}
	}
}

// enterStart puts a start in its place among the latest, and drops the earliest.
func enterStart(starts []int64, start int64) {
	i := len(starts)
	for i > 0 && starts[i-1] < start {
		i--
	}
	if i < len(starts) {
		copy(starts[i+1:], starts[i:])
		starts[i] = start
	}
}

// divideUp returns how many parts of a size make up an amount. That is zero if the amount is not positive.
func divideUp(amount, size int64) int64 {
	switch {
	case amount <= 0:
		return 0
	case size == 1: // these two cases spare most divisions
		return amount
	case amount <= size:
		return 1
	}
	return (amount-1)/size + 1
}

// OpenFor returns the nodes that may meet some demands.
func (o *Outlook) OpenFor(demands []Demand) NodeSet {
	open := make(NodeSet, blocksOf(o.fields.nodes))
	for block := range open {
		open[block] = o.openIn(block, demands)
	}
	return open
}

// OpenUpTo returns the nodes that may meet some demands once the departures of an outlook are gone, and the residents up to one of
// the [Table.Tops]. It counts some departures twice, but spares a search for the least top an outlook for each.
func (t *Table) OpenUpTo(o *Outlook, top int64, demands []Demand) NodeSet {
	t.settle()
	clean, open := &t.levels[t.levelOf(int32(top))].clean, AllNodes(len(t.rows))
	for _, d := range demands {
		after, evicted, free := &o.fields.dims[amountsOf(d.Dim)+roomAfter], &clean.dims[d.Dim], &t.free.dims[d.Dim]
		for block := range open {
			if after.trough[block]+(evicted.trough[block]-free.peak[block]) >= d.Amount {
				continue
			}
			for lane := range t.free.inBlock(block) {
				if after.cells[block][lane]+(evicted.cells[block][lane]-free.cells[block][lane]) < d.Amount {
					open[block] &^= 1 << lane
				}
			}
		}
	}
	return open
}

func (o *Outlook) openIn(block int, demands []Demand) uint64 {
	mask := o.fields.lanesOf(block)
	for _, d := range demands {
		switch room := &o.fields.dims[amountsOf(d.Dim)+roomAtMost]; {
		case room.peak[block] < d.Amount:
			return 0
		case room.trough[block] < d.Amount:
			mask = atLeastIn(mask, &room.cells[block], d.Amount)
		}
	}
	return mask
}

// DepartingFrom yields the nodes with a departure of at least this priority.
func (o *Outlook) DepartingFrom(priority int32) iter.Seq[int] {
	return func(yield func(int) bool) {
		highest := &o.fields.dims[highestDeparts]
		for block, peak := range highest.peak {
			for lane := 0; peak >= int64(priority) && lane < blockSize; lane++ {
				if highest.cells[block][lane] >= int64(priority) && !yield(block*blockSize+lane) {
					return
				}
			}
		}
	}
}

// Tops returns the priorities of the lowest levels, for as long as each level is one priority.
func (t *Table) Tops() (tops []int64) {
	for k := 0; k < len(t.levels) && t.levels[k].low == t.levels[k].high; k++ {
		tops = append(tops, int64(t.levels[k].low))
	}
	return tops
}

// HasOddUnits reports whether some pod's own priority is not the one that it is ranked by.
func (t *Table) HasOddUnits() bool {
	t.settle()
	return t.odd > 0
}
