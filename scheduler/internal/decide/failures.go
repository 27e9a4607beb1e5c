package decide

import (
	"context"
	"errors"
	"maps"
	"net"
	"strings"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
)

// maxDenials is the number of denials in a row after which a victim is passed over. Fewer denials may have
// a temporary cause, which does not justify evicting a more important pod.
const maxDenials = 3

// afterDenials says how long a victim is passed over. One more denial after that starts a longer delay.
var afterDenials = cause{30 * time.Second, 5 * time.Minute}

// Other failures than denials may hit any request. They are put down to the victim only if there have been as
// many, and if they have outlasted an outage.
const (
	briefOutage = 10 * time.Second
	longOutage  = 30 * time.Second
)

// denied reports whether an admission webhook or policy has refused the request. These choose their own
// status code, so only the message identifies them.
func denied(err error) bool {
	return strings.Contains(err.Error(), "denied the request") || strings.Contains(err.Error(), "denied request")
}

// throttled reports whether the error is a 429 from the API server's flow control, or the 503 with which a
// server that shuts down asks for a retry. Neither says anything about the victim.
func throttled(err error) bool {
	_, retry := apierrors.SuggestsClientDelay(err)
	return (apierrors.IsTooManyRequests(err) || apierrors.IsServiceUnavailable(err) && retry) && !denied(err)
}

// unreachable reports whether the connection to the API server has failed.
func unreachable(err error) bool {
	_, network := errors.AsType[net.Error](err)
	return network && !errors.Is(err, context.Canceled) && !errors.Is(err, context.DeadlineExceeded)
}

// failures remembers the victims whose last eviction has failed.
type failures struct {
	mu        sync.Mutex
	byUID     map[types.UID]failure
	newDenial time.Time // when a victim was last denied that was not passed over yet
}

// A failure is the record of one victim.
type failure struct {
	victim  *v1.Pod
	count   int           // So many evictions have failed.
	first   time.Time     // The first of them failed at this time.
	at      time.Time     // The last eviction failed at this time.
	denials int           // Admission has denied so many evictions in a row.
	counted time.Time     // The last of these denials was counted at this time.
	delay   time.Duration // The victim was last passed over for so long.
	until   time.Time     // The victim is passed over until this time.

	pardoned bool // A dry run has passed since the last failure, so the victim gets another try.
	misleads bool // Such a try has failed. A webhook may let all dry runs pass.
}

func (f *failures) note(victim *v1.Pod, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	x := f.byUID[victim.UID]
	// After a longer pause than any between two tries, this is another fault.
	if min(time.Since(x.at), time.Since(x.until)) > requestTime+afterFailure.longest {
		x = failure{}
	}
	x.misleads, x.pardoned = x.misleads || x.pardoned, false
	x.victim, x.at = victim, time.Now()
	if x.count == 0 {
		x.first = x.at
	}
	x.count++
	switch {
	case !denied(err):
		x.denials = 0
	case x.denials == 0 || x.at.Sub(x.counted) >= afterFailure.first:
		// Preemptors that share a victim fail together, which counts as one denial.
		x.denials++
		x.counted = x.at
	}
	if x.denials > 0 && x.delay == 0 {
		f.newDenial = x.at
	}
	if x.denials >= maxDenials && !x.at.Before(x.until) {
		x.delay = afterDenials.next(x.delay)
		x.until = x.at.Add(x.delay)
	}
	f.byUID[victim.UID] = x
}

func (f *failures) of(victim types.UID) failure {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.byUID[victim]
}

func (f *failures) has(victim *v1.Pod) bool { return f.of(victim.UID).victim != nil }

func (f *failures) wasDenied(victim *v1.Pod) bool { return f.of(victim.UID).denials > 0 }

// amend changes the records of those victims that have one.
func (f *failures) amend(change func(*failure), victims ...*v1.Pod) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, victim := range victims {
		if x, failed := f.byUID[victim.UID]; failed {
			change(&x)
			f.byUID[victim.UID] = x
		}
	}
}

// anyDenied reports whether the last eviction of any victim was denied.
func (f *failures) anyDenied() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, x := range f.byUID {
		if x.denials > 0 {
			return true
		}
	}
	return false
}

// passedOver returns the victims that are passed over now, each with the time at which that ends.
func (f *failures) passedOver(now time.Time) map[types.UID]time.Time {
	f.mu.Lock()
	defer f.mu.Unlock()
	until := map[types.UID]time.Time{}
	for uid, x := range f.byUID {
		if now.Before(x.until) && !x.pardoned {
			until[uid] = x.until
		}
	}
	return until
}

// age returns how old a record is. A denial does not age while further victims are being denied. Otherwise a preemptor
// with many such victims would return to the first before it has passed the last. The caller has the lock.
func (f *failures) age(x failure, now time.Time) time.Duration {
	if x.denials > 0 && f.newDenial.After(x.at) {
		return now.Sub(f.newDenial)
	}
	return now.Sub(x.at)
}

// lasting returns the victims whose eviction keeps failing. Each gets another try after the longest delay.
func (f *failures) lasting(now time.Time, outage time.Duration) sets.Set[types.UID] {
	f.mu.Lock()
	defer f.mu.Unlock()
	victims := sets.New[types.UID]()
	for uid, x := range f.byUID {
		lasts := x.denials >= maxDenials || x.count >= maxDenials && x.at.Sub(x.first) >= outage
		if lasts && !x.pardoned && f.age(x, now) < afterDenials.longest {
			victims.Insert(uid)
		}
	}
	return victims
}

// prune forgets the victims that are gone, or that nobody has tried to evict for a long time.
func (f *failures) prune(exists func(*v1.Pod) bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	maps.DeleteFunc(f.byUID, func(_ types.UID, x failure) bool {
		return !exists(x.victim) || f.age(x, time.Now()) > 2*afterDenials.longest
	})
}
