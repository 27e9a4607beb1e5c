package preemption

import (
	"maps"
	"slices"
	"strconv"

	"example.com/preemption/internal/evictedfor"
)

// This file writes [Pod.EvictedFor], and finds the victims of a pod or gang by it.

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

// asPreemptor goes by the pod even in a gang, because a group's name outlives a run of its job. Without a UID, the group at
// least tells some runs apart.
func (p *Pod) asPreemptor() evictedfor.Preemptor {
	if p.UID == "" {
		return evictedfor.PreemptorNamed(p.Namespace, p.Group+"/"+p.Name, "")
	}
	return evictedfor.PreemptorNamed(p.Namespace, p.Name, p.UID)
}

// nameDecision returns the EvictedFor of some victims. A preemptor can evict the same pods twice only if they have run again in
// between. Counting those events, and not the decisions, gives a rebuilt cluster the values of one that was kept.
func (c *Cluster) nameDecision(first, last *Pod, victims []int32) string {
	details := []string{strconv.FormatInt(startOf(c.now), 10), strconv.FormatUint(c.evictionsTakenBack, 10)}
	for _, id := range victims {
		p := c.pods.at(id).pod
		details = append(details, p.Namespace, p.Name, p.UID)
	}
	return evictedfor.Decision(first.asPreemptor(), last.asPreemptor(), details...)
}

// A victimIndex has the evicted pods that name a preemptor.
type victimIndex struct {
	preemptorsOf map[int32][]evictedfor.Preemptor // as they were entered, because a caller may change a pod in place
	victimsOf    map[evictedfor.Preemptor]idSet
}

func newVictimIndex() victimIndex {
	return victimIndex{make(map[int32][]evictedfor.Preemptor), make(map[evictedfor.Preemptor]idSet)}
}

func (x victimIndex) clone() victimIndex {
	return victimIndex{maps.Clone(x.preemptorsOf), cloneValues(x.victimsOf, maps.Clone)}
}

func (x victimIndex) add(id int32, victim *Pod) {
	named := evictedfor.PreemptorsOf(victim.EvictedFor)
	for _, p := range named {
		if x.victimsOf[p] == nil {
			x.victimsOf[p] = make(idSet)
		}
		x.preemptorsOf[id], x.victimsOf[p][id] = named, struct{}{}
	}
}

func (x victimIndex) remove(id int32) {
	for _, p := range x.preemptorsOf[id] {
		if delete(x.victimsOf[p], id); len(x.victimsOf[p]) == 0 {
			delete(x.victimsOf, p)
		}
	}
	delete(x.preemptorsOf, id)
}

// hasVictims reports whether pods that were evicted for one of these are still terminating.
func (c *Cluster) hasVictims(preemptors []*Pod) bool {
	return len(c.byPreemptor.victimsOf) > 0 &&
		slices.ContainsFunc(preemptors, func(p *Pod) bool { return c.byPreemptor.victimsOf[p.asPreemptor()] != nil })
}

// withStartedMembers adds the running pods of a gang's groups. The members that a decision names may have started before the others.
func (c *Cluster) withStartedMembers(members []*Pod) []*Pod {
	all, seen := slices.Clip(members), make(map[objectKey]bool)
	for _, m := range members {
		group := objectKey{m.Namespace, m.Group}
		if m.Group == "" || seen[group] {
			continue
		}
		if seen[group] = true; c.jobOf(m).unit == (groupKey{}) {
			continue
		}
		for _, id := range c.inGroup[group] {
			if c.isRunning(id) {
				all = append(all, c.pods.at(id).pod)
			}
		}
	}
	return all
}

// jobThatEvicted returns the nominated pod or gang for which a victim was evicted, or zero if there is none.
func (c *Cluster) jobThatEvicted(victim *Pod) jobKey {
	named := evictedfor.PreemptorsOf(victim.EvictedFor)
	var nominees []*Pod
	for id := range c.nominations {
		nominees = append(nominees, c.pods.at(id).pod)
	}
	for _, p := range c.withStartedMembers(nominees) {
		if slices.Contains(named, p.asPreemptor()) {
			return c.jobOf(p)
		}
	}
	return jobKey{}
}
