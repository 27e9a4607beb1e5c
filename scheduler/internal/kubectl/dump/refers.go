package dump

import (
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
)

// UsesVolumeClaims reports whether the pod depends on PersistentVolumeClaims.
func UsesVolumeClaims(p *v1.PodSpec) bool {
	return slices.ContainsFunc(p.Volumes, func(v v1.Volume) bool { return v.PersistentVolumeClaim != nil || v.Ephemeral != nil })
}

// UsesExtendedResources reports whether the pod asks for what a DeviceClass may provide.
func UsesExtendedResources(p *v1.PodSpec) bool {
	extended := func(c v1.Container) bool {
		for _, list := range []v1.ResourceList{c.Resources.Requests, c.Resources.Limits} {
			for name := range list {
				if strings.Contains(string(name), "/") {
					return true
				}
			}
		}
		return false
	}
	return slices.ContainsFunc(p.Containers, extended) || slices.ContainsFunc(p.InitContainers, extended)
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
