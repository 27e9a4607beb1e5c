package groupcycle

import (
	"maps"
	"slices"

	"example.com/preemption"
)

// state returns the world in the library's types, under the rules of 1.37. The gang has the pending members.
func (w *World) state() (preemption.ClusterState, preemption.Gang) {
	s := preemption.ClusterState{Release: preemption.Release137}
	for _, n := range w.Nodes {
		s.Nodes = append(s.Nodes, n.Convert())
	}
	s.PodGroups = []*preemption.PodGroup{{Namespace: Namespace, Name: Job, Priority: Priority}}
	for _, name := range slices.Sorted(maps.Keys(w.AtomicGroups)) {
		s.PodGroups = append(s.PodGroups, &preemption.PodGroup{
			Namespace: Namespace, Name: name, Priority: w.AtomicGroups[name], DisruptionMode: preemption.DisruptAll,
		})
	}
	for _, app := range slices.Sorted(maps.Keys(w.Budgets)) {
		s.DisruptionBudgets = append(s.DisruptionBudgets, &preemption.PodDisruptionBudget{
			Namespace: Namespace, Name: app, Allowed: w.Budgets[app], Selector: SelectApps(app),
		})
	}
	started := 0
	for _, p := range w.Running {
		s.Pods = append(s.Pods, w.pod(p))
		if p.Group == Job {
			started++
		}
	}
	gang := preemption.Gang{Namespace: Namespace, Name: Job, Priority: Priority, MinCount: max(1, w.MinCount-started)}
	for _, p := range w.Pending {
		gang.Members = append(gang.Members, w.pod(p))
	}
	s.Pods = append(s.Pods, gang.Members...)
	return s, gang
}

func (w *World) pod(p Pod) *preemption.Pod {
	p.NeverPreempts = w.NeverPreempts && p.Group == Job
	return p.Convert()
}
