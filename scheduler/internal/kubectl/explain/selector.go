package explain

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"

	"example.com/preemption"
	"example.com/preemption/kube"
)

// unmatched names the labels of a pod's node selector that a node lacks, or else the expressions
// of its node affinity that rule the node out. It returns "" if the node gives another reason.
func unmatched(pod *preemption.Pod, n *preemption.NodeReport) string {
	if !slices.Contains(n.Filter.Reasons, "node(s) didn't match Pod's node affinity/selector") {
		return ""
	}
	spec, node := &kube.PodOf(pod).Spec, kube.NodeOf(n.Node)
	var failed []string
	for _, key := range slices.Sorted(maps.Keys(spec.NodeSelector)) {
		if value, labelled := node.Labels[key]; !labelled || value != spec.NodeSelector[key] {
			failed = append(failed, key+"="+spec.NodeSelector[key])
		}
	}
	if len(failed) > 0 {
		return "node selector " + someOf(failed)
	}
	if spec.Affinity == nil || spec.Affinity.NodeAffinity == nil ||
		spec.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution == nil {
		return ""
	}
	// Any one term would admit the node, so each has an expression that fails.
	for _, term := range spec.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms {
		failed = appendNew(failed, firstUnmatched(term, node))
	}
	return "node affinity " + strings.Join(failed, " or ")
}

func firstUnmatched(term v1.NodeSelectorTerm, node *v1.Node) string {
	for i, r := range slices.Concat(term.MatchExpressions, term.MatchFields) {
		alone := v1.NodeSelectorTerm{MatchExpressions: []v1.NodeSelectorRequirement{r}}
		if i >= len(term.MatchExpressions) {
			alone = v1.NodeSelectorTerm{MatchFields: alone.MatchExpressions}
		}
		selector := &v1.NodeSelector{NodeSelectorTerms: []v1.NodeSelectorTerm{alone}}
		if matches, _ := corev1helpers.MatchNodeSelectorTerms(node, selector); !matches { // nor does an invalid one
			return strings.TrimSuffix(fmt.Sprintf("%s %s [%s]", r.Key, r.Operator, someOf(r.Values)), " []")
		}
	}
	return "with an empty term"
}

// selectors says which labels and expressions rule nodes out, in the order of the nodes.
func selectors(x *preemption.Examination) (sentences []string) {
	for i := 0; i < len(x.Nodes) && len(sentences) < few; i++ {
		if what := unmatched(x.Preemptor, &x.Nodes[i]); what != "" {
			sentences = appendNew(sentences, "nodes are ruled out by the "+what)
		}
	}
	return sentences
}
