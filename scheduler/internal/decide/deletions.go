package decide

import (
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/cache"
)

// The API server dates a deletion by its own clock. If that were five minutes behind the scheduler's, each new victim would
// be stuck at once. If it were hours ahead, none would be for hours. So a grace period counts from when the scheduler saw it begin.

// deletions has, for each terminating pod, how much later than its date the scheduler saw the deletion.
type deletions struct {
	mu   sync.Mutex
	lags map[types.UID]time.Duration
}

// dueAt returns the end of a terminating pod's grace period by the scheduler's clock. The informer can show a deletion before
// its handlers have run, so this may be the first sight.
func (x *deletions) dueAt(pod *v1.Pod, now time.Time) time.Time {
	x.mu.Lock()
	defer x.mu.Unlock()
	lag, seen := x.lags[pod.UID]
	if !seen {
		lag = lagOf(pod, now)
		x.lags[pod.UID] = lag
	}
	return pod.DeletionTimestamp.Add(lag)
}

// lagOf is zero for a pod that does not say when it was deleted.
func lagOf(pod *v1.Pod, now time.Time) time.Duration {
	if pod.DeletionGracePeriodSeconds == nil {
		return 0
	}
	return now.Sub(time.Unix(pod.DeletionTimestamp.Unix()-*pod.DeletionGracePeriodSeconds, int64(pod.DeletionTimestamp.Nanosecond())))
}

// handler notes each deletion at once. One from before the scheduler's start may be days old, so its date is believed unless
// it lies in the future.
func (x *deletions) handler() cache.ResourceEventHandler {
	see := func(object any, atStart bool) {
		switch pod := object.(*v1.Pod); {
		case running(pod):
		case atStart:
			x.mu.Lock()
			defer x.mu.Unlock()
			x.lags[pod.UID] = min(lagOf(pod, time.Now()), 0)
		default:
			x.dueAt(pod, time.Now())
		}
	}
	return cache.ResourceEventHandlerDetailedFuncs{AddFunc: see, UpdateFunc: func(_, pod any) { see(pod, false) }}
}

// keepOnly forgets all pods but those that the function lists.
func (x *deletions) keepOnly(terminating func() []*v1.Pod) {
	x.mu.Lock()
	defer x.mu.Unlock()
	kept := make(map[types.UID]time.Duration, len(x.lags))
	for _, pod := range terminating() {
		if lag, seen := x.lags[pod.UID]; seen {
			kept[pod.UID] = lag
		}
	}
	x.lags = kept
}
