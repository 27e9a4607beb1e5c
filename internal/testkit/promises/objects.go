package promises

import (
	"time"

	"example.com/preemption"
)

// This file turns a scene into the library's objects.

// Beginning is when a scene begins on the routes that have no clock.
var Beginning = time.Date(2027, time.January, 1, 12, 0, 0, 0, time.UTC)

// EmptyCluster returns the scene's nodes and groups.
func (s *Scene) EmptyCluster() preemption.ClusterState {
	var state preemption.ClusterState
	for _, n := range s.Nodes {
		size := preemption.Resources{preemption.CPU: NodeMilliCPU, preemption.PodCount: 110}
		state.Nodes = append(state.Nodes, &preemption.Node{Name: n.Name, Labels: n.Labels(), Allocatable: size})
	}
	for _, b := range s.Gangs() {
		group := &preemption.PodGroup{Namespace: Namespace, Name: b.Group, Priority: b.Priority, DisruptionMode: preemption.DisruptAll}
		state.PodGroups = append(state.PodGroups, group)
	}
	return state
}

// Gangs returns the first batch of each group.
func (s *Scene) Gangs() (first []*Batch) {
	seen := map[string]bool{}
	for _, b := range s.Batches {
		if b.Group != "" && !seen[b.Group] {
			first, seen[b.Group] = append(first, b), true
		}
	}
	return first
}

// Pod returns a pending pod of the batch.
func (b *Batch) Pod(name string) *preemption.Pod {
	p := &preemption.Pod{
		Namespace: Namespace, Name: name, UID: name, Labels: map[string]string{OwnerLabel: b.Owner},
		Owner: preemption.Owner{Kind: b.Kind, Name: b.Owner}, Group: b.Group, Priority: b.Priority,
		Requests: preemption.Resources{preemption.CPU: b.MilliCPU}, GracePeriod: b.Grace,
	}
	if b.Zone != "" {
		p.NodeSelector = map[string]string{ZoneLabel: b.Zone}
	}
	if b.HostPort != 0 {
		p.HostPorts = []preemption.HostPort{{Port: b.HostPort}}
	}
	if b.Avoids != nil || b.Spreads != nil {
		p.Constraints = new(preemption.Constraints)
	}
	if t := b.Avoids; t != nil {
		p.Constraints.PodAntiAffinity = []preemption.PodAffinityTerm{{TopologyKey: t.Key, Selector: t.selector()}}
	}
	if t := b.Spreads; t != nil {
		p.Constraints.TopologySpread = []preemption.TopologySpreadConstraint{{TopologyKey: t.Key, MaxSkew: 1, Selector: t.selector()}}
	}
	return p
}

func (t *Term) selector() *preemption.Selector {
	return &preemption.Selector{MatchExpressions: []preemption.Requirement{{Key: OwnerLabel, Operator: preemption.SelectorIn, Values: t.Owners}}}
}
