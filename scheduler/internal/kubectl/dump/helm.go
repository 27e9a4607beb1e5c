package dump

import (
	"slices"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// managedByHelm does not trust the label alone where kubectl has applied what helm template printed.
func managedByHelm(x metav1.Object) bool {
	return x.GetAnnotations()["meta.helm.sh/release-name"] != "" ||
		x.GetLabels()["app.kubernetes.io/managed-by"] == "Helm" &&
			x.GetAnnotations()[v1.LastAppliedConfigAnnotation] == ""
}

// removeUncharted removes the containers, resources and scheduling fields that a chart lacks. Helm
// keeps its last release in a Secret, which is not read; these fields are assumed to come from it,
// and all others from somebody else. Both specs have the API server's defaults.
func removeUncharted(spec, chart *v1.PodSpec) {
	spec.InitContainers = charted(spec.InitContainers, chart.InitContainers)
	spec.Containers = charted(spec.Containers, chart.Containers)
	spec.Resources, spec.ResourceClaims, spec.Volumes = chart.Resources, chart.ResourceClaims, chart.Volumes
	spec.NodeName, spec.NodeSelector, spec.Affinity = chart.NodeName, chart.NodeSelector, chart.Affinity
	spec.Tolerations, spec.TopologySpreadConstraints = chart.Tolerations, chart.TopologySpreadConstraints
	spec.PriorityClassName, spec.PreemptionPolicy = chart.PriorityClassName, chart.PreemptionPolicy
	spec.SchedulerName, spec.SchedulingGates = chart.SchedulerName, chart.SchedulingGates
	spec.RuntimeClassName, spec.HostNetwork = chart.RuntimeClassName, chart.HostNetwork
}

func charted(have, chart []v1.Container) []v1.Container {
	have = slices.DeleteFunc(have, func(c v1.Container) bool { return ContainerIndex(chart, c.Name) < 0 })
	for i := range have {
		c := chart[ContainerIndex(chart, have[i].Name)]
		have[i].Resources, have[i].Ports = c.Resources, c.Ports
	}
	return have
}
