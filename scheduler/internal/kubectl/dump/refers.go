package dump

import (
	"maps"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	quota "k8s.io/apiserver/pkg/quota/v1"
)

// UsesVolumeClaims reports whether the pod depends on PersistentVolumeClaims.
func UsesVolumeClaims(p *v1.PodSpec) bool {
	return slices.ContainsFunc(p.Volumes, func(v v1.Volume) bool { return v.PersistentVolumeClaim != nil || v.Ephemeral != nil })
}

// UsesExtendedResources reports whether the pod asks for what a DeviceClass may provide.
func UsesExtendedResources(p *v1.PodSpec) bool { return len(DeviceTolerations(p)) > 0 }

// DeviceTolerations returns what the admission plugin ExtendedResourceToleration adds, where it runs.
func DeviceTolerations(p *v1.PodSpec) (list []v1.Toleration) {
	for _, c := range slices.Concat(p.InitContainers, p.Containers) {
		for _, name := range slices.Sorted(maps.Keys(quota.Add(c.Resources.Requests, c.Resources.Limits))) {
			if strings.Contains(string(name), "/") {
				list = append(list, v1.Toleration{Key: string(name), Operator: "Exists", Effect: "NoSchedule"})
			}
		}
	}
	return list
}

// SelectsNamespaces reports whether the pod's required affinity depends on namespace labels.
func SelectsNamespaces(p *v1.PodSpec) bool {
	a := p.Affinity
	if a == nil {
		return false
	}
	var terms []v1.PodAffinityTerm
	if a.PodAffinity != nil {
		terms = append(terms, a.PodAffinity.RequiredDuringSchedulingIgnoredDuringExecution...)
	}
	if a.PodAntiAffinity != nil {
		terms = append(terms, a.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution...)
	}
	return slices.ContainsFunc(terms, func(t v1.PodAffinityTerm) bool {
		return t.NamespaceSelector != nil && (len(t.NamespaceSelector.MatchLabels) > 0 || len(t.NamespaceSelector.MatchExpressions) > 0)
	})
}
