package columnar

import (
	"math"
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

// Holdings say how many devices the residents hold, and bound those of any victims up to a priority. One goroutine uses the bounds.
type Holdings struct {
	Of      func(ref int32) int64 // for a unit, on all its nodes
	shapes  *Shapes
	top     int64
	largest []Shape                  // of all nodes and priorities
	most    int64                    // the bounds do not tell apart more devices than these
	freed   [MaxDimensions][][]int64 // by the number of pods, and then by the devices that they hold at most
}

// Holdings returns those for victims up to a top priority. Some pod has to be one.
func (s *Shapes) Holdings(of func(ref int32) int64, top, mostDevices int64) *Holdings {
	h := &Holdings{Of: of, shapes: s, top: top, most: mostDevices}
	for _, shapes := range s.byBlock {
		for _, shape := range shapes {
			if int64(shape.Priority) <= top {
				shape.Priority = 0
				h.largest = merge(h.largest, &shape)
			}
		}
	}
	return h
}

// Lightest returns the fewest devices that any pod holds.
func (h *Holdings) Lightest() int64 { return int64(h.largest[0].Devices) }

// mostBoundedPods is about as many as a node has. More victims are a large job, of which the shapes say nothing.
const mostBoundedPods = 128

// tooHeavy is what pods free if no such pods hold so few devices.
const tooHeavy = -1

// freedBy returns the most that so many pods free, by the devices that they hold at most.
func (h *Holdings) freedBy(pods int64, dim int) []int64 {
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

// Least bounds the devices of exactly so many pods that free what is missing.
func (h *Holdings) Least(pods int64, missing []Demand) (devices int64) {
	for _, m := range missing {
		if m.Amount > 0 && m.Dim != Seat && pods <= mostBoundedPods {
			i, _ := slices.BinarySearch(h.freedBy(pods, m.Dim), m.Amount)
			devices = max(devices, int64(i))
		}
	}
	return devices
}

// Rest returns what a node has to have free already, if so many victims that hold at most these devices are to meet some demands
// there. It reports false if there are no such victims.
func (h *Holdings) Rest(demands []Demand, pods, devices int64) (rest []Demand, possible bool) {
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
		if freed < d.Amount {
			rest = append(rest, Demand{d.Dim, d.Amount - freed})
		}
	}
	return rest, true
}

// Alone bounds the devices of one pod that frees all that is missing on a node. No such pod with just those devices has started
// later than the start that it returns.
func (h *Holdings) Alone(node int, missing []Demand) (devices, start int64) {
	return h.lightestOf(h.shapes.byNode[node], func(s *Shape) bool {
		return !slices.ContainsFunc(missing, func(m Demand) bool { return s.Requests[m.Dim] < m.Amount })
	})
}

func (h *Holdings) lightestOf(shapes []Shape, suffices func(*Shape) bool) (devices, start int64) {
	devices, start = math.MaxInt32, never
	for i := 0; i < len(shapes) && int64(shapes[i].Devices) <= devices; i++ {
		if s := &shapes[i]; int64(s.Priority) <= h.top && suffices(s) {
			devices, start = int64(s.Devices), max(start, s.Start)
		}
	}
	return devices, start
}

// lanesFor returns the nodes of a block that have a pod of the shape, and may meet some demands once that is gone.
func (s *Shape) lanesFor(demands []Demand, room func(dim int) *lanes) uint64 {
	mask := s.lanes
	for _, d := range demands {
		if mask != 0 {
			mask = atLeastIn(mask, room(d.Dim), d.Amount-s.Requests[d.Dim])
		}
	}
	return mask
}

// OpenAfterOne returns the nodes that may meet some demands once one pod is gone. That pod holds fewer devices than these, or as
// many and has started no earlier than the start.
func (t *Table) OpenAfterOne(h *Holdings, demands []Demand, devices, start int64) NodeSet {
	open := make(NodeSet, t.blocks())
	for block, shapes := range h.shapes.byBlock {
		free := func(dim int) *lanes { return &t.free.dims[dim].cells[block] }
		for i := 0; i < len(shapes) && int64(shapes[i].Devices) <= devices; i++ {
			if s := &shapes[i]; int64(s.Priority) <= h.top && (int64(s.Devices) < devices || s.Start >= start) {
				open[block] |= s.lanesFor(demands, free)
			}
		}
	}
	return open
}
