package planted

import (
	"maps"
	"slices"

	"example.com/preemption"
)

// This file states the filters without the library's help. It covers what the generated jobs use: selectors have only
// MatchLabels and match no running pod, and all host ports are the same.

// A layout has the pods on each node, while a gang's members are added in their order.
type layout struct {
	nodes   []*preemption.Node
	running map[string][]*preemption.Pod // by the node's name
	members []preemption.Assignment
	within  string
}

func hasLabels(labels, wanted map[string]string) bool {
	for key, value := range wanted {
		if labels[key] != value {
			return false
		}
	}
	return true
}

func (l *layout) add(m *preemption.Pod, n *preemption.Node) {
	l.members = append(l.members, preemption.Assignment{Pod: m, Node: n})
	l.running[n.Name] = append(l.running[n.Name], m)
}

// isFeasible reports whether the next member may go to a node.
func (l *layout) isFeasible(m *preemption.Pod, n *preemption.Node) bool {
	return hasLabels(n.Labels, m.NodeSelector) && l.hasCapacity(m, n) && l.staysWithin(n) &&
		l.meetsAntiAffinity(m, n) && l.meetsAffinity(m, n) && l.meetsSpreads(m, n)
}

func (l *layout) hasCapacity(m *preemption.Pod, n *preemption.Node) bool {
	cpus, gpus, portUsers := m.Requests["cpu"], m.Requests["gpu"], len(m.HostPorts)
	for _, p := range l.running[n.Name] {
		cpus += p.Requests["cpu"]
		gpus += p.Requests["gpu"]
		portUsers += len(p.HostPorts)
	}
	return cpus <= n.Allocatable["cpu"] && gpus <= n.Allocatable["gpu"] && portUsers <= 1
}

func (l *layout) staysWithin(n *preemption.Node) bool {
	return l.within == "" || len(l.members) == 0 || l.members[0].Node.Labels[l.within] == n.Labels[l.within]
}

// meetsAntiAffinity checks the member's own terms, and those of the earlier members.
func (l *layout) meetsAntiAffinity(m *preemption.Pod, n *preemption.Node) bool {
	for _, earlier := range l.members {
		repels := func(owner, other *preemption.Pod) bool {
			return slices.ContainsFunc(owner.Constraints.PodAntiAffinity, func(t preemption.PodAffinityTerm) bool {
				return earlier.Node.Labels[t.TopologyKey] == n.Labels[t.TopologyKey] && hasLabels(other.Labels, t.Selector.MatchLabels)
			})
		}
		if repels(m, earlier.Pod) || repels(earlier.Pod, m) {
			return false
		}
	}
	return true
}

// meetsAffinity lets a member go anywhere while its term matches nobody, because each term here matches its own pod.
func (l *layout) meetsAffinity(m *preemption.Pod, n *preemption.Node) bool {
	for _, t := range m.Constraints.PodAffinity {
		counts := l.countByDomain(t.TopologyKey, t.Selector, nil)
		if len(counts) > 0 && counts[n.Labels[t.TopologyKey]] == 0 {
			return false
		}
	}
	return true
}

// meetsSpreads counts only the nodes that the member selects, as Kubernetes does by default.
func (l *layout) meetsSpreads(m *preemption.Pod, n *preemption.Node) bool {
	for _, s := range m.Constraints.TopologySpread {
		counts := l.countByDomain(s.TopologyKey, s.Selector, m.NodeSelector)
		for _, other := range l.nodes {
			if hasLabels(other.Labels, m.NodeSelector) {
				counts[other.Labels[s.TopologyKey]] += 0 // An empty domain counts too.
			}
		}
		emptiest := slices.Min(slices.Collect(maps.Values(counts)))
		if counts[n.Labels[s.TopologyKey]]+1-emptiest > int(s.MaxSkew) {
			return false
		}
	}
	return true
}

// countByDomain counts the earlier members that a selector matches, on the nodes with the given labels.
func (l *layout) countByDomain(key string, s *preemption.Selector, nodeLabels map[string]string) map[string]int {
	counts := make(map[string]int)
	for _, earlier := range l.members {
		if hasLabels(earlier.Pod.Labels, s.MatchLabels) && hasLabels(earlier.Node.Labels, nodeLabels) {
			counts[earlier.Node.Labels[key]]++
		}
	}
	return counts
}
