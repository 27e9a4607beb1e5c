package ledger

import (
	"errors"
	"slices"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
)

// A Reservation counts the victims of one decision against their budgets.
type Reservation struct {
	ledger   *Ledger
	victims  map[types.UID]progress
	admitted sets.Set[types.UID]
	canceled bool
}

type progress int

const (
	released progress = iota
	reserved
	started
	evicted
)

var errCanceled = errors.New("the eviction of another victim has failed")

// Reserve counts the victims from now on. If budgets are to be respected and some do not allow
// that, it reserves nothing and returns them.
func (l *Ledger) Reserve(victims []*v1.Pod, respect bool) (*Reservation, []*Budget) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if respect {
		if exceeded := l.refresh().Tally().Try(victims); len(exceeded) > 0 {
			return nil, exceeded
		}
	}
	r := &Reservation{ledger: l, victims: make(map[types.UID]progress, len(victims)), admitted: sets.New[types.UID]()}
	for _, pod := range victims {
		switch {
		case r.victims[pod.UID] != released: // named twice
		case pod.DeletionTimestamp != nil || !l.exists(pod):
			r.victims[pod.UID] = evicted
		default:
			if l.evictions[pod.UID] == nil {
				l.evictions[pod.UID] = &eviction{pod: pod}
			}
			l.evictions[pod.UID].reservations++
			l.invalidate(pod)
			r.victims[pod.UID] = reserved
		}
	}
	return r, nil
}

// Live returns what PDBs that were just read from the API server would allow if these victims of
// the reservation were not reserved. The victims take the place of the source's versions.
func (r *Reservation) Live(pdbs []*policyv1.PodDisruptionBudget, victims []*v1.Pod) *Budgets {
	r.ledger.mu.Lock()
	defer r.ledger.mu.Unlock()
	own := make(map[types.UID]ownVictim, len(victims))
	for _, pod := range victims {
		if p := r.victims[pod.UID]; p == reserved || p == started {
			own[pod.UID] = ownVictim{pod, r.admitted.Has(pod.UID)}
		}
	}
	var covering []*policyv1.PodDisruptionBudget
	byName := map[types.NamespacedName]*Budget{}
	for _, pdb := range pdbs {
		if slices.ContainsFunc(victims, newBudget(pdb).selects) {
			covering = append(covering, pdb)
			byName[nameOf(pdb)] = r.ledger.count(pdb, own)
		}
	}
	return &Budgets{byName: byName, index: newIndex(covering)}
}

// Admit takes note that the Eviction API has admitted the victim's eviction and then found the pod
// changed. By then it has charged the PDB, and it would charge it again.
func (r *Reservation) Admit(victim *v1.Pod) {
	r.ledger.mu.Lock()
	defer r.ledger.mu.Unlock()
	r.admitted.Insert(victim.UID)
}

// Admitted reports whether [Reservation.Admit] was called for the victim. In [Reservation.Live] such
// a victim costs nothing under a PDB that lists it and is met without it.
func (r *Reservation) Admitted(victim *v1.Pod) bool {
	r.ledger.mu.Lock()
	defer r.ledger.mu.Unlock()
	return r.admitted.Has(victim.UID)
}

// An Outcome is what became of a victim whose eviction was started.
type Outcome int

// The outcomes.
const (
	Evicted Outcome = iota // it is terminating or gone
	Stayed                 // it no longer counts
	Unknown                // it counts for the time of [Doubt]
)

// Finish ends an eviction that [Reservation.Start] has allowed.
func (r *Reservation) Finish(victim *v1.Pod, outcome Outcome) {
	l := r.ledger
	l.mu.Lock()
	defer l.mu.Unlock()
	if e := l.evictions[victim.UID]; e != nil && outcome == Unknown {
		e.until = l.now().Add(Doubt)
	}
	if outcome == Evicted {
		r.victims[victim.UID] = evicted
	} else {
		r.release(victim.UID)
	}
}

// Start reports whether the victim is still to be evicted. If so, [Reservation.Finish] has to
// follow. After [Reservation.Cancel] it is an error.
func (r *Reservation) Start(victim *v1.Pod) (bool, error) {
	r.ledger.mu.Lock()
	defer r.ledger.mu.Unlock()
	switch {
	case r.canceled:
		return false, errCanceled
	case r.victims[victim.UID] != reserved:
		return false, nil
	case !r.ledger.exists(victim): // a deletion goes by name, which may be another pod's by now
		r.victims[victim.UID] = evicted
		return false, nil
	}
	r.victims[victim.UID] = started
	return true, nil
}

// Cancel releases the victims whose eviction has not started.
func (r *Reservation) Cancel() {
	r.ledger.mu.Lock()
	defer r.ledger.mu.Unlock()
	r.canceled = true
	for uid, p := range r.victims {
		if p == reserved {
			r.release(uid)
		}
	}
}

func (r *Reservation) release(uid types.UID) {
	r.victims[uid] = released
	if e := r.ledger.evictions[uid]; e != nil {
		e.reservations--
		r.ledger.invalidate(e.pod)
	}
}

// Evicts reports whether the pod has been evicted under the reservation, or is about to be.
func (r *Reservation) Evicts(pod types.UID) bool {
	r.ledger.mu.Lock()
	defer r.ledger.mu.Unlock()
	return r.victims[pod] != released
}

// Settled reports whether no eviction is outstanding.
func (r *Reservation) Settled() bool {
	r.ledger.mu.Lock()
	defer r.ledger.mu.Unlock()
	for _, p := range r.victims {
		if p == reserved || p == started {
			return false
		}
	}
	return true
}
