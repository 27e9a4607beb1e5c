package decide

import (
	"context"
	"maps"
	"sync"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"example.com/preemption/kube/stable/ledger"
)

// requests lets the rounds that share a victim take turns, because the Eviction API charges the PDB
// for every request. It remembers an evicted victim until that is gone.
type requests struct {
	mu       sync.Mutex
	byVictim map[types.UID]*request
}

type request struct {
	victim  *v1.Pod
	done    chan struct{}
	evicted bool
}

// once calls evict when no other round is evicting the victim, unless one has evicted it by then.
func (all *requests) once(ctx context.Context, victim *v1.Pod,
	evict func(context.Context, *v1.Pod) (ledger.Outcome, error)) (ledger.Outcome, error) {
	for {
		q, own := all.claim(victim)
		if own {
			outcome, err := evict(ctx, victim)
			all.finish(q, outcome == ledger.Evicted)
			return outcome, err
		}
		select {
		case <-ctx.Done():
			return ledger.Stayed, ctx.Err()
		case <-q.done:
		}
		if q.evicted {
			return ledger.Evicted, nil
		}
	}
}

// claim returns the request for a victim, and reports whether it is a new one for the caller to make.
func (all *requests) claim(victim *v1.Pod) (q *request, own bool) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if q := all.byVictim[victim.UID]; q != nil {
		return q, false
	}
	q = &request{victim: victim, done: make(chan struct{})}
	all.byVictim[victim.UID] = q
	return q, true
}

func (all *requests) finish(q *request, evicted bool) {
	all.mu.Lock()
	defer all.mu.Unlock()
	q.evicted = evicted
	if !evicted {
		delete(all.byVictim, q.victim.UID)
	}
	close(q.done)
}

// evicted reports whether a round has evicted the pod.
func (all *requests) evicted(pod *v1.Pod) bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	q := all.byVictim[pod.UID]
	return q != nil && q.evicted
}

// prune forgets the victims that are gone.
func (all *requests) prune(exists func(*v1.Pod) bool) {
	all.mu.Lock()
	defer all.mu.Unlock()
	maps.DeleteFunc(all.byVictim, func(_ types.UID, q *request) bool { return q.evicted && !exists(q.victim) })
}
