package preemption

import (
	"cmp"
	"slices"
)

// minimize reprieves the victims of a legal plan, the least expendable first, until none can be:
// sparing a foreign victim may lift the claim for which another one was evicted.
func (s *tenantSearch) minimize() {
	for changed := true; changed && s.err == nil; {
		changed = false
		for _, e := range slices.Backward(s.tenancy.inOrder(s.unsettled())) {
			s.spare(e)
			spared := s.suffices()
			if !spared && e.ends() {
				spared = s.shrink(e.group)
			}
			if !spared {
				s.evict(e)
			}
			changed = changed || spared
		}
	}
}

// unsettled returns the evictions that no other member depends on.
func (s *tenantSearch) unsettled() []*eviction {
	list := slices.Clone(s.tenancy.plan.evictions)
	if len(s.settled) == 0 {
		return list
	}
	settled, groups := make(map[*eviction]bool, len(s.settled)), make(map[*elasticGroup]bool)
	for _, e := range s.settled {
		settled[e], groups[e.group] = true, true
	}
	return slices.DeleteFunc(list, func(e *eviction) bool { return settled[e] || e.ends() && groups[e.group] })
}

// shrink looks for single pods of a group that do in place of its end, and takes them.
func (s *tenantSearch) shrink(g *elasticGroup) bool {
	if len(g.singles) == 0 {
		return false
	}
	excluded := make([]bool, len(g.singles))
	for i, e := range g.singles {
		excluded[i], e.excluded = e.excluded, false
	}
	sub := s.tenancy.newSearch(s.room, nil, firstPlanSteps)

	// The filters may have needed the end for a pod on another node, which frees nothing here.
	elsewhere := slices.DeleteFunc(slices.Clone(g.singles), func(e *eviction) bool { return slices.Contains(s.nearby, e) })
	sub.nearby, sub.only = slices.Concat(s.nearby, elsewhere), g
	for _, l := range s.lacks {
		l.frees = slices.Concat(l.frees, make([]int64, len(elsewhere)))
		sub.lacks = append(sub.lacks, l)
	}
	sub.extend()
	for i, e := range g.singles {
		e.excluded = excluded[i]
	}
	s.err = cmp.Or(s.err, sub.err)
	if sub.found {
		s.adopt(sub.best)
	}
	if !sub.found && sub.cut {
		return s.shrinkByReprieve(g)
	}
	return sub.found
}

// shrinkByReprieve is shrink for a group with too many sets of pods: it takes them all, and puts
// back as many as it can, the most important first.
func (s *tenantSearch) shrinkByReprieve(g *elasticGroup) bool {
	t := s.tenancy
	before := slices.Clone(t.plan.evictions)
	singles := t.inOrder(slices.Clone(g.singles))
	for _, e := range singles {
		s.evict(e)
	}
	for _, e := range slices.Backward(singles) {
		s.spare(e)
		if !s.suffices() {
			s.evict(e)
		}
	}
	if !t.plan.breach().found() && s.fits() {
		return true
	}
	s.adopt(before)
	return false
}

// suffices reports whether the victims so far leave nothing unmet.
func (s *tenantSearch) suffices() bool { return !s.tenancy.plan.unmet().found() && s.fits() }
