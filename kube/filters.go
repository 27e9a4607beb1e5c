package kube

import (
	v1 "k8s.io/api/core/v1"

	"example.com/preemption"
	"example.com/preemption/kube/stable"
)

// Filters returns the filters for converted pods, with which nobody is evicted on a node that cannot run the pod. They
// are [stable.Filters], which refuse a pod with [Unjudged] fields, and a check of the features that a node declares.
// If you have filters of your own for volumes or devices, append them, and clear [preemption.Pod.Unjudged].
func Filters() []preemption.Filter { return append(stable.Filters(), declaredFeatures) }

// Unjudged lists the fields of a pod for which [Filters] refuse it, because they cannot tell where it may run.
func Unjudged(p *v1.Pod) []string { return stable.Unjudged(p) }
