package workload

import (
	"cmp"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption"
	"example.com/preemption/kube"
)

// podless returns the workloads that have no pods, by name. It leaves out those whose status
// counts pods which the input merely lacks, and Jobs that have run.
func (x *Index) podless() []Key {
	ran := map[Key]bool{}
	for _, p := range x.situation.Contents.Cluster.Pods {
		if o := metav1.GetControllerOfNoCopy(p); o != nil && o.Kind == "Job" && kube.Finished(p) {
			ran[keyOf(p.Namespace, o.Kind, o.Name)] = true
		}
	}
	found := map[Key]bool{}
	for key, o := range x.objects {
		if x.resolve(key, nil) == key && !ran[key] && countedPods(o) == 0 {
			found[key] = true
		}
	}
	for key := range x.failures {
		found[key] = true
	}
	maps.DeleteFunc(found, func(key Key, _ bool) bool { return len(x.pods[key]) > 0 || x.partial[key] })
	return slices.SortedFunc(maps.Keys(found), func(a, b Key) int { return cmp.Compare(a.String(), b.String()) })
}

// countedPods returns how many pods a workload's status knows of.
func countedPods(o metav1.Object) int32 {
	switch o := o.(type) {
	case *appsv1.Deployment:
		return o.Status.Replicas
	case *appsv1.ReplicaSet:
		return o.Status.Replicas
	case *appsv1.StatefulSet:
		return o.Status.Replicas
	case *appsv1.DaemonSet:
		return o.Status.CurrentNumberScheduled
	case *batchv1.Job:
		return o.Status.Active + o.Status.Succeeded + o.Status.Failed
	}
	return 0
}

// PodsAreMissing reports whether the input lacks the pods that a workload's status counts.
func (x *Index) PodsAreMissing(key Key) bool {
	_, failed := x.failures[key]
	return key.Kind != "Job" && x.resolve(key, nil) == key && countedPods(x.objects[key]) > 0 && len(x.pods[key]) == 0 && !x.partial[key] && !failed
}

// Specimens returns pods with the owners and labels of those that a workload has or would create.
func (x *Index) Specimens(key Key) []*preemption.Pod {
	pods := slices.Clip(x.pods[key])
	if stored := x.stored(key); stored != nil {
		pods = append(pods, &preemption.Pod{Namespace: key.Namespace, Owner: key.Owner, Labels: stored.Templates[0].Pod.Labels})
	}
	if set := x.failures[key].set; set != nil {
		pods = append(pods, &preemption.Pod{Namespace: key.Namespace, Owner: preemption.Owner{Kind: "ReplicaSet", Name: set.Name}, Labels: set.Spec.Template.Labels})
	}
	return pods
}
