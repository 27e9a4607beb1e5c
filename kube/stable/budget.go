package stable

import (
	"maps"
	"slices"

	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption"
)

// DisruptionBudget converts a budget. What it allows is what its status says;
// one that the disruption controller has not seen yet allows nothing, as in
// kube-scheduler. See [Availability] for what it would allow.
//
// A budget without a selector covers no pod. A cluster would take that for a mistake, so it gets a selector that matches none.
// Nor does an old budget whose selector has an invalid label, which an API server keeps.
func DisruptionBudget(b *policyv1.PodDisruptionBudget) *preemption.PodDisruptionBudget {
	return &preemption.PodDisruptionBudget{
		Namespace: b.Namespace,
		Name:      b.Name,
		Selector:  budgetSelector(b.Spec.Selector),
		Allowed:   b.Status.DisruptionsAllowed,
		Disrupted: slices.Sorted(maps.Keys(b.Status.DisruptedPods)),
	}
}

// budgetSelector keeps the terms of an invalid selector, so that a prediction can warn of them.
func budgetSelector(s *metav1.LabelSelector) *preemption.Selector {
	converted := Selector(s)
	if converted == nil {
		return noPods
	}
	if converted.Validate() != nil {
		converted.MatchExpressions = append(converted.MatchExpressions, noPods.MatchExpressions...)
	}
	return converted
}

var noPods = &preemption.Selector{MatchExpressions: []preemption.Requirement{
	{Key: "no-selector", Operator: preemption.SelectorExists}, {Key: "no-selector", Operator: preemption.SelectorDoesNotExist},
}}

// Selector converts a label selector. Nil, which matches nothing, stays nil.
func Selector(s *metav1.LabelSelector) *preemption.Selector {
	if s == nil {
		return nil
	}
	out := &preemption.Selector{MatchLabels: s.MatchLabels}
	for _, r := range s.MatchExpressions {
		out.MatchExpressions = append(out.MatchExpressions, preemption.Requirement{
			Key:      r.Key,
			Operator: preemption.SelectorOperator(r.Operator),
			Values:   r.Values,
		})
	}
	return out
}
