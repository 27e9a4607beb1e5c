package decide

import (
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
)

// The victim had only its binding stopped, and the scheduler has assumed it on the same node again.
func TestVictimThatReturnsIsNotLeaving(t *testing.T) {
	victim := &v1.Pod{UID: "victim"}
	r := &round{d: &Decider{siblings: &siblings{}}, victims: []*v1.Pod{victim}}
	r.evicted.Store(victim.UID, true)
	if !r.removes(victim) || r.removes(victim.DeepCopy()) {
		t.Errorf("leaving is %t for the victim and %t after its return", r.removes(victim), r.removes(victim.DeepCopy()))
	}
}

// Evictions in between reset only the delay after a failure.
func TestDelayAfterARefillGrows(t *testing.T) {
	p := &preemptor{}
	for _, want := range []time.Duration{30 * time.Second, time.Minute, 2 * time.Minute, 4 * time.Minute, 5 * time.Minute} {
		decided := time.Now().Add(-time.Second)
		p.backOff(afterRefill, decided, "")
		if got := p.hold.until.Sub(decided); got != want {
			t.Errorf("the delay is %v, want %v", got, want)
		}
		p.evicted(p.round)
	}
}
