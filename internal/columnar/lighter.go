package columnar

import "example.com/preemption/internal/score"

// With [Query.Holdings], the devices of the victims are compared before their start. Nearly all bounds of the search rule nodes out
// by their starts, so they hold only once no victims are lighter than the best. The search therefore has three parts:
//
//  1. It searches as usual, as if no victims were lighter. That settles all criteria before the devices.
//  2. It ignores the starts, and evaluates each node that may have lighter victims. That settles the devices.
//  3. It searches as usual again, and now the bounds hold.
//
// The last part is needless if the best has only gained a later start since the ceiling.

// searchByDevices is searchAll with the devices.
func (x *search) searchByDevices() {
	butStart := func() score.Score { s := x.bestScore; s.Start = 0; return s }
	before := butStart()
	x.searchAll()
	if x.bestNode == none {
		return
	}
	x.reopen()
	x.searchLighter()
	if after := butStart(); after.Compare(&before) != 0 {
		x.reopen()
		x.closeHeavier(x.bestScore.Devices, x.bestScore.Start)
		x.searchAll()
	}
}

// searchLighter is the second part. Each lighter set leaves fewer nodes to look at.
func (x *search) searchLighter() {
	x.seeksLighter = true
	defer func() { x.seeksLighter = false }()
	for devices := int64(-1); x.bestScore.Devices != devices && x.bestScore.Devices > 0; {
		devices = x.bestScore.Devices
		rest, possible := x.Holdings.Rest(x.Demands, x.bestScore.Pods, devices-1)
		if !possible {
			return
		}
		x.closeHeavier(devices-1, never)
		room := *x.Query
		room.Demands, room.Refused = rest, x.closed
		x.Fits(&room, new(Scratch), func(node int) bool {
			if x.possible(node) {
				x.evaluate(node, 0, nil)
			}
			return x.bestScore.Devices == devices
		})
	}
}

// closeHeavier closes the nodes where a single victim would hold more devices, or as many and have started earlier.
func (x *search) closeHeavier(devices, start int64) {
	if x.bestScore.Pods == 1 && x.bestScore.Top <= x.Holdings.top {
		for block, open := range x.OpenAfterOne(x.Holdings, x.Demands, devices, start) {
			x.closed[block] |= ^open
		}
	}
}

// mostDevices returns how many devices victims may hold to win, if they are equal to the best in all criteria before that.
func (x *search) mostDevices() int64 {
	if x.seeksLighter {
		return x.bestScore.Devices - 1
	}
	return x.bestScore.Devices
}

// devicesOf returns zero unless the devices count.
func (x *search) devicesOf(ref int32) int64 {
	if x.Holdings == nil {
		return 0
	}
	return x.Holdings.Of(ref)
}
