package preemption

// This file has what [Cluster.UpdatePod] keeps of a pod's old version, because a platform may not know it.

// keepingEviction keeps a victim marked. Otherwise its preemptor would not wait for it, and might evict another pod.
func (c *Cluster) keepingEviction(id int32, updated *Pod) *Pod {
	leaves := updated.Termination != NotTerminating || !updated.TerminatesAt.IsZero()
	if !leaves || !c.follows(omissionsAreFilledIn) {
		return updated
	}
	if _, evicted := c.evicted[id]; !evicted || !samePod(c.pods.at(id).pod, updated) || c.nodeNameOf(id) != updated.NodeName {
		return updated
	}
	marked := *updated
	marked.Termination = TerminatingByPreemption
	// A date from a clock that is behind would make each new victim stuck at once. Without a date, none would ever be.
	was := c.pods.at(id).pod
	earliest := was.TerminatesAt
	if latest := c.now.Add(was.GracePeriod); !updated.TerminatesAt.IsZero() && earliest.After(latest) { // a clock was ahead
		earliest = latest
	}
	if c.knowsTime() && marked.TerminatesAt.Before(earliest) {
		marked.TerminatesAt = earliest
	} else if updated.Termination == TerminatingByPreemption {
		return updated
	}
	return &marked
}

// keepingDecision keeps a victim's EvictedFor, for a platform that does not store it.
func keepingDecision(old, updated *Pod) *Pod {
	staysEvicted := old.Termination == TerminatingByPreemption && updated.Termination == TerminatingByPreemption
	if !staysEvicted || old.EvictedFor == "" || updated.EvictedFor != "" || !samePod(old, updated) {
		return updated
	}
	marked := *updated
	marked.EvictedFor = old.EvictedFor
	return &marked
}

// keepingMark returns the new version of a pod with the [Pod.AwaitedOn] of the old one. The API server does not
// know that mark, so the update that reports the pod's deletion would otherwise remove it.
func keepingMark(old, updated *Pod) *Pod {
	if len(old.AwaitedOn) == 0 || updated.AwaitedOn != nil || !samePod(old, updated) || old.NodeName != updated.NodeName {
		return updated
	}
	marked := *updated
	marked.AwaitedOn = old.AwaitedOn
	return &marked
}

// keepingArrival keeps what [Cluster.Schedule] has filled in. Otherwise each update would begin the pod's wait anew.
func keepingArrival(old, updated *Pod) *Pod {
	if old.Arrived.IsZero() || !updated.Arrived.IsZero() || !samePod(old, updated) || old.NodeName != "" {
		return updated
	}
	arrived := *updated
	arrived.Arrived = old.Arrived
	return &arrived
}
