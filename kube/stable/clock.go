package stable

import (
	"slices"
	"strconv"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A snapshot does not say when it was taken, and the API server has dated its victims. So only that server's clock can tell
// that one is stuck. This file reads it from the stamps on nodes and pods. The times in a status are of no use, because
// kubelets write them.

// outOfOrder is by how much the stamps of one clock may seem to go back, because events and writes overtake each other.
const outOfOrder = time.Minute

// timeOf returns the API server's time in a snapshot, which is its latest stamp.
//
// Suppose that the newest victim was deleted at noon, although some pod already had a stamp of six o'clock. Then a clock was
// ahead, or a second API server still is. So a stamp of 12:03 means 12:03, and so does a stamp of 18:03. An old stamp may
// also be on an object that has changed since, so none in the range of those from the future counts.
func timeOf(nodes []*v1.Node, pods []*v1.Pod) (now time.Time) {
	objects := make([]metav1.Object, 0, len(nodes)+len(pods))
	for _, n := range nodes {
		objects = append(objects, n)
	}
	var victim *v1.Pod
	for _, p := range pods {
		objects = append(objects, p)
		if isVictim(p) && (victim == nil || version(p) > version(victim)) {
			victim = p
		}
	}
	var ahead []time.Time
	var deletion time.Time
	if victim != nil {
		deletion = deletedAt(victim)
		if changed := lastStamp(victim); changed.Before(victim.DeletionTimestamp.Add(outOfOrder)) {
			deletion = changed // its version is of that time
		}
		for _, o := range objects {
			if stamp := lastStamp(o); stamp.After(deletion.Add(outOfOrder)) && version(o) < version(victim) {
				ahead = append(ahead, stamp)
			}
		}
	}
	slices.SortFunc(ahead, time.Time.Compare)
	for _, o := range objects {
		switch stamp := lastStamp(o); {
		case len(ahead) == 0 || stamp.Before(ahead[0].Add(-outOfOrder)):
			now = later(now, stamp)
		default:
			now = later(now, deletion.Add(max(stamp.Sub(ahead[len(ahead)-1]), 0)))
		}
	}
	return now
}

// lastStamp returns the latest time that an API server has written into a node or pod. Their managedFields date each
// change of the status, so even a quiet cluster has the stamps of its nodes' heartbeats.
func lastStamp(o metav1.Object) time.Time {
	stamp := later(o.GetCreationTimestamp().Time, deletedAt(o))
	for _, entry := range o.GetManagedFields() {
		if entry.Time != nil {
			stamp = later(stamp, entry.Time.Time)
		}
	}
	return stamp
}

// deletedAt returns when an object was deleted, or zero if that is unknown. Its timestamp is the end of its grace period.
func deletedAt(o metav1.Object) time.Time {
	end, seconds := o.GetDeletionTimestamp(), o.GetDeletionGracePeriodSeconds()
	if end == nil || seconds == nil {
		return time.Time{}
	}
	return time.Unix(end.Unix()-*seconds, int64(end.Nanosecond())).In(end.Location())
}

func isVictim(p *v1.Pod) bool { return !deletedAt(p).IsZero() && Preempted(p) && !Finished(p) }

// version is zero for an object that no API server has stored.
func version(o metav1.Object) uint64 {
	n, _ := strconv.ParseUint(o.GetResourceVersion(), 10, 64)
	return n
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
