package workload

import (
	"cmp"
	"slices"
	"sync"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption"
	"example.com/preemption/kube"
	"example.com/preemption/scheduler/internal/kubectl/dump"
)

// newTemplate returns a template of the workload that has the key.
func (x *Index) newTemplate(key Key, of *dump.Workload, spec dump.Template) *template {
	t := &template{Template: spec, situation: x.situation, of: of}
	t.precedent = sync.OnceValue(func() *dump.Precedent { return cmp.Or(of.Replaced, x.precedent(key, t)) })
	return t
}

// precedent returns the workload's newest pod whose template is known, or nil. If the input lacks
// the workload, a pod that resembles t is taken to be made from it.
func (x *Index) precedent(key Key, t *template) (found *dump.Precedent) {
	for _, p := range x.descendants()[key] {
		from := t
		if stored := cmp.Or(x.stored(Key{p.Namespace, p.Owner}), x.stored(key)); stored != nil {
			from = &template{Template: stored.Templates[0], of: stored}
		}
		known := from == t && t.resembles(p) || from != t && !x.outdated(from, p)
		if found = dump.NewPrecedent(from.Pod, kube.PodOf(p)); known && found != nil {
			return found
		}
	}
	return nil
}

// findDescendants lists the pods of each workload, the newest first. Unlike [Index.pods] it has
// finished pods, and those of a CronJob's Jobs.
func (x *Index) findDescendants() map[Key][]*preemption.Pod {
	all, pods := map[Key][]*preemption.Pod{}, slices.Clone(x.situation.Contents.Cluster.Pods)
	slices.SortStableFunc(pods, func(a, b *v1.Pod) int { return b.CreationTimestamp.Compare(a.CreationTimestamp.Time) })
	for _, object := range pods {
		direct := controllerOf(object, Key{})
		p := &preemption.Pod{Namespace: object.Namespace, Owner: direct.Owner, Labels: object.Labels, Object: object}
		key := x.resolve(direct, p.Labels)
		all[key] = append(all[key], p)
		if job := x.objects[key]; job != nil && key.Kind == "Job" {
			all[controllerOf(job, Key{})] = append(all[controllerOf(job, Key{})], p)
		}
	}
	return all
}
