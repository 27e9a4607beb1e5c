package kube

import (
	"fmt"

	v1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"

	"example.com/preemption"
	"example.com/preemption/kube/stable"
)

// Filters returns the filters for converted pods, with which nobody is evicted on a node that cannot run the pod. They
// are [stable.Filters], which refuse a pod with [Unjudged] fields, and a check of the features that a node declares.
// If you have filters of your own for volumes or devices, add them to [preemption.DefaultFilters] instead.
func Filters() []preemption.Filter { return append(stable.Filters(), declaredFeatures) }

// NodeAffinity returns the filter that refuses nodes which do not match the
// pod's node selector and required node affinity. It reads both from the
// Kubernetes objects that pods and nodes were converted from. [preemption.NodeSelector]
// does the same from the converted pod, and faster.
func NodeAffinity() preemption.Filter { return nodeAffinity{} }

type nodeAffinity struct{}

// Name returns kube-scheduler's name of the filter.
func (nodeAffinity) Name() string { return "NodeAffinity" }

func (f nodeAffinity) Prepare(preemptor *preemption.Pod, _ preemption.View) (preemption.Prepared, error) {
	pod := PodOf(preemptor)
	if pod == nil {
		return nil, fmt.Errorf("pod %s was not converted from a Kubernetes pod", preemptor)
	}
	affinity := pod.Spec.Affinity
	if len(pod.Spec.NodeSelector) == 0 && (affinity == nil || affinity.NodeAffinity == nil) {
		return nil, nil
	}
	return preparedAffinity{nodeaffinity.GetRequiredNodeAffinity(pod)}, nil
}

type preparedAffinity struct {
	required nodeaffinity.RequiredNodeAffinity
}

// Monotone: the pods on the node do not matter.
func (preparedAffinity) Monotone() bool { return true }

func (p preparedAffinity) Begin(node *preemption.Node) (preemption.DryRun, error) {
	n := NodeOf(node)
	if n == nil {
		return nil, fmt.Errorf("node %s was not converted from a Kubernetes node", node.Name)
	}
	ok, _ := p.required.Match(n) // as in kube-scheduler, a term that cannot be parsed does not match
	return affinityRun(ok), nil
}

type affinityRun bool

func (affinityRun) Add(*preemption.Pod, *preemption.Node) error    { return nil }
func (affinityRun) Remove(*preemption.Pod, *preemption.Node) error { return nil }

func (matches affinityRun) Fits() (preemption.Status, error) {
	if matches {
		return preemption.Status{}, nil
	}
	return preemption.Status{
		Code:    preemption.Unresolvable,
		Filter:  nodeAffinity{}.Name(),
		Reasons: []string{"node(s) didn't match Pod's node affinity/selector"},
	}, nil
}

// Unjudged lists the fields of a pod for which [Filters] refuse it, because they cannot tell where it may run.
func Unjudged(p *v1.Pod) []string { return stable.Unjudged(p) }
