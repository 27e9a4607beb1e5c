package columnar

import "example.com/preemption/internal/score"

// With [Query.DeviceBounds], the devices of the victims are compared before their start. Nearly all bounds of the search rule nodes out
// by their starts, so they hold only once no victims are lighter than the best. The search therefore has three parts:
//
//  1. It searches as usual, as if no victims were lighter. That settles all criteria before the devices.
//  2. It ignores the starts, and evaluates each node that may have lighter victims. That settles the devices.
//  3. It searches as usual again, and now the bounds hold.
//
// The last part is needless if the best has only gained a later start since the ceiling. Decide compares all criteria, so no later
// part returns to a node that it has seen.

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
		if x.needsOneVictim() {
			x.closeUnlessOpenAfterOne(Weight{x.bestScore.Devices, x.bestScore.Start})
		}
		x.searchAll()
	}
}

// searchLighter is the second part. Each lighter set leaves fewer nodes to look at.
func (x *search) searchLighter() {
	x.seeksLighter = true
	defer func() { x.seeksLighter = false }()
	evaluate := func(node int) {
		if node != none && x.possible(node) {
			x.evaluate(node, 0, nil)
		}
	}
	for devices := int64(-1); x.bestScore.Devices != devices && x.bestScore.Devices > 0; {
		devices = x.bestScore.Devices
		if x.needsOneVictim() {
			evaluate(x.DeviceBounds.Likeliest(x.stillOpen(), Weight{devices - 1, never}, x.Demands, x.roomOn, x.ByRoom(x.Query, nil)))
			if x.bestScore.Devices != devices {
				continue
			}
			x.closeUnlessOpenAfterOne(Weight{devices - 1, never})
		}
		rest, possible := x.DeviceBounds.Rest(x.Demands, x.bestScore.Pods, devices-1)
		if !possible {
			return
		}
		room := *x.Query
		room.Demands, room.Refused = rest, x.closed
		x.Fits(&room, new(Scratch), func(node int) bool {
			evaluate(node)
			return x.bestScore.Devices == devices
		})
	}
}

func (x *search) needsOneVictim() bool {
	return x.bestScore.Pods == 1 && x.bestScore.Top <= x.DeviceBounds.victims.Top
}

func (x *search) stillOpen() NodeSet {
	open := AllNodes(len(x.rows))
	open.Subtract(x.closed)
	return open
}

func (x *search) closeUnlessOpenAfterOne(limit Weight) {
	for block, open := range x.DeviceBounds.OpenAfterOne(limit, x.ByRoom(x.Query, nil)) {
		x.closed[block] |= ^open
	}
}

func (x *search) roomOn(node, dim int) int64 {
	return x.free.at(node, dim) - x.HeldAgainst(x.Query, node, dim)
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
	if x.DeviceBounds == nil {
		return 0
	}
	return x.DeviceBounds.Of(ref)
}
