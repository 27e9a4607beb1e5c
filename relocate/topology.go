package relocate

import (
	"slices"

	"example.com/preemption"
)

// For a pod with pod affinity, or with a spread beside atomic groups, the filters are not monotone. whoLeaves then tests
// every set of a node's pods, which from 16 pods on can use up a whole round. This file rules out the nodes in the wrong
// zone or rack before that.

func isTopologyFilter(name string) bool {
	return name == preemption.PodTopologySpread().Name() || name == preemption.InterPodAffinity().Name()
}

// failsOnTopology reports whether a status is a rejection by one of these filters, for a pod that depends on others.
func failsOnTopology(p *pod, status preemption.Status) bool {
	return dependsOnOthers(p.Pod) && isTopologyFilter(status.Filter)
}

// staysRejected reports whether a spread or anti-affinity rejects an offered node whichever pods leave it. Unless a group
// may help, these rules only gain from each pod that leaves, so one test without all of them is enough.
func (s *search) staysRejected(p *pod, prepared preemption.Prepared, list *offers, o offer, status preemption.Status) bool {
	if !failsOnTopology(p, status) || s.groupMayHelp(p, list, o, status) {
		return false
	}
	run := s.begin(prepared, o.site)
	if run == nil {
		return false
	}
	for _, q := range list.allLeavers(o) {
		s.work += podSteps
		if err := run.Remove(q.bound, q.at.Node); err != nil {
			s.failOn(o.site, err)
			return false
		}
	}
	emptied, err := run.Fits()
	s.failOn(o.site, err)
	return emptied.Code == preemption.Unschedulable && isTopologyFilter(emptied.Filter)
}

// allLeavers returns the pods that may leave an offered node, and their companions on any node.
func (list *offers) allLeavers(o offer) (pods []*pod) {
	listed := make(map[*pod]bool)
	for _, p := range o.site.pods {
		if listed[p] || !list.mayDisplace(p, o) {
			continue
		}
		for _, q := range p.companions() {
			if !listed[q] {
				pods, listed[q] = append(pods, q), true
			}
		}
	}
	return pods
}

// groupMayHelp reports whether an offered node fails on topology, and a group that may leave it has a pod that matters to p
// in every domain. The move of such a group can help or harm, so only whoLeaves can tell.
func (s *search) groupMayHelp(p *pod, list *offers, o offer, status preemption.Status) bool {
	if !failsOnTopology(p, status) {
		return false
	}
	for _, q := range o.site.pods {
		if q.movesAlone() || !list.mayDisplace(q, o) {
			continue
		}
		u := q.unit()
		if _, known := list.matters[u]; !known {
			s.work += len(u.pods) * podSteps
			list.matters[u] = slices.ContainsFunc(u.pods, func(other *pod) bool { return mattersEverywhere(other, p) })
		}
		if list.matters[u] {
			return true
		}
	}
	return false
}

// mattersEverywhere reports whether the move of q can change the answer for p even outside q's domains. A spread compares
// each domain with the emptiest one. And a pod with affinity to its own kind may go anywhere once no such pod is left.
func mattersEverywhere(q, p *pod) bool {
	counts := func(c preemption.TopologySpreadConstraint) bool { return c.Selector.Matches(q.Labels) }
	selectsBoth := func(t preemption.PodAffinityTerm) bool {
		return t.Selector.Matches(q.Labels) && t.Selector.Matches(p.Labels)
	}
	return slices.ContainsFunc(p.Constraints.TopologySpread, counts) || slices.ContainsFunc(p.Constraints.PodAffinity, selectsBoth)
}
