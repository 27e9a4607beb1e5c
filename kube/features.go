package kube

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/component-helpers/nodedeclaredfeatures"

	"example.com/preemption"
)

// declaredFeatures is kube-scheduler's filter NodeDeclaredFeatures, with its reason.
var declaredFeatures = preemption.NodeFilterBy("NodeDeclaredFeatures", neededFeatures, func(needed string, n *preemption.Node) preemption.Status {
	for feature := range strings.FieldsSeq(needed) {
		if node := NodeOf(n); node == nil || !slices.Contains(node.Status.DeclaredFeatures, feature) {
			return preemption.Status{Code: preemption.Unresolvable, Reasons: []string{"node(s) didn't match Pod's required features"}}
		}
	}
	return preemption.Status{}
})

// featuresVersion is that of the linked k8s.io. Later versions take some features for granted.
var featuresVersion = version.MajorMinor(1, 37)

// neededFeatures returns the features that a pod's node has to declare, separated by spaces.
func neededFeatures(p *preemption.Pod) string {
	pod, known := PodOf(p), nodedeclaredfeatures.DefaultFramework
	if pod == nil {
		return ""
	}
	// These calls fail only without a version, or for the set of another framework.
	needed, _ := known.InferForPodScheduling(&nodedeclaredfeatures.PodInfo{Spec: &pod.Spec}, featuresVersion)
	names, _ := known.Unmap(needed)
	return strings.Join(names, " ")
}
