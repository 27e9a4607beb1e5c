package preemption

import (
	"maps"
	"slices"
)

// Affinity and spread look across nodes, but only at the pods that their selectors match. Where no
// other filter does, that says which members are alike and which victims can matter.

func isTopologyFilter(f Filter) bool {
	switch f.(type) {
	case interPodAffinity, podTopologySpread:
		return true
	}
	return false
}

// selectorsOf returns the selectors of a pod's constraints.
func selectorsOf(p *Pod) (selectors []*Selector) {
	c := p.constraints()
	for _, term := range slices.Concat(c.PodAffinity, c.PodAntiAffinity) {
		selectors = append(selectors, term.Selector)
	}
	for _, spread := range c.TopologySpread {
		selectors = append(selectors, spread.Selector)
	}
	return slices.DeleteFunc(selectors, func(s *Selector) bool { return s == nil })
}

// labelsRead returns the keys of the members' labels that affinity and spread may read: by the
// members' constraints, and by the anti-affinity of bound and nominated pods. Others, such as a
// member's index, do not tell members apart.
func labelsRead(members []*Pod, view View) map[string]bool {
	keys := make(map[string]bool)
	read := func(s *Selector) {
		if s == nil {
			return
		}
		for _, r := range s.listed().MatchExpressions {
			keys[r.Key] = true
		}
	}
	pods := slices.Clone(members)
	for _, n := range view.Nodes() {
		pods = append(pods, view.NominatedTo(n.Name)...)
	}
	for _, p := range pods {
		for _, s := range selectorsOf(p) {
			read(s)
		}
	}
	t := topologyOf(view)
	for i, m := range members {
		for _, spread := range m.constraints().TopologySpread {
			for _, key := range spread.MatchLabelKeys {
				keys[key] = true
			}
		}
		if i > 0 && m.Namespace == members[i-1].Namespace && maps.Equal(m.Labels, members[i-1].Labels) {
			continue
		}
		for _, r := range t.repellers(m) {
			read(r.term.Selector)
		}
	}
	return keys
}

// sameLabels reports whether two pods agree in their namespace and some labels.
func sameLabels(a, b *Pod, keys map[string]bool) bool {
	for key := range keys {
		x, inA := a.Labels[key]
		y, inB := b.Labels[key]
		if x != y || inA != inB {
			return false
		}
	}
	return a.Namespace == b.Namespace
}

// findRelated returns the bound pods that a member's selectors match, or that may repel one. It
// may return more.
func (q *gangQuery) findRelated() map[*Pod]bool {
	related := make(map[*Pod]bool)
	if q.sorted.local {
		return related
	}
	add, t := func(p *Pod, _ int) { related[p] = true }, topologyOf(q.cluster)
	for _, members := range listByFirst(q.sorted.alike) {
		m := q.gang.Members[members[0]]
		for _, s := range selectorsOf(m) {
			t.selected(nil, s.listed())(add)
		}
		for _, r := range t.repellers(m) {
			r.pods(add)
		}
	}
	return related
}

// reaches reports whether a victim may matter to members on other nodes than its own.
func (q *gangQuery) reaches(v *Victim) bool {
	if !q.sorted.builtin {
		return true
	}
	related := q.related()
	return len(related) > 0 && slices.ContainsFunc(v.Pods, func(p *Pod) bool { return related[p] })
}

// topologyOf lets the filters use the cluster's index, less the pods that the view hides.
func (v *gangView) topologyOf(view View) topology {
	if view != View(v) || len(v.listed) < len(v.nodes) {
		return nil
	}
	if !v.reduced {
		return clusterTopology{v.Cluster}
	}
	return reducedTopology{clusterTopology{v.Cluster}, v.q}
}

type reducedTopology struct {
	topology
	query *gangQuery
}

func (t reducedTopology) staying(pods boundPods) boundPods {
	return func(visit func(*Pod, int)) {
		pods(func(p *Pod, node int) {
			if !t.query.mayEvictWith(p, t.query.cluster.nodes[node]) {
				visit(p, node)
			}
		})
	}
}

func (t reducedTopology) selected(namespaces []string, s *Selector) boundPods {
	return t.staying(t.topology.selected(namespaces, s))
}

func (t reducedTopology) repellers(p *Pod) []repeller {
	list := t.topology.repellers(p)
	for i := range list {
		list[i].pods = t.staying(list[i].pods)
	}
	return list
}

// topologyOf adds the placed members to the topology of the view below.
func (v *placedView) topologyOf(view View) topology {
	if view != View(v) {
		return nil
	}
	return placedTopology{topologyOf(v.View), scannedView{membersView{v}}}
}

// membersView shows the placed members alone.
type membersView struct{ *placedView }

func (v membersView) PodsOn(n *Node) []*Pod { return v.members[n] }

type placedTopology struct {
	topology
	members scannedView
}

func (t placedTopology) selected(namespaces []string, s *Selector) boundPods {
	return func(visit func(*Pod, int)) {
		t.topology.selected(namespaces, s)(visit)
		t.members.selected(namespaces, s)(visit)
	}
}

func (t placedTopology) repellers(p *Pod) []repeller {
	return append(t.topology.repellers(p), t.members.repellers(p)...)
}
