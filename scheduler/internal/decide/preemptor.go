package decide

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
)

// A phase is a state of the drawing in the package comment.
type phase int

const (
	phaseIdle phase = iota
	phaseHeld
	phaseWaiting
	phaseEvicting
	phaseClearing
	phaseBackingOff
)

// protected reports whether the preemptor waits for a protection to end.
func (p phase) protected() bool { return p == phaseHeld || p == phaseWaiting }

func (p phase) heldBack() bool { return p.protected() || p == phaseBackingOff }

// A preemptor is a pending pod or pod group. Its attempts and its rounds change its phase.
type preemptor struct {
	mu    sync.Mutex
	pods  []*v1.Pod // the pod, or the group's pending members
	phase phase
	hold  hold // what ends a phase in which it is held back, or its wait for terminating pods
	woken bool // the end of this phase has been noticed
	retry retry
	place place
	// repelledBy are the nominees that may have closed domains to its last attempt.
	repelledBy sets.Set[types.UID]
	// lookAgain, unless it is zero, is when to check that the victims that it waits for are not stuck.
	lookAgain   time.Time
	wokenAtSize int // how many pending members a group had when it was last woken for new ones

	// Only attempts use these, so they need no lock. Each may be nil.
	room      *room // the latest that it has made
	abandoned *room // the one before that, on other nodes

	// Only attempts use these too.
	metStuck     bool // one of its own victims has got stuck
	lostRoom     bool // it has lost a node that it had begun to clear
	returns      returns
	firstRefused time.Time
	endOfWaits   time.Time           // zero until it first waits for terminating pods
	pace         pace                // of a group
	considered   sets.Set[types.UID] // the members of a group at its last search

	round   *round                 // the latest, whose victims may outlast a back-off
	intent  atomic.Pointer[intent] // only in shadow mode
	backoff backoff

	since   time.Time // when it was first held back
	decided time.Time // the start of the attempt that led to this phase
	logged  string    // the last hold in the log
}

// enter changes the phase. The caller has the lock.
func (p *preemptor) enter(next phase, h hold) {
	p.phase, p.hold, p.woken = next, h, false
	p.retry.due = time.Time{}
	if !next.heldBack() {
		p.logged = ""
		return
	}
	if p.since.IsZero() {
		p.since = time.Now()
	}
}

// begin records a round whose victims have been admitted.
func (p *preemptor) begin(r *round) {
	r.d.siblings.recent.add(r.victims)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.round = r
	if slices.ContainsFunc(r.victims, running) {
		p.enter(phaseEvicting, hold{})
	} else {
		p.enter(phaseClearing, hold{})
	}
}

func (p *preemptor) lookAgainAt(at time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lookAgain = at
}

func running(pod *v1.Pod) bool     { return pod.DeletionTimestamp == nil }
func terminating(pod *v1.Pod) bool { return !running(pod) }

// evicted ends the phase of a round that has not failed.
func (p *preemptor) evicted(r *round) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.round == r {
		delete(p.backoff.delays, afterFailure)
		p.enter(phaseClearing, hold{})
	}
}

// A turn is a preemptor as an attempt found it.
type turn struct {
	preemptor *preemptor
	began     time.Time
	phase     phase
	hold      hold
	place     place
	round     *round
	pods      []*v1.Pod
	first     bool // this process has not decided about it yet
}

func (p *preemptor) turn() turn {
	p.mu.Lock()
	defer p.mu.Unlock()
	return turn{p, time.Now(), p.phase, p.hold, p.place, p.round, p.pods, p.round == nil && p.decided.IsZero()}
}

// end enters the phase that the attempt has led to. A round that is under way, or that the attempt
// has begun, sets the phase itself.
func (t turn) end(next phase, h hold) {
	p := t.preemptor
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.round != t.round || next == phaseClearing && (t.phase == phaseEvicting || t.phase == phaseClearing) {
		return
	}
	p.decided = t.began
	p.enter(next, h)
}

// preemptors are those of one profile, by the UID of the pod or group.
type preemptors struct {
	mu    sync.Mutex
	byUID map[types.UID]*preemptor // nil without Enforce, since nothing would end a phase
}

// of returns the preemptor that has these pods now.
func (all *preemptors) of(uid types.UID, pods ...*v1.Pod) *preemptor {
	all.mu.Lock()
	defer all.mu.Unlock()
	p := all.byUID[uid]
	if p == nil {
		p = &preemptor{}
	}
	if all.byUID != nil {
		all.byUID[uid] = p
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.pods = pods
	return p
}

// find returns nil for an unknown preemptor.
func (all *preemptors) find(uid types.UID) *preemptor {
	all.mu.Lock()
	defer all.mu.Unlock()
	return all.byUID[uid]
}

// sweep calls keep with each preemptor locked, and forgets those for which it returns false.
func (all *preemptors) sweep(keep func(types.UID, *preemptor) bool) {
	all.mu.Lock()
	defer all.mu.Unlock()
	maps.DeleteFunc(all.byUID, func(uid types.UID, p *preemptor) bool {
		p.mu.Lock()
		defer p.mu.Unlock()
		return !keep(uid, p)
	})
}
