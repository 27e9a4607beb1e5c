package dump

import (
	"bytes"
	"fmt"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
)

// droppedSettings names the settings outside the pod template that a merged workload has only from
// the cluster, and that are not at their defaults. Both objects have the API server's defaults.
func droppedSettings(merged, manifest metav1.Object) (names []string) {
	have, stated := settingsOf(merged), settingsOf(manifest)
	for _, name := range slices.Sorted(maps.Keys(stated)) {
		if value, inEffect := have[name]; inEffect && value != stated[name] {
			names = append(names, name)
		}
	}
	return names
}

// settingsOf returns the settings that decide how many pods a workload has, and when. It leaves out
// paused and suspend, which people and controllers set rather than charts.
func settingsOf(x metav1.Object) map[string]string {
	settings := map[string]string{}
	number := func(name string, n *int32) { settings[name] = fmt.Sprint(ptr.Deref(n, 0)) }
	rolling := func(strategy string, surge, unavailable *intstr.IntOrString) {
		settings[strategy+".rollingUpdate.maxSurge"] = surge.String()
		settings[strategy+".rollingUpdate.maxUnavailable"] = unavailable.String()
	}
	switch x := x.(type) {
	case *appsv1.Deployment:
		number("replicas", x.Spec.Replicas)
		settings["strategy.type"] = string(x.Spec.Strategy.Type)
		if r := x.Spec.Strategy.RollingUpdate; r != nil {
			rolling("strategy", r.MaxSurge, r.MaxUnavailable)
		}
	case *appsv1.ReplicaSet:
		number("replicas", x.Spec.Replicas)
	case *appsv1.StatefulSet:
		number("replicas", x.Spec.Replicas)
		number("ordinals.start", new(ptr.Deref(x.Spec.Ordinals, appsv1.StatefulSetOrdinals{}).Start))
		settings["updateStrategy.type"] = string(x.Spec.UpdateStrategy.Type)
		if x.Spec.UpdateStrategy.Type == appsv1.RollingUpdateStatefulSetStrategyType {
			r := ptr.Deref(x.Spec.UpdateStrategy.RollingUpdate, appsv1.RollingUpdateStatefulSetStrategy{})
			number("updateStrategy.rollingUpdate.partition", r.Partition)
			rolling("updateStrategy", nil, intstr.ValueOrDefault(r.MaxUnavailable, intstr.FromInt32(1)))
		}
	case *appsv1.DaemonSet:
		settings["updateStrategy.type"] = string(x.Spec.UpdateStrategy.Type)
		if r := x.Spec.UpdateStrategy.RollingUpdate; r != nil {
			rolling("updateStrategy", r.MaxSurge, r.MaxUnavailable)
		}
	case *batchv1.Job:
		number("parallelism", x.Spec.Parallelism)
		number("backoffLimit", x.Spec.BackoffLimit)
	}
	return settings
}

// resetSettings gives a merged workload the manifest's values of all that settingsOf returns.
func resetSettings(merged, manifest metav1.Object, keepReplicas bool) {
	replicas := func(have, stated *int32) *int32 {
		if keepReplicas {
			return have
		}
		return stated
	}
	switch x := merged.(type) {
	case *appsv1.Deployment:
		stated := &manifest.(*appsv1.Deployment).Spec
		x.Spec.Replicas, x.Spec.Strategy = replicas(x.Spec.Replicas, stated.Replicas), stated.Strategy
	case *appsv1.ReplicaSet:
		x.Spec.Replicas = replicas(x.Spec.Replicas, manifest.(*appsv1.ReplicaSet).Spec.Replicas)
	case *appsv1.StatefulSet:
		stated := &manifest.(*appsv1.StatefulSet).Spec
		x.Spec.Replicas = replicas(x.Spec.Replicas, stated.Replicas)
		x.Spec.Ordinals, x.Spec.UpdateStrategy = stated.Ordinals, stated.UpdateStrategy
	case *appsv1.DaemonSet:
		x.Spec.UpdateStrategy = manifest.(*appsv1.DaemonSet).Spec.UpdateStrategy
	case *batchv1.Job:
		stated := &manifest.(*batchv1.Job).Spec
		x.Spec.Parallelism, x.Spec.BackoffLimit = stated.Parallelism, stated.BackoffLimit
	}
}

// scaledByController reports whether a program other than kubectl has set a workload's replicas
// through the scale subresource, as autoscalers do.
func scaledByController(x metav1.Object) bool {
	return slices.ContainsFunc(x.GetManagedFields(), func(entry metav1.ManagedFieldsEntry) bool {
		return entry.Subresource == "scale" && entry.Manager != "kubectl" &&
			entry.FieldsV1 != nil && bytes.Contains(entry.FieldsV1.GetRawBytes(), []byte(`"f:replicas"`))
	})
}
