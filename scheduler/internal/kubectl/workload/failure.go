package workload

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"example.com/preemption"
	"example.com/preemption/kube"
	"example.com/preemption/scheduler/internal/kubectl/dump"
	"example.com/preemption/simulate"
)

// A failure is a controller's report that the API server refuses its pods. It covers what is not
// modelled, such as admission webhooks.
type failure struct {
	message string
	set     *appsv1.ReplicaSet // that reports it, or nil
}

// findFailures reads the conditions of Deployments and ReplicaSets, and events for the kinds that
// have no such condition.
func (x *Index) findFailures() {
	c := x.situation.Contents
	for _, d := range c.Deployments {
		for _, cond := range d.Status.Conditions {
			if cond.Reason == dump.FailedCreate && cond.Status == v1.ConditionTrue {
				x.failures[keyOf(d.Namespace, "Deployment", d.Name)] = failure{message: cond.Message}
			}
		}
	}
	for _, set := range c.ReplicaSets {
		for _, cond := range set.Status.Conditions {
			if cond.Reason == dump.FailedCreate && cond.Status == v1.ConditionTrue {
				x.failures[x.resolve(keyOf(set.Namespace, "ReplicaSet", set.Name), nil)] = failure{cond.Message, set}
			}
		}
	}
	latest := map[Key]dump.Event{}
	for _, e := range c.Events {
		key := x.resolve(keyOf(e.Regarding.Namespace, e.Regarding.Kind, e.Regarding.Name), nil)
		if e.Reason == dump.FailedCreate && !e.When.Before(latest[key].When) {
			latest[key] = e
		}
	}
	for key, e := range latest {
		if _, known := x.failures[key]; !known && x.stillFails(key, e) {
			x.failures[key] = failure{message: e.Note}
		}
	}
}

// stillFails tells a current event from one that outlives its cause.
func (x *Index) stillFails(key Key, e dump.Event) bool {
	if slices.ContainsFunc(x.pods[key], func(p *preemption.Pod) bool { return kube.PodOf(p).CreationTimestamp.After(e.When) }) {
		return false
	}
	w := x.existing(key)
	current := slices.DeleteFunc(w.Members, func(m simulate.Member) bool { return m.Outdated })
	return len(current) < w.Replicas
}

// remedies are the kinds of objects that can fix a failure, by a part of its message.
var remedies = []struct {
	part, kind string
	namespaced bool
}{
	{"quota", "ResourceQuota", true}, {"PodSecurity", "Namespace", true}, {"serviceaccount", "ServiceAccount", true},
	{" per Container", "LimitRange", true}, {" per Pod", "LimitRange", true},
	{"no PriorityClass", "PriorityClass", false}, {"RuntimeClass", "RuntimeClass", false},
}

// Refusal returns the object that a new pod lacks or the reported failure that it will meet too, or "".
func (x *Index) Refusal(p *preemption.Pod) string {
	if len(x.failures)+len(x.lacking) == 0 {
		return ""
	}
	s, key := x.situation, x.KeyOf(p)
	f, failed := x.failures[key]
	if !failed || x.lacking[key] != "" {
		return x.lacking[key]
	}
	// The use of a quota changes as pods come and go, so the model of quotas knows better,
	// provided that it has a pod to copy with the containers that webhooks add.
	_, exceeded, _ := strings.Cut(f.message, "exceeded quota: ")
	name, _, _ := strings.Cut(exceeded, ",")
	if len(x.pods[key]) > 0 && dump.Find(s.Contents.ResourceQuotas, key.Namespace, name) != nil {
		return ""
	}
	for _, r := range remedies {
		namespace := ""
		if r.namespaced {
			namespace = key.Namespace
		}
		if s.Manifest != nil && strings.Contains(f.message, r.part) && s.Manifest.Has(r.kind, namespace) {
			x.noteFailure(key, "the manifest's "+r.kind)
			return ""
		}
	}
	return "the API server refuses its pods (FailedCreate): " + f.message
}

// forgetFailure drops the failure of a workload that gets a template which the API server has not
// seen yet, unless the failure is about a part that stays.
func (x *Index) forgetFailure(key Key, t *template) {
	f, failed := x.failures[key]
	stored := x.stored(key)
	if !failed || stored != nil && len(t.changes) == 0 && equality.Semantic.DeepEqual(t.Pod, stored.Templates[0].Pod) {
		return
	}
	if strings.Contains(f.message, fmt.Sprintf("serviceaccount %q not found", cmp.Or(t.Pod.Spec.ServiceAccountName, "default"))) {
		return
	}
	x.noteFailure(key, "the new template")
	delete(x.failures, key)
}

func (x *Index) noteFailure(key Key, remedy string) {
	x.situation.Note("%s reports FailedCreate, and only %s can fix that; kubectl create --dry-run=server tries a pod: %s", key, remedy, x.failures[key].message)
}

// failingSet makes up for a workload that is not in the input with its failing ReplicaSet.
func (x *Index) failingSet(key Key, w *simulate.Workload) {
	set := x.failures[key].set
	if set == nil || x.partial[key] {
		return
	}
	stored := dump.WorkloadOf("apps/v1", "ReplicaSet", set)
	t := x.newTemplate(key, stored, stored.Templates[0])
	w.Replicas, w.NewPod = max(w.Replicas, min(t.Replicas, dump.MaxReplicas)), x.tolerant(key, t)
}
