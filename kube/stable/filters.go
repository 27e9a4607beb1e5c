package stable

import (
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption"
)

// Filters returns [preemption.DefaultFilters], which refuse a pod with [Unjudged] fields on every node. With this list, a cluster
// with [preemption.ClusterState.AsKubeScheduler] refuses it too. If a filter of your own judges those fields, clear
// [preemption.Pod.Unjudged] in a [PodHook].
//
// A node's declared features need k8s.io 0.37, so only the Filters of package kube check those.
func Filters() []preemption.Filter { return append(preemption.DefaultFilters(), unjudgedFilter) }

var unjudgedFilter = preemption.NodeFilterBy("Unjudged", func(p *preemption.Pod) string { return p.Unjudged },
	func(reason string, _ *preemption.Node) preemption.Status {
		if reason == "" {
			return preemption.Status{}
		}
		return preemption.Status{Code: preemption.Unresolvable, Reasons: []string{reason}}
	})

// Unjudged lists the fields of a pod that restrict its placement in ways that [preemption.DefaultFilters] cannot judge.
// It leaves out the fields that need a feature which a node has to declare.
func Unjudged(p *v1.Pod) []string {
	var fields []string
	note := func(overlooked bool, path string) {
		if overlooked {
			fields = append(fields, path)
		}
	}
	note(slices.ContainsFunc(p.Spec.Volumes, func(v v1.Volume) bool {
		return v.PersistentVolumeClaim != nil || v.Ephemeral != nil
	}), "spec.volumes")
	note(len(p.Spec.ResourceClaims) > 0, "spec.resourceClaims")
	note(len(p.Spec.SchedulingGates) > 0, schedulingGates)
	return fields
}

const schedulingGates = "spec.schedulingGates"

// whyUnjudged returns "" for a pod that the built-in filters can judge.
func whyUnjudged(p *v1.Pod) string {
	fields := Unjudged(p)
	switch {
	case len(fields) == 0:
		return ""
	case slices.Contains(fields, schedulingGates):
		return "node(s) were not tried because the pod has " + schedulingGates + " (remove the gates)"
	}
	return "node(s) could not be checked for the pod's " + strings.Join(fields, " and ") +
		" (use another scheduler or add your own filter and clear Pod.Unjudged)"
}
