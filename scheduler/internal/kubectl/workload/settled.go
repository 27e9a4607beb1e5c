package workload

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption"
	"example.com/preemption/kube"
)

// Settled returns the pods that the manifest's workloads have once all are rolled out, and the
// existing pods that these stand for. Nothing is scheduled: each new pod is on a stand-in node.
func (p *Plan) Settled() (pods, replaced []*v1.Pod) {
	s := p.situation
	for _, pod := range p.Pods {
		if have := s.Cluster.Pod(pod.Namespace, pod.Name); have != nil {
			replaced = append(replaced, kube.PodOf(have))
		}
		pods = append(pods, bound(pod, pod.Name))
	}
	for _, a := range p.Applied {
		var current []*v1.Pod
		wanted := a.Replicas
		like := bound(a.Sample, "")
		if a.Job.Finishes && a.of.Kind != "CronJob" {
			like.Status.Phase = v1.PodSucceeded
		}
		for _, m := range a.Members {
			object := kube.PodOf(s.Cluster.Pod(a.Namespace, m.Name))
			replaced = append(replaced, object)
			if !m.Outdated && object.DeletionTimestamp == nil {
				current = append(current, object)
				if OnlyKept(a.Workload, m) {
					wanted++
				}
			}
		}
		if a.of.Deleted {
			continue
		}
		if len(a.Members) > 0 {
			// A new ReplicaSet's name must not make a known finding look new.
			like.OwnerReferences = slices.Concat(current, replaced[len(replaced)-1:])[0].OwnerReferences
		}
		if a.Owner.Kind == "DaemonSet" {
			wanted = cmp.Or(wanted, max(len(a.Members), 1)) // the input may lack its nodes
		}
		pods = append(pods, current[:min(len(current), wanted)]...)
		for i := len(current); i < wanted; i++ {
			pod := *like
			pod.Name = fmt.Sprintf("%s-new-%d", a.Owner.Name, i+1)
			pods = append(pods, &pod)
		}
	}
	return pods, replaced
}

func bound(p *preemption.Pod, name string) *v1.Pod {
	object := *kube.PodOf(p)
	object.Name, object.Spec.NodeName, object.Spec.Priority = name, "<any>", &p.Priority
	return &object
}

// ControllerName names the controller of a pod that has one. A ReplicaSet that a manifest has yet
// to create goes by the name of its Deployment or Rollout.
func ControllerName(p *v1.Pod) string {
	owner := metav1.GetControllerOfNoCopy(p)
	key := keyOf(p.Namespace, owner.Kind, owner.Name)
	for _, kind := range throughReplicaSets {
		if p.Labels[revisionLabels[kind]] != newRevision {
			continue
		}
		name, isNew := strings.CutSuffix(owner.Name, "-"+newRevision)
		if base, _, _ := strings.CutLast(name, "-"); !isNew && base != "" { // Settled has kept the old ReplicaSet
			name = base
		}
		key = keyOf(p.Namespace, kind, name)
	}
	return key.String()
}
