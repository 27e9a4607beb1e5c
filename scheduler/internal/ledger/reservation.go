package ledger

import (
	"context"
	"errors"

	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// A Reservation counts the victims of one decision against their budgets.
type Reservation struct {
	ledger   *Ledger
	victims  map[types.UID]progress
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
	r := &Reservation{ledger: l, victims: make(map[types.UID]progress, len(victims))}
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

// Evict runs the eviction of a victim, which reports whether it only stopped a binding and
// deleted nothing. A failure cancels the reservation, as the executor then skips the rest.
func (r *Reservation) Evict(ctx context.Context, victim *v1.Pod, evict func() (inMemory bool, err error)) (bool, error) {
	l := r.ledger
	if start, err := r.start(victim); !start {
		return false, err
	}
	inMemory, err := evict()
	gone, known := !inMemory, true
	if err != nil {
		r.Cancel()
		gone, known = l.readBack(ctx, victim)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if e := l.evictions[victim.UID]; e != nil && !known {
		e.until = l.now().Add(doubt)
	}
	if gone {
		r.victims[victim.UID] = evicted
	} else {
		r.release(victim.UID)
	}
	return inMemory, err
}

func (r *Reservation) start(victim *v1.Pod) (bool, error) {
	r.ledger.mu.Lock()
	defer r.ledger.mu.Unlock()
	switch {
	case r.canceled:
		return false, errCanceled
	case r.victims[victim.UID] != reserved:
		return false, nil
	case !r.ledger.exists(victim): // the executor deletes by name, which may be another pod's by now
		r.victims[victim.UID] = evicted
		return false, nil
	}
	r.victims[victim.UID] = started
	return true, nil
}

// readBack asks the API server what became of a pod, since a failed request may have been
// carried out.
func (l *Ledger) readBack(ctx context.Context, pod *v1.Pod) (gone, known bool) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), doubt)
	defer cancel()
	latest, err := l.client.CoreV1().Pods(pod.Namespace).Get(ctx, pod.Name, metav1.GetOptions{})
	if err != nil {
		return apierrors.IsNotFound(err), apierrors.IsNotFound(err)
	}
	return latest.UID != pod.UID || latest.DeletionTimestamp != nil, true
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
