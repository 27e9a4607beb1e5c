package workload

import (
	"slices"

	"example.com/preemption"
	"example.com/preemption/scheduler/internal/kubectl/dump"
	"example.com/preemption/simulate"
)

// followChart adds what Helm or Argo CD does besides creating and updating the manifest's workloads.
func (p *Plan) followChart() {
	for _, a := range p.Applied {
		if a.of.Lacks != "" {
			p.lacking[p.KeyOf(a.Sample)] = a.of.Lacks
		}
		if a.of.DeletedAt > 0 {
			p.Deletions = append(p.Deletions, &simulate.Workload{Namespace: a.Namespace, Owner: a.Owner, Stage: a.of.DeletedAt})
		}
	}
	s := p.situation
	for _, w := range s.Manifest.Workloads {
		if w.Kind == "Pod" && w.Lacks != "" {
			p.lacking[keyOf(w.Namespace, w.Kind, podName(w))] = w.Lacks
		}
	}
	s.Omitted = nil
	for _, w := range s.Manifest.Omitted {
		if key := keyOf(w.Namespace, w.Kind, w.Name); len(p.pods[key]) > 0 {
			s.Omitted = append(s.Omitted, key.String())
		}
	}
	// Otherwise the omitted workloads matter only if something is short, which the simulation tells.
	if slices.ContainsFunc(s.Manifest.Workloads, needsOtherPods) {
		s.NoteOmitted()
	}
}

func needsOtherPods(w *dump.Workload) bool {
	return slices.ContainsFunc(w.Templates, func(t dump.Template) bool {
		a := t.Pod.Spec.Affinity
		return a != nil && a.PodAffinity != nil && len(a.PodAffinity.RequiredDuringSchedulingIgnoredDuringExecution) > 0
	})
}

// forced reports whether Argo CD or Flux deletes an existing workload and creates it again.
func (p *Plan) forced(w *dump.Workload, key Key) bool {
	stored := p.stored(key)
	switch {
	case stored == nil || stored.APIVersion != w.APIVersion:
		return len(p.pods[key]) > 0 && dump.AlwaysForced(w.Object)
	case stored.Object == w.Object: // only its autoscaler is in the manifest
		return false
	case dump.AlwaysForced(w.Object):
		return true
	}
	merged, err := w.AppliedTo(stored) // the update reports an error
	return err == nil && dump.Forced(stored.Object, merged.Object)
}

// recreate deletes a workload and creates it again, which is a rollout of all its pods at once.
func (p *Plan) recreate(t *template, key Key) error {
	delete(p.failures, key)
	if err := p.autoscale(t, 0); err != nil {
		return err
	}
	w := controller(t, p.pods[key], func(*preemption.Pod) bool { return true })
	w.Update = simulate.Update{Replaced: true}
	t.superseded = p.untried[key]
	p.claimed[key] = true
	return p.add(t, w)
}
