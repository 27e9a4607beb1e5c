package decide

import (
	"time"

	v1 "k8s.io/api/core/v1"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"

	"example.com/preemption/internal/waiting"
	"example.com/preemption/scheduler/internal/statustext"
)

// A pod can lose each room that it waits for, as long as higher pods keep coming. So all its waits for terminating pods
// share one limit, which begins with the first. After that the pod waits only if it has nobody to evict or overtake.

// limitFromNow returns the limit of a pod that begins to wait. It has whole seconds, as the pod's status does.
func (a *attempt) limitFromNow() time.Time {
	return a.guard.now.Add(a.policy.WaitForTerminating + waiting.CleanUp).Truncate(time.Second)
}

// readLimit takes over the limit that an earlier leader has written into the pod's status, unless a wrong clock or a
// longer WaitForTerminating has put it too far ahead.
func (a *attempt) readLimit() {
	p := a.turn.preemptor
	_, c := podutil.GetPodCondition(&a.pod.Status, v1.PodScheduled)
	if !p.endOfWaits.IsZero() || c == nil {
		return
	}
	if limit, found := statustext.EndOfWaits(c.Message); found && limit.Before(a.limitFromNow()) {
		p.endOfWaits = limit
	}
}

// startLimit returns the pod's limit, which begins now if this is its first wait.
func (a *attempt) startLimit() time.Time {
	p := a.turn.preemptor
	if p.endOfWaits.IsZero() {
		p.endOfWaits = a.limitFromNow()
	}
	return p.endOfWaits
}

// withinLimit reports whether the pod may still wait to spare other pods.
func (a *attempt) withinLimit() bool {
	limit := a.turn.preemptor.endOfWaits
	return a.policy.WaitForTerminating > 0 && (limit.IsZero() || a.guard.now.Before(limit))
}
