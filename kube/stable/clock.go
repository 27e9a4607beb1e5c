package stable

import (
	"slices"
	"strconv"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// The API server dates a victim's deletion, so only its clock can tell that the victim is stuck. This file reads that
// clock from the stamps on nodes and pods. The times in a status are of no use, because kubelets write them.

// outOfOrder is by how much the stamps of one clock may seem to go back, because events and writes overtake each other.
const outOfOrder = time.Minute

// A serverClock follows the API server's stamps. The zero value knows no time.
//
// Suppose that a victim is deleted at noon, although some pod already has a stamp of six o'clock. Then a clock was ahead,
// or a second API server still is. So each new victim sets the time to its own deletion. From then on a stamp of 12:03
// means 12:03, and so does a stamp of 18:03.
type serverClock struct {
	now    time.Time
	latest time.Time // of all stamps

	// When the newest victim was deleted, the stamps from aheadFrom to aheadTo lay in its future. The last did so by lead.
	aheadFrom, aheadTo time.Time
	lead               time.Duration
}

// see takes in a stamp that was made after the newest victim's deletion.
func (c *serverClock) see(stamp time.Time) {
	c.latest = later(c.latest, stamp)
	switch {
	case stamp.After(c.aheadTo):
		c.now = later(c.now, stamp.Add(-c.lead))
	case stamp.Before(c.aheadFrom):
		c.now = later(c.now, stamp)
	}
}

// setBy takes in a new victim's deletion. The stamps since doubtful that are known by then will not count again.
func (c *serverClock) setBy(deletion, doubtful time.Time) {
	c.now, c.latest = deletion, later(c.latest, deletion)
	c.aheadFrom, c.aheadTo, c.lead = doubtful.Add(-outOfOrder), c.latest, c.latest.Sub(deletion)
}

// A trackedClock keeps running between the stamps. It measures only durations on this machine, whose date may be wrong.
type trackedClock struct {
	serverClock
	lastRead time.Time
}

func (c *trackedClock) read() time.Time {
	local := time.Now()
	if !c.now.IsZero() {
		c.now = c.now.Add(local.Sub(c.lastRead))
	}
	c.lastRead = local
	return c.now
}

// follow takes in the new version of an object. Old is nil if there was none. A pod that is a victim when it is first seen
// may have been one for days, so it does not set the time.
func (c *trackedClock) follow(old, object metav1.Object) {
	c.read()
	if stamp := lastStamp(object); old == nil || !stamp.Equal(lastStamp(old)) {
		c.see(stamp)
	}
	if old != nil && !isVictim(old) && isVictim(object) {
		c.setBy(deletedAt(object), c.latest)
	}
}

// timeOf returns the API server's time in a snapshot. Resource versions tell which victim is the newest, and which stamps
// were there before it. An old stamp may also be on an object that has changed since, so all in their range are doubtful.
func timeOf(nodes []*v1.Node, pods []*v1.Pod) time.Time {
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
	var c serverClock
	if victim != nil {
		deletion, newest := deletedAt(victim), version(victim)
		if changed := lastStamp(victim); changed.Before(victim.DeletionTimestamp.Add(outOfOrder)) {
			deletion = changed // its version is of that time
		}
		var ahead []time.Time
		for _, o := range objects {
			if stamp := lastStamp(o); stamp.After(deletion.Add(outOfOrder)) && version(o) < newest {
				ahead = append(ahead, stamp)
				c.see(stamp)
			}
		}
		if len(ahead) > 0 {
			c.setBy(deletion, slices.MinFunc(ahead, time.Time.Compare))
		}
	}
	for _, o := range objects {
		c.see(lastStamp(o))
	}
	return c.now
}

// lastStamp returns the latest time that an API server has written into a node or pod. Their managedFields date each
// change of the status, so even a quiet cluster has the stamps of its nodes' heartbeats.
func lastStamp(o metav1.Object) (stamp time.Time) {
	switch o.(type) {
	case *v1.Node, *v1.Pod:
		stamp = later(o.GetCreationTimestamp().Time, deletedAt(o))
		for _, entry := range o.GetManagedFields() {
			if entry.Time != nil {
				stamp = later(stamp, entry.Time.Time)
			}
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

func isVictim(o metav1.Object) bool {
	p, isPod := o.(*v1.Pod)
	return isPod && !deletedAt(p).IsZero() && Preempted(p) && !Finished(p)
}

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
