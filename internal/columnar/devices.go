package columnar

import (
	"math"
	"math/bits"
	"slices"

	"example.com/preemption/internal/score"
)

// A cluster's pods hold one, two, four or eight GPUs, and a node lacks three. One victim there holds at least four, whatever runs on
// that node. This file has that bound, which needs only the shapes of all pods and what the node lacks.
//
// Proof: give each pod the largest requests of any pod with as many devices. For one dimension, a knapsack then finds the most that
// n pods can free with so many devices. It may take a shape any number of times, so no real victims free more.
//
// A single victim has a closer bound, because it has to be one of the shapes of its own node.

// DeviceBounds say how many devices the residents hold, and bound those of any victims. One goroutine uses the bounds.
type DeviceBounds struct {
	Of      func(ref int32) int64 // for a unit, on all its nodes
	shapes  *Shapes
	victims Victims
	largest []Shape                  // of all nodes and priorities
	most    int64                    // the bounds do not tell apart more devices than these
	freed   [MaxDimensions][][]int64 // by the number of pods, and then by the devices that they hold at most
}

// Victims are the pods that the bounds are about.
type Victims struct {
	Top   int64 // the highest priority
	Kinds PodKind
}

func (v Victims) have(s *Shape) bool { return int64(s.Priority) <= v.Top && s.Kind&v.Kinds != 0 }

// DeviceBounds returns those for some victims.
func (s *Shapes) DeviceBounds(of func(ref int32) int64, victims Victims, mostDevices int64) *DeviceBounds {
	h := &DeviceBounds{Of: of, shapes: s, victims: victims, most: mostDevices}
	for _, shapes := range s.byBlock {
		for i := range shapes {
			if shape := &shapes[i]; victims.have(shape) {
				h.largest, _ = merge(h.largest, &Shape{Devices: shape.Devices, Requests: shape.Requests})
			}
		}
	}
	return h
}

// HasLighter reports false if no so many victims hold fewer devices than these.
func (h *DeviceBounds) HasLighter(pods, devices int64) bool {
	return len(h.largest) > 0 && pods*int64(h.largest[0].Devices) < devices
}

// mostBoundedPods is about as many as a node has. More victims are a large job, of which the shapes say nothing.
const mostBoundedPods = 128

// tooHeavy is what pods free if no such pods hold so few devices.
const tooHeavy = -1

// freedBy returns the most that so many pods free, by the devices that they hold at most.
func (h *DeviceBounds) freedBy(pods int64, dim int) []int64 {
	rows := h.freed[dim]
	if rows == nil {
		rows = [][]int64{make([]int64, h.most+1)}
	}
	for int64(len(rows)) <= pods {
		fewer, row := rows[len(rows)-1], slices.Repeat([]int64{tooHeavy}, int(h.most)+1)
		for i := range h.largest {
			s := &h.largest[i]
			for devices := int(s.Devices); devices < len(row); devices++ {
				if others := fewer[devices-int(s.Devices)]; others != tooHeavy {
					row[devices] = max(row[devices], score.Saturated(others, s.Requests[dim]))
				}
			}
		}
		rows = append(rows, row)
	}
	h.freed[dim] = rows
	return rows[pods]
}

// Least bounds the devices of exactly so many pods that make a node with some room meet the demands.
func (h *DeviceBounds) Least(pods int64, demands []Demand, room func(dim int) int64) (devices int64) {
	for _, d := range demands {
		if missing := score.Saturated(d.Amount, -room(d.Dim)); missing > 0 && d.Dim != Seat && pods <= mostBoundedPods {
			i, _ := slices.BinarySearch(h.freedBy(pods, d.Dim), missing)
			devices = max(devices, int64(i))
		}
	}
	return devices
}

// Rest returns what a node has to have free already, if so many victims that hold at most these devices are to meet some demands
// there. An amount may be negative, because the node's nominees need room too. It reports false if there are no such victims.
func (h *DeviceBounds) Rest(demands []Demand, pods, devices int64) (rest []Demand, possible bool) {
	if pods > mostBoundedPods || devices > h.most {
		return nil, true
	}
	for _, d := range demands {
		if d.Dim == Seat {
			continue
		}
		freed := h.freedBy(pods, d.Dim)[devices]
		if freed == tooHeavy {
			return nil, false
		}
		rest = append(rest, Demand{d.Dim, d.Amount - freed})
	}
	return rest, true
}

// A Weight bounds a single victim. It holds at least these devices, and with just as many it has started no later.
type Weight struct{ Devices, Start int64 }

// Heaviest is the bound where there is no such victim.
var Heaviest = Weight{math.MaxInt32, never}

// admits reports whether a pod of some shape may be as light as this, and then as young.
func (w Weight) admits(s *Shape) bool {
	return int64(s.Devices) < w.Devices || int64(s.Devices) == w.Devices && s.Start >= w.Start
}

// A Room returns what a node has for the preemptor of one dimension.
type Room func(node, dim int) int64

// Alone bounds the pod that makes a node meet some demands. It returns Heaviest unless that is within a limit.
func (h *DeviceBounds) Alone(node int, demands []Demand, room Room, limit Weight) Weight {
	return h.lightestOf(h.shapes.byNode[node], limit, func(s *Shape) bool {
		return !slices.ContainsFunc(demands, func(d Demand) bool { return room(node, d.Dim) < d.Amount-s.Requests[d.Dim] })
	})
}

func (h *DeviceBounds) lightestOf(shapes []Shape, limit Weight, suffices func(*Shape) bool) Weight {
	lightest := Heaviest
	for i := 0; i < len(shapes) && int64(shapes[i].Devices) <= limit.Devices; i++ {
		if s := &shapes[i]; limit.admits(s) && h.victims.have(s) && suffices(s) {
			lightest = Weight{int64(s.Devices), s.Start}
			limit = lightest
		}
	}
	return lightest
}

// Likeliest returns the one of some nodes whose single victim has the best bound within a limit, or -1. Mostly it is the best, and
// rules out all others.
func (h *DeviceBounds) Likeliest(among NodeSet, limit Weight, demands []Demand, room Room, narrow Narrowing) (likeliest int) {
	likeliest = none
	for block, mask := range among {
		for mask = h.within(block, mask, limit, narrow); mask != 0; {
			node := block*blockSize + bits.TrailingZeros64(mask)
			mask &= mask - 1
			if w := h.Alone(node, demands, room, limit); w != Heaviest && w != limit {
				likeliest, limit = node, w
				mask = h.within(block, mask, limit, narrow)
			}
		}
	}
	return likeliest
}

// A Narrowing returns those nodes of a block on which a pod of some shape may be enough. Nil keeps all.
type Narrowing func(block int, s *Shape, mask uint64) uint64

// within returns those nodes of a block that have a victim within a limit.
func (h *DeviceBounds) within(block int, among uint64, limit Weight, narrow Narrowing) (found uint64) {
	shapes := h.shapes.byBlock[block]
	for i := 0; i < len(shapes) && int64(shapes[i].Devices) <= limit.Devices; i++ {
		s := &shapes[i]
		mask := s.lanes & among &^ found
		if mask == 0 || !limit.admits(s) || !h.victims.have(s) {
			continue
		}
		if int64(s.Devices) == limit.Devices && limit.Start > never {
			mask = atLeastIn(mask, s.starts, limit.Start)
		}
		if narrow != nil {
			mask = narrow(block, s, mask)
		}
		found |= mask
	}
	return found
}

// enoughWithout returns those nodes of a block that may meet some demands once a pod of the shape is gone.
func (s *Shape) enoughWithout(mask uint64, demands []Demand, room *plane, field func(dim int) int, block int) uint64 {
	for _, d := range demands {
		if have, needed := &room.dims[field(d.Dim)], d.Amount-s.Requests[d.Dim]; mask != 0 && have.trough[block] < needed {
			mask = atLeastIn(mask, &have.cells[block], needed)
		}
	}
	return mask
}

// ByRoom narrows the nodes by what they have free for a query. It assumes enough on those that will get more.
func (t *Table) ByRoom(q *Query, gettingMore NodeSet) Narrowing {
	return func(block int, s *Shape, mask uint64) uint64 {
		kept := mask & gettingMore.block(block)
		mask = s.enoughWithout(mask&^kept, q.Demands, &t.free, func(dim int) int { return dim }, block)
		for m := mask; m != 0; m &= m - 1 {
			lane := bits.TrailingZeros64(m)
			node := block*blockSize + lane
			if t.held.weakest[node] == 0 || !t.allHold(q, node) {
				continue
			}
			for _, d := range q.Demands {
				if t.free.dims[d.Dim].cells[block][lane]-t.held.sums[d.Dim][node] < d.Amount-s.Requests[d.Dim] {
					mask &^= 1 << lane
					break
				}
			}
		}
		return kept | mask
	}
}

// OpenAfterOne returns the nodes on which one victim within a limit may be enough.
func (h *DeviceBounds) OpenAfterOne(limit Weight, narrow Narrowing) NodeSet {
	open := make(NodeSet, len(h.shapes.byBlock))
	for block := range open {
		open[block] = h.within(block, math.MaxUint64, limit, narrow)
	}
	return open
}
