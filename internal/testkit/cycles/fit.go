package cycles

import (
	"maps"
	"slices"

	"example.com/preemption"
)

// This file is the site's own fit test. It knows resources, node selectors, spreads, and anti-affinity between the pods of a node.

// hasRoom reports whether a node has the resources for a pod beside some nominees, once some of its pods are gone.
func (s *Site) hasRoom(p *preemption.Pod, n *preemption.Node, nominees, gone []*preemption.Pod) bool {
	for resource, wanted := range p.Requests {
		free := n.Allocatable[resource]
		for _, name := range s.on[n.Name] {
			if !slices.ContainsFunc(gone, func(x *preemption.Pod) bool { return x.Name == name }) {
				free -= s.pods[name].Requests[resource]
			}
		}
		for _, other := range nominees {
			if other.Name != p.Name {
				free -= other.Requests[resource]
			}
		}
		if wanted > max(free, 0) {
			return false
		}
	}
	return true
}

// takes reports whether a pod may be bound to a node now.
func (s *Site) takes(p *preemption.Pod, n *preemption.Node) bool {
	if n.Unschedulable || !selects(p, n) || s.extenderRefuses(p, n) || !s.hasRoom(p, n, nil, nil) {
		return false
	}
	if p.Constraints == nil {
		return true
	}
	repels := func(term preemption.PodAffinityTerm) bool {
		return slices.ContainsFunc(s.on[n.Name], func(name string) bool { return term.Selector.Matches(s.pods[name].Labels) })
	}
	skews := func(c preemption.TopologySpreadConstraint) bool { return s.skew(p, n, c) > int(c.MaxSkew) }
	return !slices.ContainsFunc(p.Constraints.PodAntiAffinity, repels) && !slices.ContainsFunc(p.Constraints.TopologySpread, skews)
}

func selects(p *preemption.Pod, n *preemption.Node) bool {
	return (&preemption.Selector{MatchLabels: p.NodeSelector}).Matches(n.Labels)
}

// skew returns how far a node's domain would be ahead of the emptiest one, with the pod in it.
func (s *Site) skew(p *preemption.Pod, n *preemption.Node, c preemption.TopologySpreadConstraint) int {
	counts := make(map[string]int)
	for _, other := range s.Nodes() {
		if !selects(p, other) {
			continue
		}
		domain := other.Labels[c.TopologyKey]
		counts[domain] += 0
		for _, name := range s.on[other.Name] {
			if x := s.pods[name]; x.Termination == preemption.NotTerminating && c.Selector.Matches(x.Labels) {
				counts[domain]++
			}
		}
	}
	skew := counts[n.Labels[c.TopologyKey]] - slices.Min(slices.Collect(maps.Values(counts)))
	if c.Selector.Matches(p.Labels) {
		skew++
	}
	return skew
}

// extenderRefuses reports whether the extender refuses a node for a pod's service, which it then does for good.
func (s *Site) extenderRefuses(p *preemption.Pod, n *preemption.Node) bool {
	return s.RefusedNodes > 0 && p.Group == "" && s.luck("extender", p.Owner.Name, n.Name) < s.RefusedNodes
}
