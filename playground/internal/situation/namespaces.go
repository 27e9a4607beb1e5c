package situation

import (
	"maps"
	"slices"

	"example.com/preemption"
)

// namespaceLabel stands in for the namespace of an imported pod, because a situation has only one.
const namespaceLabel = "preemption.example.com/namespace"

// confineBudgets keeps each PDB to its own namespace. If its selector also matches a pod of another one, the
// selector and the pods of its namespace get namespaceLabel.
func (in *importer) confineBudgets(items []object, release preemption.Release) {
	labelled := map[string]bool{}
	for i := range items {
		b := &items[i]
		if b.Kind != "PodDisruptionBudget" || !matchesElsewhere(b, items) {
			continue
		}
		if len(b.Spec.Selector.MatchLabels) == 0 {
			in.note("budget %s/%s has an empty selector, which the page follows only under the rules of %s",
				b.Metadata.Namespace, b.Metadata.Name, release)
			if release.Before(preemption.Release138) {
				continue // it covers no pod, but with a label it would
			}
		}
		b.Spec.Selector.MatchLabels = withNamespace(b.Spec.Selector.MatchLabels, b.Metadata.Namespace)
		labelled[b.Metadata.Namespace] = true
	}
	for i := range items {
		if m := &items[i].Metadata; items[i].Kind == "Pod" && labelled[m.Namespace] {
			m.Labels = withNamespace(m.Labels, m.Namespace)
		}
	}
}

func matchesElsewhere(budget *object, items []object) bool {
	if budget.Spec.Selector == nil || len(budget.Spec.Selector.MatchExpressions) > 0 {
		return false // the import leaves it out
	}
	selector := preemption.Selector{MatchLabels: budget.Spec.Selector.MatchLabels}
	return slices.ContainsFunc(items, func(p object) bool {
		return p.Kind == "Pod" && p.Metadata.Namespace != budget.Metadata.Namespace && selector.Matches(p.Metadata.Labels)
	})
}

func withNamespace(labels map[string]string, namespace string) map[string]string {
	with := map[string]string{}
	maps.Copy(with, labels)
	with[namespaceLabel] = namespace
	return with
}
