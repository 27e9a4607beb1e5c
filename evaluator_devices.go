package preemption

import (
	"example.com/preemption/internal/best"
	"example.com/preemption/internal/columnar"
	"example.com/preemption/internal/score"
)

// This file has what the searches read of the step in revision_devices.go.

// A weighing makes a pass search for victims that cost as much as those which stand, and compare their devices before their starts.
type weighing struct {
	*columnar.DeviceBounds
	standing *Candidate
	// start is what victims with as many devices have to beat: score.Never if only lighter ones are of use.
	start int64
	// isBrief says that a custom dry run would have to be asked about each set of victims, which the first search has avoided.
	isBrief bool
}

// In a brief weighing, a node gets at most weighingSteps with the dry run, and each beyond its first steps counts weighingStepWeight times.
// So the steps of a decision suffice to finish one hard node or several easier ones, and the others keep what their first steps have found.
const weighingSteps, weighingStepWeight = 8_000, 2_000

func (r *ruleSet) weighsBriefly() bool { return r.weighing != nil && r.weighing.isBrief }

// devicesOf returns what a resident of the table holds, or zero if that does not count.
func (r *ruleSet) devicesOf(ref int32) int64 {
	if r.weighing == nil {
		return 0
	}
	return r.weighing.Of(ref)
}

// losesAlone reports whether a victim is too costly or too heavy by itself, so that a dry run can leave it in place. Where only a
// filter knows which devices the preemptor needs, no bound rules out a node, and each would have all its pods removed and put back.
func (q *query) losesAlone(v *Victim, toBeat *score.Score) bool {
	if q.weighing == nil || toBeat == nil || q.victimSearch != bestVictims { // a reprieve would choose differently among fewer pods
		return false
	}
	if q.cluster.engine.table.HasOddUnits() { // a further victim may lower the top priority
		return false
	}
	alone := (&Candidate{Victims: []*Victim{v}}).scoreFor(best.ByDevices)
	return alone.Compare(toBeat) > 0
}
