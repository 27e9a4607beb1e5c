package workload

import (
	"slices"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"
)

// HasStandby reports whether another of the pods is ready and has the same controller. A database's operator
// may cover only the primary with a PDB, and promote a standby when the primary's node is drained.
func HasStandby(primary *v1.Pod, pods []*v1.Pod) bool {
	controller := metav1.GetControllerOfNoCopy(primary)
	return controller != nil && slices.ContainsFunc(pods, func(p *v1.Pod) bool {
		own := metav1.GetControllerOfNoCopy(p)
		sibling := own != nil && own.Kind == controller.Kind && own.Name == controller.Name &&
			p.Namespace == primary.Namespace && p.Name != primary.Name
		return sibling && p.DeletionTimestamp == nil && podutil.IsPodReady(p)
	})
}
