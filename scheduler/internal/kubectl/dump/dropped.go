package dump

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// withoutDropped returns a copy of a merged spec without the containers, resources and scheduling
// fields that the manifest lacks. These are likely to come from an earlier manifest, and all other
// fields from somebody else. Both specs have the API server's defaults.
func withoutDropped(merged, manifest *v1.PodSpec) *v1.PodSpec {
	spec := merged.DeepCopy()
	spec.InitContainers = onlyStated(spec.InitContainers, manifest.InitContainers)
	spec.Containers = onlyStated(spec.Containers, manifest.Containers)
	spec.Resources, spec.ResourceClaims, spec.Volumes = manifest.Resources, manifest.ResourceClaims, manifest.Volumes
	spec.NodeName, spec.NodeSelector, spec.Affinity = manifest.NodeName, manifest.NodeSelector, manifest.Affinity
	spec.Tolerations, spec.TopologySpreadConstraints = manifest.Tolerations, manifest.TopologySpreadConstraints
	spec.PriorityClassName, spec.PreemptionPolicy = manifest.PriorityClassName, manifest.PreemptionPolicy
	spec.SchedulerName, spec.SchedulingGates = manifest.SchedulerName, manifest.SchedulingGates
	spec.RuntimeClassName, spec.HostNetwork = manifest.RuntimeClassName, manifest.HostNetwork
	return spec
}

func onlyStated(have, stated []v1.Container) []v1.Container {
	have = slices.DeleteFunc(have, func(c v1.Container) bool { return ContainerIndex(stated, c.Name) < 0 })
	for i := range have {
		c := stated[ContainerIndex(stated, have[i].Name)]
		have[i].Resources, have[i].Ports = c.Resources, c.Ports
	}
	return have
}

// droppedFields names what the reduced spec lacks, such as containers[app].resources.requests.
func droppedFields(full, reduced *v1.PodSpec) []string {
	before, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(full) // every PodSpec converts
	after, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(reduced)
	return differingPaths("", before, after)
}

// differingPaths compares two JSON values, and descends as far as both have parts with names.
func differingPaths(path string, before, after any) (paths []string) {
	if reflect.DeepEqual(before, after) {
		return nil
	}
	old, now := namedParts(before), namedParts(after)
	if old == nil || now == nil {
		return []string{strings.TrimPrefix(path, ".")}
	}
	for _, name := range slices.Sorted(maps.Keys(old)) {
		paths = append(paths, differingPaths(path+name, old[name], now[name])...)
	}
	return paths
}

// namedParts returns the fields of an object or the named elements of a list, and otherwise nil.
func namedParts(value any) map[string]any {
	parts := map[string]any{}
	switch value := value.(type) {
	case map[string]any:
		for name, field := range value {
			parts["."+name] = field
		}
	case []any:
		for _, element := range value {
			fields, _ := element.(map[string]any)
			if fields["name"] == nil {
				return nil
			}
			parts[fmt.Sprintf("[%v]", fields["name"])] = element
		}
	default:
		return nil
	}
	return parts
}
