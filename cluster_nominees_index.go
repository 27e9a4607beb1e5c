package preemption

import (
	"maps"
	"slices"
)

// This file indexes the nominees by group, gang, queue and priority, because a cycle may leave thousands.

func (c *Cluster) enterNominatedMember(id int32, p *Pod) {
	if p.Group != "" {
		c.nominatedMembers.put(id, objectKey{p.Namespace, p.Group})
		c.noteIfRaised(id, p)
	}
}

func (c *Cluster) leaveNominatedMember(id int32) {
	c.nominatedMembers.remove(id)
	c.inGangs.remove(id)
	delete(c.raisedNominees, id)
}

// reweighNominees follows a change of a pod group.
func (c *Cluster) reweighNominees(group objectKey) {
	for _, id := range c.nominatedMembers.pods[group] {
		c.noteIfRaised(id, c.pods.at(id).pod)
	}
}

func (c *Cluster) noteIfRaised(id int32, p *Pod) {
	if g := c.groups.pod[objectKey{p.Namespace, p.Group}]; g != nil && g.Priority > p.Priority {
		c.raisedNominees[id] = struct{}{}
	} else {
		delete(c.raisedNominees, id)
	}
}

// gangMatesOf returns the other nominees in the gangs of some nominees, because a part of its room is of no use to a gang.
// It leaves out the gang of the preemptor, which may be nil.
func (c *Cluster) gangMatesOf(nominees []*Pod, preemptor *Pod) (mates []int32) {
	gangs, given := make(map[jobKey]bool), make(map[int32]bool)
	for _, p := range nominees {
		if id := c.pods.find(p.Namespace, p.Name); id != none {
			if gang, inGang := c.gangOfNominee(id); inGang && (preemptor == nil || gang != c.jobOf(preemptor)) {
				gangs[gang], given[id] = true, true
			}
		}
	}
	for gang := range gangs {
		for _, id := range slices.Concat(c.inGangs.pods[gang], c.nomineesOfUnit(gang.unit)) {
			if own, _ := c.gangOfNominee(id); own == gang && !given[id] && !c.pods.at(id).pod.isStandIn() {
				mates = append(mates, id)
			}
		}
	}
	slices.Sort(mates)
	return slices.Compact(mates)
}

func (c *Cluster) gangOfNominee(id int32) (gang jobKey, inGang bool) {
	p := c.pods.at(id).pod
	if gang, known := c.inGangs.keyOf[id]; known && !p.isStandIn() { // relocate commits its stand-ins together with its job
		return gang, true
	}
	job := c.jobOf(p)
	return job, job.unit != groupKey{}
}

// nomineesOfUnit returns those of an atomic group in no particular order. For a composite one it reads each group with a nominee.
func (c *Cluster) nomineesOfUnit(unit groupKey) (ids []int32) {
	if unit.kind != KindCompositePodGroup {
		return c.nominatedMembers.pods[unit.objectKey]
	}
	for group, members := range c.nominatedMembers.pods {
		if group.namespace == unit.namespace && c.jobOf(&Pod{Namespace: group.namespace, Group: group.name}).unit == unit {
			ids = append(ids, members...)
		}
	}
	return ids
}

// nomineeRanks count the nominees of each queue by their own priorities. Mostly none is below a preemptor, which then need not read any.
type nomineeRanks struct {
	of     map[int32]queueAt // as they were counted, because a caller may change a pod in place
	counts map[string]map[int32]int
}

func (x *nomineeRanks) add(id int32, at queueAt) {
	if x.of == nil {
		x.of, x.counts = make(map[int32]queueAt), make(map[string]map[int32]int)
	}
	if x.counts[at.queue] == nil {
		x.counts[at.queue] = make(map[int32]int)
	}
	x.of[id] = at
	x.counts[at.queue][at.priority]++
}

func (x *nomineeRanks) remove(id int32) {
	at := x.of[id]
	counts := x.counts[at.queue]
	delete(x.of, id)
	if counts[at.priority]--; counts[at.priority] == 0 {
		delete(counts, at.priority)
	}
}

func (x *nomineeRanks) anyBelow(queue string, priority int32) bool {
	for own := range x.counts[queue] {
		if own < priority {
			return true
		}
	}
	return false
}

func (x *nomineeRanks) clone() nomineeRanks {
	return nomineeRanks{maps.Clone(x.of), cloneValues(x.counts, maps.Clone)}
}
