package preemption

import "example.com/preemption/internal/columnar"

// This file has what the searches read of the step in revision_devices.go.

// A weighing makes a pass search for victims that cost as much as those which stand, and compare their devices before their starts.
type weighing struct {
	*columnar.DeviceBounds
	standing *Candidate
	// start is what victims with as many devices have to beat: score.Never if only lighter ones are of use.
	start int64
}

// devicesOf returns what a resident of the table holds, or zero if that does not count.
func (r *ruleSet) devicesOf(ref int32) int64 {
	if r.weighing == nil {
		return 0
	}
	return r.weighing.Of(ref)
}
