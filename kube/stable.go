package kube

import (
	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption"
	"example.com/preemption/kube/stable"
)

// The names in this file only forward to package stable, which has their full documentation.

type (
	// An ObjectError says which object could not be converted.
	ObjectError = stable.ObjectError
	// PriorityClasses resolves the priority of pods and groups that only name a class.
	PriorityClasses = stable.PriorityClasses
	// Scale returns how many pods a controller of that namespace should have.
	Scale = stable.Scale
)

// NewPriorityClasses indexes the classes; see [stable.NewPriorityClasses].
func NewPriorityClasses(classes []*schedulingv1.PriorityClass) *PriorityClasses {
	return stable.NewPriorityClasses(classes)
}

// Node converts a node. What pods may request is its allocatable.
func Node(n *v1.Node) (*preemption.Node, error) { return stable.Node(n) }

// NodeOf returns the Kubernetes node that n was converted from, nil if it was not.
func NodeOf(n *preemption.Node) *v1.Node { return stable.NodeOf(n) }

// PodOf returns the Kubernetes pod that p was converted from, nil if it was not.
func PodOf(p *preemption.Pod) *v1.Pod { return stable.PodOf(p) }

// Finished reports whether the pod has run to its end, and so holds nothing on its node.
func Finished(p *v1.Pod) bool { return stable.Finished(p) }

// Namespace converts a namespace.
func Namespace(n *v1.Namespace) *preemption.Namespace { return stable.Namespace(n) }

// DisruptionBudget converts a budget by its status; see [stable.DisruptionBudget].
func DisruptionBudget(b *policyv1.PodDisruptionBudget) *preemption.PodDisruptionBudget {
	return stable.DisruptionBudget(b)
}

// Selector converts a label selector. Nil, which matches nothing, stays nil.
func Selector(s *metav1.LabelSelector) *preemption.Selector { return stable.Selector(s) }

// Availability returns what the disruption controller would work out the budget's status from; see
// [stable.Availability].
func Availability(b *policyv1.PodDisruptionBudget, pods []*v1.Pod, scale Scale) (preemption.Availability, error) {
	return stable.Availability(b, pods, scale)
}
