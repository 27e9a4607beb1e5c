package groupcycle

import (
	"maps"
	"slices"

	"example.com/preemption"
)

// state returns the world in the library's types. The gang has the pending members.
func (w *World) state() (preemption.ClusterState, preemption.Gang) {
	s := preemption.ClusterState{Release: w.Release, AsKubeScheduler: true}
	for _, n := range w.Nodes {
		s.Nodes = append(s.Nodes, n.Convert())
	}
	s.PodGroups = append(w.Groups.Convert(), &preemption.PodGroup{Namespace: Namespace, Name: Job, Priority: Priority})
	for _, app := range slices.Sorted(maps.Keys(w.Budgets)) {
		s.DisruptionBudgets = append(s.DisruptionBudgets, &preemption.PodDisruptionBudget{
			Namespace: Namespace, Name: app, Allowed: w.Budgets[app], Selector: SelectApps(app),
		})
	}
	started := 0
	for _, p := range slices.Concat(w.Running, w.Nominees) {
		s.Pods = append(s.Pods, p.Convert())
		if p.Group == Job {
			started++
		}
	}
	gang := preemption.Gang{Namespace: Namespace, Name: Job, Priority: Priority, MinCount: max(1, w.MinCount-started)}
	for _, p := range w.Pending {
		gang.Members = append(gang.Members, p.Convert())
	}
	s.Pods = append(s.Pods, gang.Members...)
	return s, gang
}
