package workload

import (
	"maps"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"
)

// databaseKinds are the controllers under which operators run a primary and its standbys. Under others, such
// as a RayCluster, a sibling is a worker that never takes the place of the head.
var databaseKinds = []string{"StatefulSet", "Cluster"}

// HasStandby reports whether a switchover could move a PDB from the primary to another of the pods. A database's
// operator may cover only the primary with a PDB, and promote a standby when the primary's node is drained.
// A standby is ready and has the same controller. The function selects is the PDB's selector.
func HasStandby(primary *v1.Pod, pods []*v1.Pod, selects func(labels map[string]string) bool) bool {
	controller := metav1.GetControllerOfNoCopy(primary)
	if controller == nil || !slices.Contains(databaseKinds, controller.Kind) {
		return false
	}
	return slices.ContainsFunc(pods, func(p *v1.Pod) bool {
		own := metav1.GetControllerOfNoCopy(p)
		sibling := own != nil && own.Kind == controller.Kind && own.Name == controller.Name &&
			p.Namespace == primary.Namespace && p.Name != primary.Name
		return sibling && p.DeletionTimestamp == nil && podutil.IsPodReady(p) && selects(promoted(p, primary))
	})
}

// promoted returns the labels of a standby that has taken the primary's role. They are the primary's, except
// for those that hold a pod's name or index, which no operator can move.
func promoted(standby, primary *v1.Pod) map[string]string {
	labels := maps.Clone(primary.Labels)
	for key, value := range primary.Labels {
		if value == primary.Name || strings.HasSuffix(key, "-index") {
			labels[key] = standby.Labels[key]
		}
	}
	return labels
}
