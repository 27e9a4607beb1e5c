package replay

import (
	"example.com/preemption"
	"example.com/preemption/internal/testkit/golden"
)

func constraints(p *golden.Pod) *preemption.Constraints {
	if p.Affinity == nil && len(p.Spread) == 0 {
		return nil
	}
	c := &preemption.Constraints{}
	if a := p.Affinity; a != nil {
		c.NodeAffinity, c.PodAffinity, c.PodAntiAffinity = nodeTerms(a.Node), podTerms(a.Pod), podTerms(a.AntiPod)
	}
	for _, s := range p.Spread {
		if s.WhenUnsatisfiable == golden.DoNotSchedule {
			c.TopologySpread = append(c.TopologySpread, preemption.TopologySpreadConstraint{
				TopologyKey: s.TopologyKey, MaxSkew: s.MaxSkew, Selector: selector(s.Selector),
				MatchLabelKeys: s.MatchLabelKeys, MinDomains: s.MinDomains,
				NodeAffinityPolicy: preemption.InclusionPolicy(s.NodeAffinityPolicy),
				NodeTaintsPolicy:   preemption.InclusionPolicy(s.NodeTaintsPolicy),
			})
		}
	}
	return c
}

func nodeTerms(a *golden.NodeAffinity) []preemption.NodeSelectorTerm {
	if a == nil || a.Required == nil {
		return nil
	}
	// A selector without terms matches no node, as one empty term does.
	terms := make([]preemption.NodeSelectorTerm, max(len(a.Required.Terms), 1))
	for i, t := range a.Required.Terms {
		terms[i] = preemption.NodeSelectorTerm{MatchExpressions: requirements(t.MatchExpressions), MatchFields: requirements(t.MatchFields)}
	}
	return terms
}

func podTerms(a *golden.PodAffinity) []preemption.PodAffinityTerm {
	if a == nil {
		return nil
	}
	var terms []preemption.PodAffinityTerm
	for _, t := range a.Required {
		terms = append(terms, preemption.PodAffinityTerm{
			TopologyKey: t.TopologyKey, Selector: selector(t.Selector),
			Namespaces: t.Namespaces, NamespaceSelector: selector(t.NamespaceSelector),
		})
	}
	return terms
}

func requirements(list []golden.Requirement) []preemption.Requirement {
	var out []preemption.Requirement
	for _, r := range list {
		out = append(out, preemption.Requirement{Key: r.Key, Operator: preemption.SelectorOperator(r.Operator), Values: r.Values})
	}
	return out
}
