package main

import (
	"maps"
	"time"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption"
)

// The API server dates pods by its own clock. If that were five minutes behind the scheduler's, each new victim would be
// stuck at once. If it were hours ahead, none would be for hours. So a grace period counts from when the scheduler saw it begin.

// sightings say when the scheduler first saw pods. They are used only under the tracker's lock.
type sightings struct {
	started bool // the pods that were there at the start have been seen
	byUID   map[string]*sighting
}

type sighting struct {
	namespace, name string
	arrival         time.Time     // its creation, unless that lay in the future
	deleted         bool          // it has been seen terminating
	lag             time.Duration // how much later than its date the deletion was seen
}

// see gives a pod its TerminatesAt by the scheduler's clock. A deletion from before the start may be days old, so its date is
// believed unless it lies in the future.
func (x *sightings) see(object *v1.Pod, pod *preemption.Pod) {
	seen := x.byUID[pod.UID]
	if seen == nil {
		seen = &sighting{namespace: pod.Namespace, name: pod.Name, arrival: object.CreationTimestamp.Time}
		if time.Until(seen.arrival) > 0 {
			seen.arrival = time.Now()
		}
		x.byUID[pod.UID] = seen
	}
	if object.DeletionTimestamp == nil || object.DeletionGracePeriodSeconds == nil {
		return
	}
	if !seen.deleted {
		seen.deleted, seen.lag = true, time.Since(pod.TerminatesAt.Add(-pod.GracePeriod))
		if !x.started {
			seen.lag = min(seen.lag, 0)
		}
	}
	pod.TerminatesAt = pod.TerminatesAt.Add(seen.lag)
}

// forgetGone drops the pods that the cluster no longer has.
func (x *sightings) forgetGone(c *preemption.Cluster) {
	maps.DeleteFunc(x.byUID, func(uid string, seen *sighting) bool {
		pod := c.Pod(seen.namespace, seen.name)
		return pod == nil || pod.UID != uid
	})
}
