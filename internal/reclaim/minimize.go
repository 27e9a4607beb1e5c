package reclaim

import (
	"cmp"
	"slices"
)

// Which victims of a legal plan are not needed? This is a reprieve: each victim is put back, the
// most important first, and stays if the pod still fits and the limits and claims are still met. An
// elastic group that would end may lose single pods instead. The passes repeat until nothing
// changes, so no single victim of the result can be spared. A different set may still be cheaper.

// shrinkSteps bounds the search for single pods to evict in the place of a group's end. A reprieve
// takes over from there.
const shrinkSteps = 2_000

// Minimize reprieves the victims of a legal plan, the least expendable first, until none can be:
// sparing a foreign victim may lift the claim for which another one was evicted.
func (s *Search) Minimize() {
	for changed := true; changed; {
		changed = false
		list := s.reprievable()
		s.Cluster.Sort(list)
		s.spend(len(list))
		for _, e := range slices.Backward(list) {
			if s.stopped() {
				return
			}
			s.spare(e)
			spared := s.suffices() || e.Ends() && s.shrink(e.Group)
			if !spared {
				s.evict(e)
			}
			changed = changed || spared
		}
	}
}

// reprievable returns the evictions that no other member depends on.
func (s *Search) reprievable() []*Eviction {
	list := slices.Clone(s.Plan.Evictions)
	if len(s.settled) == 0 {
		return list
	}
	settled, groups := make(map[*Eviction]bool, len(s.settled)), make(map[*Group]bool)
	for _, e := range s.settled {
		settled[e], groups[e.Group] = true, true
	}
	return slices.DeleteFunc(list, func(e *Eviction) bool { return settled[e] || e.Ends() && groups[e.Group] })
}

// shrink looks for single pods of a group that are enough in the place of its end, and evicts them.
func (s *Search) shrink(g *Group) bool {
	if len(g.Singles) == 0 {
		return false
	}
	excluded := make([]bool, len(g.Singles))
	for i, e := range g.Singles {
		excluded[i], e.excluded = e.excluded, false
	}

	// The filters may have needed the end for a pod on another node, so all singles are nearby.
	singles := slices.Clone(g.Singles)
	s.Cluster.Sort(singles)
	sub := &Search{
		Plan: s.Plan, Cluster: s.Cluster, FitTest: s.FitTest, Nearby: singles, NodeShortfalls: s.NodeShortfalls, Steps: shrinkSteps,
		missing: s.missing, only: g,
	}
	sub.extend()
	for i, e := range g.Singles {
		e.excluded = excluded[i]
	}
	s.Steps -= shrinkSteps - sub.Steps
	s.Err = cmp.Or(s.Err, sub.Err)
	if sub.Found {
		s.setEvictions(sub.Best)
	}
	return sub.Found || sub.CutShort && s.shrinkByReprieve(singles)
}

// shrinkByReprieve is shrink for a group with too many sets of pods: it takes them all, and puts
// back as many as it can, the most important first.
func (s *Search) shrinkByReprieve(singles []*Eviction) bool {
	before := slices.Clone(s.Plan.Evictions)
	for _, e := range singles {
		s.evict(e)
	}
	for _, e := range slices.Backward(singles) {
		s.spare(e)
		if s.stopped() || !s.suffices() {
			s.evict(e)
		}
	}
	if !s.Plan.Breach().Found() && s.suffices() {
		return true
	}
	s.setEvictions(before)
	return false
}
