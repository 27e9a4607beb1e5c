package ledger

import (
	"cmp"
	"slices"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// IndexKeys returns the keys under which [Source.Indexed] has to find the pod.
func IndexKeys(pod *v1.Pod) []string {
	keys := append(make([]string, 0, 1+len(pod.Labels)), pod.Namespace)
	for key, value := range pod.Labels {
		keys = append(keys, label{pod.Namespace, key, value}.indexKey())
	}
	return keys
}

// A label is one that pods of a namespace have. Without a key it stands for all pods of the namespace.
type label struct{ namespace, key, value string }

func (l label) indexKey() string {
	if l.key == "" {
		return l.namespace
	}
	return l.namespace + " " + l.key + "=" + l.value
}

// A requirement is a list of labels, of which each pod of a PDB has exactly one.
type requirement []label

// requirementsOf returns at least one requirement. A pod that meets them all may still fail the selector.
func requirementsOf(pdb *policyv1.PodDisruptionBudget) (required []requirement) {
	selector := pdb.Spec.Selector
	if selector == nil {
		return []requirement{{}} // it selects no pod
	}
	for key, value := range selector.MatchLabels {
		required = append(required, requirement{{pdb.Namespace, key, value}})
	}
	for _, expression := range selector.MatchExpressions {
		if expression.Operator != metav1.LabelSelectorOpIn {
			continue
		}
		var oneOf requirement
		for _, value := range slices.Compact(slices.Sorted(slices.Values(expression.Values))) {
			oneOf = append(oneOf, label{pdb.Namespace, expression.Key, value})
		}
		required = append(required, oneOf)
	}
	if len(required) == 0 {
		return []requirement{{{namespace: pdb.Namespace}}}
	}
	return required
}

// An index files each PDB under the requirement that it shares with the fewest others. The PDBs of a chart's
// releases all require the chart's label, which would pair each of them with every pod. It is never modified.
type index struct {
	uses  map[label]int      // how many PDBs name the label
	names map[label][]string // of the PDBs that are filed under the label
}

func newIndex(pdbs []*policyv1.PodDisruptionBudget) index {
	x := index{make(map[label]int, len(pdbs)), make(map[label][]string, len(pdbs))}
	for _, pdb := range pdbs {
		for _, l := range slices.Concat(requirementsOf(pdb)...) {
			x.uses[l]++
		}
	}
	for _, pdb := range pdbs {
		for _, l := range x.rarest(pdb) {
			x.names[l] = append(x.names[l], pdb.Name)
		}
	}
	return x
}

// rarest also works for a PDB that is not in the index. A tie changes no result, only the work.
func (x index) rarest(pdb *policyv1.PodDisruptionBudget) requirement {
	uses := func(r requirement) (n int) {
		for _, l := range r {
			n += x.uses[l]
		}
		return n
	}
	return slices.MinFunc(requirementsOf(pdb), func(a, b requirement) int { return cmp.Compare(uses(a), uses(b)) })
}

// candidates returns the sorted names of the PDBs that may select the pod.
func (x index) candidates(pod *v1.Pod) []string {
	names := slices.Clone(x.names[label{namespace: pod.Namespace}])
	for key, value := range pod.Labels {
		names = append(names, x.names[label{pod.Namespace, key, value}]...)
	}
	slices.Sort(names)
	return names
}
