// Package workload describes the controllers of a cluster, and what applying a manifest
// does to them, in the terms of package simulate.
package workload

import (
	"strings"
	"sync"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption"
	"example.com/preemption/kube"
	"example.com/preemption/scheduler/internal/kubectl/dump"
	"example.com/preemption/scheduler/internal/kubectl/situation"
)

// A Key identifies a workload. Pods of a Deployment have its key, not their ReplicaSet's.
type Key struct {
	Namespace string
	preemption.Owner
}

func (k Key) String() string { return k.Kind + " " + k.Namespace + "/" + k.Name }

var (
	throughReplicaSets = []string{"Deployment", "Rollout"}
	revisionLabels     = map[string]string{
		"Deployment": appsv1.DefaultDeploymentUniqueLabelKey, "Rollout": "rollouts-pod-template-hash",
		"StatefulSet": appsv1.ControllerRevisionHashLabelKey, "DaemonSet": appsv1.ControllerRevisionHashLabelKey,
	}
)

// An Index groups a cluster's pods by workload.
type Index struct {
	situation *situation.Situation
	objects   map[Key]metav1.Object
	workloads map[Key]*dump.Workload // of the objects
	pods      map[Key][]*preemption.Pod
	keys      []Key // of the workloads with pods, in the order of the input
	// partial marks workloads with pods that take no part, which must not be created again.
	partial  map[Key]bool
	untried  map[Key][]*preemption.Pod // pending pods that the scheduler does not try
	failures map[Key]failure
	invalid  map[Key]string // why admission refuses a stored template, once that has been tried
	lacking  map[Key]string // which of the manifest's objects a workload's pods do not find

	descendants func() map[Key][]*preemption.Pod
}

// NewIndex indexes the situation as it is now.
func NewIndex(s *situation.Situation) *Index {
	x := &Index{situation: s, objects: map[Key]metav1.Object{}, pods: map[Key][]*preemption.Pod{}, partial: map[Key]bool{}}
	x.failures, x.invalid, x.lacking = map[Key]failure{}, map[Key]string{}, map[Key]string{}
	x.untried = map[Key][]*preemption.Pod{}
	x.descendants = sync.OnceValue(x.findDescendants)
	c := s.Contents
	x.workloads = map[Key]*dump.Workload{}
	for _, w := range c.Workloads() {
		key := keyOf(w.Namespace, w.Kind, w.Name)
		x.objects[key], x.workloads[key] = w.Object, w
	}
	for _, p := range s.Cluster.State().Pods {
		switch key := x.KeyOf(p); {
		case key.Kind == "Pod":
		case p.NodeName == "" && s.NotTried(p) != "":
			x.partial[key], x.untried[key] = true, append(x.untried[key], p)
		default:
			if x.pods[key] == nil {
				x.keys = append(x.keys, key)
			}
			x.pods[key] = append(x.pods[key], p)
		}
	}
	for _, p := range c.Cluster.Pods {
		if o := metav1.GetControllerOfNoCopy(p); o != nil && !kube.Finished(p) && s.Cluster.Pod(p.Namespace, p.Name) == nil {
			x.partial[x.resolve(keyOf(p.Namespace, o.Kind, o.Name), p.Labels)] = true
		}
	}
	x.findFailures()
	return x
}

func keyOf(namespace, kind, name string) Key {
	return Key{namespace, preemption.Owner{Kind: kind, Name: name}}
}

// KeyOf returns the pod's workload. A pod without a controller is its own, of kind Pod.
func (x *Index) KeyOf(p *preemption.Pod) Key {
	if p.Owner == (preemption.Owner{}) || p.Object != nil && situation.Static(p) {
		return keyOf(p.Namespace, "Pod", p.Name)
	}
	return x.resolve(Key{p.Namespace, p.Owner}, p.Labels)
}

// resolve finds the owner of a ReplicaSet, by its name if the input lacks the object.
func (x *Index) resolve(key Key, podLabels map[string]string) Key {
	if key.Kind != "ReplicaSet" {
		return key
	}
	if set := x.objects[key]; set != nil {
		return controllerOf(set, key)
	}
	for _, kind := range throughReplicaSets {
		if name, ok := strings.CutSuffix(key.Name, "-"+podLabels[revisionLabels[kind]]); ok {
			return keyOf(key.Namespace, kind, name)
		}
	}
	return key
}

func controllerOf(o metav1.Object, otherwise Key) Key {
	if ref := metav1.GetControllerOfNoCopy(o); ref != nil {
		return keyOf(o.GetNamespace(), ref.Kind, ref.Name)
	}
	return otherwise
}

// Owns reports whether the workload controls the pod, directly or not.
func (x *Index) Owns(key Key, p *preemption.Pod) bool {
	direct := Key{p.Namespace, p.Owner}
	if o := x.objects[direct]; o != nil && controllerOf(o, direct) == key {
		return true
	}
	return direct == key || x.KeyOf(p) == key
}

// Has reports whether the input has the workload's own object.
func (x *Index) Has(key Key) bool { return x.objects[key] != nil }

// Invalid returns why admission has refused a stored workload's template, or "".
func (x *Index) Invalid(key Key) string { return x.invalid[key] }

// PinnedTo returns the node that a pod of the input has from its template, or "".
func (x *Index) PinnedTo(p *preemption.Pod) string {
	node := kube.PodOf(p).Spec.NodeName
	if node == "" {
		return ""
	}
	if stored := x.stored(x.KeyOf(p)); stored == nil || stored.Templates[0].Pod.Spec.NodeName != node {
		return ""
	}
	return node
}

// stored returns the workload as the cluster has it, or nil.
func (x *Index) stored(key Key) *dump.Workload { return x.workloads[key] }
