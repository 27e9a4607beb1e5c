package dump

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/client-go/kubernetes/scheme"

	"example.com/preemption"
)

// removedTypes has the retired versions whose Go types cannot tell of their removal, because the scheme lacks them.
var removedTypes = map[string]uint{"autoscaling/v2beta2": 26, "apiextensions.k8s.io/v1beta1": 22, "apiregistration.k8s.io/v1beta1": 22}

// removal returns the first release that does not serve the kind in that version, or nil.
func removal(gvk schema.GroupVersionKind) *version.Version {
	if minor, listed := removedTypes[gvk.GroupVersion().String()]; listed {
		return version.MajorMinor(1, minor)
	}
	x, _ := scheme.Scheme.New(gvk) // nil for an unknown kind
	if beta, ends := x.(interface{ APILifecycleRemoved() (major, minor int) }); ends {
		major, minor := beta.APILifecycleRemoved()
		return version.MajorMinor(uint(major), uint(minor))
	}
	return nil
}

// retiredWarnings names the manifest's objects whose version the release no longer serves. That is no error, because
// helm template can choose such a version where a real installation would not.
func (m *Manifest) retiredWarnings(release preemption.Release) (list []string) {
	cluster := version.MustParseMajorMinor(release.String())
	for gvk, names := range m.expiring {
		removed := removal(gvk)
		if cluster.LessThan(removed) {
			continue
		}
		var objects tally
		for _, name := range names {
			objects.add(name)
		}
		advice := "change their apiVersion"
		if present := likelyKind(gvk); present.Version != "" && present != gvk {
			advice += " to " + present.GroupVersion().String()
		}
		list = append(list, fmt.Sprintf("Kubernetes %v has removed %s of %v, so the API server would refuse these objects: %v; %s",
			removed, gvk.Kind, gvk.GroupVersion(), objects, advice))
	}
	slices.Sort(list)
	return list
}
