package stable

import (
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"

	"example.com/preemption"
)

// Namespace converts a namespace.
func Namespace(n *v1.Namespace) *preemption.Namespace {
	return &preemption.Namespace{Name: n.Name, Labels: n.Labels}
}

// constraints converts required affinity and topology spread, nil if there are none.
//
// A pod that is already bound stays in the cluster whatever is wrong with them: as in
// kube-scheduler, a field with an invalid term is ignored.
func constraints(p *v1.Pod) (*preemption.Constraints, field.ErrorList) {
	if p.Spec.Affinity == nil && len(p.Spec.TopologySpreadConstraints) == 0 {
		return nil, nil
	}
	var wrong field.ErrorList
	valid := func(c preemption.Constraints, path ...string) preemption.Constraints {
		err := c.Validate()
		if err == nil {
			return c
		}
		if p.Spec.NodeName == "" {
			wrong = append(wrong, field.Invalid(field.NewPath("spec", path...), field.OmitValueType{}, err.Error()))
		}
		return preemption.Constraints{}
	}
	c := valid(preemption.Constraints{TopologySpread: spread(p.Spec.TopologySpreadConstraints)}, "topologySpreadConstraints")
	if a := p.Spec.Affinity; a != nil {
		if a.NodeAffinity != nil {
			terms := nodeTerms(a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution)
			c.NodeAffinity = valid(preemption.Constraints{NodeAffinity: terms}, "affinity").NodeAffinity
		}
		if a.PodAffinity != nil {
			terms := podTerms(a.PodAffinity.RequiredDuringSchedulingIgnoredDuringExecution)
			c.PodAffinity = valid(preemption.Constraints{PodAffinity: terms}, "affinity").PodAffinity
		}
		if a.PodAntiAffinity != nil {
			terms := podTerms(a.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution)
			c.PodAntiAffinity = valid(preemption.Constraints{PodAntiAffinity: terms}, "affinity").PodAntiAffinity
		}
	}
	if len(c.NodeAffinity)+len(c.PodAffinity)+len(c.PodAntiAffinity)+len(c.TopologySpread) == 0 {
		return nil, wrong
	}
	return &c, wrong
}

func nodeTerms(s *v1.NodeSelector) []preemption.NodeSelectorTerm {
	if s == nil {
		return nil
	}
	// A selector without terms matches no node, as one empty term does.
	terms := make([]preemption.NodeSelectorTerm, max(len(s.NodeSelectorTerms), 1))
	for i, t := range s.NodeSelectorTerms {
		terms[i] = preemption.NodeSelectorTerm{MatchExpressions: nodeRequirements(t.MatchExpressions), MatchFields: nodeRequirements(t.MatchFields)}
	}
	return terms
}

func nodeRequirements(list []v1.NodeSelectorRequirement) []preemption.Requirement {
	var out []preemption.Requirement
	for _, r := range list {
		out = append(out, preemption.Requirement{Key: r.Key, Operator: preemption.SelectorOperator(r.Operator), Values: r.Values})
	}
	return out
}

func podTerms(list []v1.PodAffinityTerm) []preemption.PodAffinityTerm {
	var out []preemption.PodAffinityTerm
	for _, t := range list {
		out = append(out, preemption.PodAffinityTerm{
			TopologyKey:       t.TopologyKey,
			Selector:          Selector(t.LabelSelector),
			Namespaces:        t.Namespaces,
			NamespaceSelector: Selector(t.NamespaceSelector),
		})
	}
	return out
}

func spread(list []v1.TopologySpreadConstraint) []preemption.TopologySpreadConstraint {
	var out []preemption.TopologySpreadConstraint
	for _, c := range list {
		if c.WhenUnsatisfiable == v1.ScheduleAnyway {
			continue
		}
		out = append(out, preemption.TopologySpreadConstraint{
			TopologyKey:        c.TopologyKey,
			MaxSkew:            c.MaxSkew,
			Selector:           Selector(c.LabelSelector),
			MatchLabelKeys:     c.MatchLabelKeys,
			MinDomains:         ptr.Deref(c.MinDomains, 0),
			NodeAffinityPolicy: preemption.InclusionPolicy(ptr.Deref(c.NodeAffinityPolicy, "")),
			NodeTaintsPolicy:   preemption.InclusionPolicy(ptr.Deref(c.NodeTaintsPolicy, "")),
		})
	}
	return out
}
