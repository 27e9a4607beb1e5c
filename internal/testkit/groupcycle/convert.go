package groupcycle

import (
	"cmp"
	"maps"
	"slices"

	"example.com/preemption"
)

// Convert returns the node in the library's type.
func (n Node) Convert() *preemption.Node {
	node := &preemption.Node{Name: n.Name, Labels: n.Labels(), Allocatable: n.amounts(), Unschedulable: n.Cordoned}
	node.Allocatable[preemption.PodCount] = cmp.Or(n.Slots, MaxPods)
	if n.Tainted {
		node.Taints = []preemption.Taint{{Key: Taint, Effect: preemption.NoSchedule}}
	}
	return node
}

// Convert returns the pod in the library's type.
func (p Pod) Convert() *preemption.Pod {
	pod := &preemption.Pod{
		Namespace: Namespace, Name: p.Name, UID: p.Name, Labels: p.Labels(), Termination: p.Termination,
		Owner: preemption.Owner{Kind: "ReplicaSet", Name: p.App}, Group: p.Group, Priority: p.Priority,
		Requests: p.amounts(), NodeName: p.Node, NominatedNode: p.Nominated, Constraints: p.constraints(),
	}
	if p.Node != "" && !p.Unstarted {
		pod.Start = Epoch.Add(-p.Age)
	}
	if p.NeverPreempts {
		pod.PreemptionPolicy = preemption.PreemptNever
	}
	if p.Tolerates {
		pod.Tolerations = []preemption.Toleration{{Key: Taint, Operator: preemption.TolerationExists}}
	}
	if p.HostPort != 0 {
		pod.HostPorts = []preemption.HostPort{{Port: p.HostPort}}
	}
	if p.Pool != "" {
		pod.NodeSelector = map[string]string{PoolLabel: p.Pool}
	}
	return pod
}

// Convert returns the groups in the library's type.
func (groups Groups) Convert() (converted []*preemption.PodGroup) {
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		group := &preemption.PodGroup{Namespace: Namespace, Name: name, Priority: groups[name].Priority}
		if groups[name].Atomic {
			group.DisruptionMode = preemption.DisruptAll
		}
		converted = append(converted, group)
	}
	return converted
}

func (r Resources) amounts() preemption.Resources {
	return preemption.Resources{preemption.CPU: r.MilliCPU, preemption.Memory: r.MiB << 20, GPU: r.GPUs}
}

func (p Pod) constraints() *preemption.Constraints {
	if cmp.Or(p.PinnedTo, p.RepelsOnHost, p.RepelsInZone, p.JoinsInZone) == "" && p.SpreadsWith == nil {
		return nil
	}
	c := &preemption.Constraints{
		PodAntiAffinity: append(affinityTerms(HostLabel, p.RepelsOnHost), affinityTerms(ZoneLabel, p.RepelsInZone)...),
		PodAffinity:     affinityTerms(ZoneLabel, p.JoinsInZone),
	}
	if p.PinnedTo != "" {
		name := preemption.Requirement{Key: preemption.NodeNameField, Operator: preemption.SelectorIn, Values: []string{p.PinnedTo}}
		c.NodeAffinity = []preemption.NodeSelectorTerm{{MatchFields: []preemption.Requirement{name}}}
	}
	if p.SpreadsWith != nil {
		c.TopologySpread = []preemption.TopologySpreadConstraint{{TopologyKey: p.SpreadKey(), MaxSkew: 1, Selector: SelectApps(p.SpreadsWith...)}}
	}
	return c
}

func affinityTerms(key, app string) []preemption.PodAffinityTerm {
	if app == "" {
		return nil
	}
	return []preemption.PodAffinityTerm{{TopologyKey: key, Selector: SelectApps(app)}}
}

// SelectApps returns a selector for the pods of some apps.
func SelectApps(names ...string) *preemption.Selector {
	if names[0] == AnyApp {
		return &preemption.Selector{}
	}
	return &preemption.Selector{MatchExpressions: []preemption.Requirement{{Key: AppLabel, Operator: preemption.SelectorIn, Values: names}}}
}
