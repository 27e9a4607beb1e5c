package preemption

import (
	"iter"
	"maps"
	"slices"
)

// This file makes the victims of a view, in which an atomic group is one victim.

// PodVictim returns a single pod on its node as a victim by the release's rules,
// with the rank and the priority that its groups give it, even where it would
// have to be evicted with others.
func (r Release) PodVictim(p *Pod, on *Node, groups *Groups) *Victim {
	v := NewPodVictim(p, on)
	m, _ := r.membership(p, groups)
	v.Priority = m.priority
	if r.forGroups(groups).rules().membersRankAsGroup && p.Group != "" {
		v.Kind = KindPodGroup
	}
	return v
}

// Victims returns the victims on a node by the rules of the newest release. See [Release.Victims], which
// ignores [DisruptAll] for releases before 1.37. Without a [Cluster], use [NewGroupVictim] and [NewPodVictim].
func Victims(node *Node, view View, groups *Groups) []*Victim {
	return ReleaseNewest.Victims(node, view, groups)
}

// Victims returns the pods on a node as victims, whatever their priority. Most pods are a victim by
// themselves. A pod below a group with [DisruptAll] is one victim with all pods of the highest such group,
// also those on other nodes, and that victim has the highest of their priorities. The victims come in the
// order of their first pod on the node.
//
// Pass the view's groups, such as [Cluster.Groups]. With nil every pod is a victim by itself, so an
// eviction could split an atomic group. Releases before 1.37 split it too, because they ignore DisruptAll,
// unless the groups are those of a cluster without [ClusterState.AsKubeScheduler].
//
// With a [Cluster] and its groups, the cost grows only with the pods of the result. Another view is read
// whole if the node has a pod of an atomic group, and so is a Cluster of a release before 1.37 for a
// composite group. A loop over thousands of nodes then takes seconds. So without a Cluster, make each group's
// victim once with [NewGroupVictim].
//
// It corresponds to GetVictimsOnNode of kube-scheduler.
func (r Release) Victims(node *Node, view View, groups *Groups) []*Victim {
	pods := view.PodsOn(node)
	victims := make([]*Victim, 0, len(pods))
	slab := make(victimSlab, len(pods))
	atomic := make(map[groupKey]*Victim)
	for _, p := range pods {
		m, _ := r.membership(p, groups)
		switch {
		case m.unit == groupKey{}:
			v := slab.podVictim(p, node)
			v.Kind, v.Priority = m.kind, m.priority
			victims = append(victims, v)
		case atomic[m.unit] == nil:
			atomic[m.unit] = &Victim{Kind: m.kind, Group: m.unit.name, Priority: m.priority}
			victims = append(victims, atomic[m.unit])
		}
	}
	if len(atomic) > 0 {
		r.addMembers(atomic, view, groups)
	}
	return victims
}

// addMembers gives the victims of atomic groups their pods.
func (r Release) addMembers(atomic map[groupKey]*Victim, view View, groups *Groups) {
	for p, on := range possibleMembers(view, groups, slices.Collect(maps.Keys(atomic))) {
		m, _ := r.membership(p, groups)
		if v := atomic[m.unit]; v != nil {
			v.join(p, on, m.priority)
		}
	}
	for _, v := range atomic {
		v.sortPods()
	}
}

// A groupIndex is a view that can find the pods of atomic groups without reading every node.
type groupIndex interface {
	// membersOf returns nil if the index cannot answer for this view and these groups.
	membersOf(view View, groups *Groups, atomic []groupKey) iter.Seq2[*Pod, *Node]
}

// possibleMembers yields the bound pods that may belong to the atomic groups, each with its node.
func possibleMembers(view View, groups *Groups, atomic []groupKey) iter.Seq2[*Pod, *Node] {
	if index, ok := view.(groupIndex); ok {
		if members := index.membersOf(view, groups, atomic); members != nil {
			return members
		}
	}
	return func(yield func(*Pod, *Node) bool) {
		for _, n := range view.Nodes() {
			for _, p := range view.PodsOn(n) {
				if !yield(p, n) {
					return
				}
			}
		}
	}
}

// A victimSlab makes the victims of many single pods with one allocation, where [NewPodVictim] needs three
// for each. No memory is used twice, so whoever is shown a victim may keep it.
type victimSlab []struct {
	victim Victim
	pod    [1]*Pod
	on     [1]*Node
}

func (s *victimSlab) podVictim(p *Pod, on *Node) *Victim {
	if len(*s) == 0 {
		*s = make(victimSlab, 32) // about the pods of one node
	}
	x := &(*s)[0]
	*s = (*s)[1:]
	x.pod[0], x.on[0] = p, on
	x.victim = Victim{Priority: p.Priority, Pods: x.pod[:], Nodes: x.on[:]}
	return &x.victim
}
