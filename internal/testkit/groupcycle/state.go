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
		allocatable := n.amounts()
		allocatable[preemption.PodCount] = MaxPods
		s.Nodes = append(s.Nodes, &preemption.Node{Name: n.Name, Labels: n.Labels(), Allocatable: allocatable})
	}
	s.PodGroups = []*preemption.PodGroup{{Namespace: Namespace, Name: Job, Priority: Priority}}
	for _, name := range slices.Sorted(maps.Keys(w.AtomicGroups)) {
		s.PodGroups = append(s.PodGroups, &preemption.PodGroup{
			Namespace: Namespace, Name: name, Priority: w.AtomicGroups[name], DisruptionMode: preemption.DisruptAll,
		})
	}
	for _, app := range slices.Sorted(maps.Keys(w.Budgets)) {
		s.DisruptionBudgets = append(s.DisruptionBudgets, &preemption.PodDisruptionBudget{
			Namespace: Namespace, Name: app, Allowed: w.Budgets[app], Selector: selectApps(app),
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
	pod := &preemption.Pod{
		Namespace: Namespace, Name: p.Name, UID: p.Name, Labels: map[string]string{AppLabel: p.App},
		Owner: preemption.Owner{Kind: "ReplicaSet", Name: p.App}, Group: p.Group, Priority: p.Priority,
		Requests: p.amounts(), NodeName: p.Node, NominatedNode: p.Nominated, Constraints: p.constraints(),
	}
	if p.Node != "" {
		pod.Start = Epoch.Add(-p.Age)
	}
	if w.NeverPreempts && p.Group == Job {
		pod.PreemptionPolicy = preemption.PreemptNever
	}
	if p.HostPort != 0 {
		pod.HostPorts = []preemption.HostPort{{Port: p.HostPort}}
	}
	if p.Pool != "" {
		pod.NodeSelector = map[string]string{PoolLabel: p.Pool}
	}
	return pod
}

func (r Resources) amounts() preemption.Resources {
	return preemption.Resources{preemption.CPU: r.MilliCPU, preemption.Memory: r.MiB << 20, GPU: r.GPUs}
}

func (p Pod) constraints() *preemption.Constraints {
	if p.RepelsOnHost == "" && p.JoinsInZone == "" && p.SpreadsWith == nil {
		return nil
	}
	c := &preemption.Constraints{}
	if p.RepelsOnHost != "" {
		c.PodAntiAffinity = []preemption.PodAffinityTerm{{TopologyKey: HostLabel, Selector: selectApps(p.RepelsOnHost)}}
	}
	if p.JoinsInZone != "" {
		c.PodAffinity = []preemption.PodAffinityTerm{{TopologyKey: ZoneLabel, Selector: selectApps(p.JoinsInZone)}}
	}
	if p.SpreadsWith != nil {
		c.TopologySpread = []preemption.TopologySpreadConstraint{{TopologyKey: ZoneLabel, MaxSkew: 1, Selector: selectApps(p.SpreadsWith...)}}
	}
	return c
}

func selectApps(names ...string) *preemption.Selector {
	return &preemption.Selector{MatchExpressions: []preemption.Requirement{{Key: AppLabel, Operator: preemption.SelectorIn, Values: names}}}
}
