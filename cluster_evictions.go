package preemption

import "maps"

// This file remembers for whom each victim was evicted, until the victim is gone or runs again. It is the one thing that
// [Cluster.State] leaves out.

// A jobKey stands for an atomic group, or else for one pod.
type jobKey struct {
	unit groupKey
	pod  objectKey
	uid  string
}

func (c *Cluster) jobOf(p *Pod) jobKey {
	if m, _ := c.release.membership(p, c.groups); m.unit != (groupKey{}) {
		return jobKey{unit: m.unit}
	}
	return jobKey{pod: objectKey{p.Namespace, p.Name}, uid: p.UID}
}

type evictionLog struct {
	causes    map[int32]evictionCause // by victim
	victimsOf map[jobKey]idSet
	decisions uint64 // how many have evicted so far
}

type evictionCause struct {
	preemptor jobKey
	decision  uint64
}

func newEvictionLog() evictionLog {
	return evictionLog{causes: make(map[int32]evictionCause), victimsOf: make(map[jobKey]idSet)}
}

func (l evictionLog) clone() evictionLog {
	return evictionLog{maps.Clone(l.causes), cloneValues(l.victimsOf, maps.Clone), l.decisions}
}

// add records the victims of one decision.
func (l *evictionLog) add(preemptor jobKey, victims []int32) {
	l.decisions++
	if l.victimsOf[preemptor] == nil {
		l.victimsOf[preemptor] = make(idSet)
	}
	for _, id := range victims {
		l.causes[id], l.victimsOf[preemptor][id] = evictionCause{preemptor, l.decisions}, struct{}{}
	}
}

func (l *evictionLog) remove(id int32) {
	cause, known := l.causes[id]
	if !known {
		return
	}
	delete(l.causes, id)
	if delete(l.victimsOf[cause.preemptor], id); len(l.victimsOf[cause.preemptor]) == 0 {
		delete(l.victimsOf, cause.preemptor)
	}
}

// victimsByDecision returns the victims of a pod or gang that are still terminating.
func (c *Cluster) victimsByDecision(members []*Pod) map[uint64][]int32 {
	if len(c.evictions.causes) == 0 {
		return nil
	}
	var victims map[uint64][]int32
	var previous jobKey
	for _, m := range members {
		job := c.jobOf(m)
		if job == previous || len(c.evictions.victimsOf[job]) == 0 {
			continue
		}
		if previous = job; victims == nil {
			victims = make(map[uint64][]int32)
		}
		for id := range c.evictions.victimsOf[job] {
			decision := c.evictions.causes[id].decision
			victims[decision] = append(victims[decision], id)
		}
	}
	return victims
}
