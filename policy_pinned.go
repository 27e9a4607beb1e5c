package preemption

import (
	"cmp"
	"slices"

	"example.com/preemption/internal/score"
)

// hostnameLabel is the label by which a pod usually selects one node.
const hostnameLabel = "kubernetes.io/hostname"

// Pinned reports whether the pod is tied to one node, so that its replacement could run nowhere
// else. A pod is pinned if a DaemonSet owns it, if it is a static pod (its owner is a Node), or if its node
// selector or its required node affinity selects a single node by name or by the label kubernetes.io/hostname.
//
// Only the pod is read. A local volume, or a custom label that one node has, does not pin it.
func (p *Pod) Pinned() bool {
	if _, selected := p.NodeSelector[hostnameLabel]; selected || p.Owner.Kind == "DaemonSet" || p.Owner.Kind == "Node" {
		return true
	}
	// A node has to match only one of the terms, so all of them have to name the same node.
	terms := p.constraints().NodeAffinity
	if len(terms) == 0 {
		return false
	}
	node := terms[0].onlyNode()
	return node != "" && !slices.ContainsFunc(terms[1:], func(t NodeSelectorTerm) bool { return t.onlyNode() != node })
}

// onlyNode returns the one name or hostname that the term admits, or "" if it may admit several.
func (t NodeSelectorTerm) onlyNode() string {
	return cmp.Or(onlyValue(t.MatchFields, NodeNameField), onlyValue(t.MatchExpressions, hostnameLabel))
}

func onlyValue(requirements []Requirement, key string) string {
	for _, r := range requirements {
		if r.Key == key && r.Operator == SelectorIn && len(r.Values) == 1 {
			return r.Values[0]
		}
	}
	return ""
}

// CompareSparingPinned is a ready-made [Evaluator.Compare] that spares pods which are tied to their
// node. Suppose that a node runs a DaemonSet's pod and a Deployment's pod of the same priority, and
// that either would make room. Then the Deployment's pod is evicted, because it can run elsewhere.
//
// At equal priority, a victim with a [Pod.Pinned] pod is more important than one without. In all else
// it is [CompareImportance]. It decides only between the victims of one node, in the reprieve and in a
// gang's plan. Add [FewestPinned] to the orders too, for the choice between nodes and for [VictimsBest].
func CompareSparingPinned(a, b *Victim) int {
	if a.Priority == b.Priority {
		if c := cmp.Compare(min(countPinned(a.Pods...), 1), min(countPinned(b.Pods...), 1)); c != 0 {
			return c
		}
	}
	return CompareImportance(a, b)
}

// FewestPinned prefers the candidate with the fewest [Pod.Pinned] pods among its victims. It is not
// among [DefaultOrders]. Put it just before [LatestStart], where it decides between candidates that
// are equal in PDB violations, priorities and the number of pods.
//
// With the reprieve it only chooses between nodes, so set [CompareSparingPinned] too. With
// [VictimsBest] it also chooses the victims on a node.
var FewestPinned = Order{"fewest pinned pods", comparePinned}

func comparePinned(a, b *Candidate) int { return by(score.ByPinned, a, b) }

func countPinned(pods ...*Pod) (n int64) {
	for _, p := range pods {
		if p.Pinned() {
			n++
		}
	}
	return n
}
