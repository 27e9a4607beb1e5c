package decide

import (
	"time"

	v1 "k8s.io/api/core/v1"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"

	"example.com/preemption/internal/waiting"
	"example.com/preemption/scheduler/internal/statustext"
)

// The [waiting.Limit] of a pod begins with its first wait for terminating pods, and is kept in its status.

// limitFromNow returns the limit of a pod that begins to wait. It has whole seconds, as the pod's status does.
func (a *attempt) limitFromNow() time.Time {
	return waiting.Limit(a.guard.now, a.policy.WaitForTerminating).Truncate(time.Second)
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
	return a.policy.WaitForTerminating > 0 && !waiting.IsOver(a.turn.preemptor.endOfWaits, a.guard.now)
}
