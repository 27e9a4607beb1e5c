package golden

import "slices"

// A Namespace has the labels that namespace selectors test.
type Namespace struct {
	Name   string            `json:"name"`
	Labels map[string]string `json:"labels"`
}

// Affinity is the required part of a PodSpec's affinity, in the same JSON.
type Affinity struct {
	Node    *NodeAffinity `json:"nodeAffinity,omitempty"`
	Pod     *PodAffinity  `json:"podAffinity,omitempty"`
	AntiPod *PodAffinity  `json:"podAntiAffinity,omitempty"`
}

// NodeAffinity is a PodSpec's nodeAffinity.
type NodeAffinity struct {
	Required *NodeSelector `json:"requiredDuringSchedulingIgnoredDuringExecution,omitempty"`
}

// A NodeSelector matches the nodes that one of its terms matches.
type NodeSelector struct {
	Terms []NodeTerm `json:"nodeSelectorTerms"`
}

// A NodeTerm is a term of a NodeSelector.
type NodeTerm struct {
	MatchExpressions []Requirement `json:"matchExpressions,omitzero"`
	MatchFields      []Requirement `json:"matchFields,omitzero"`
}

// PodAffinity is a PodSpec's podAffinity or podAntiAffinity.
type PodAffinity struct {
	Required []PodTerm `json:"requiredDuringSchedulingIgnoredDuringExecution,omitzero"`
}

// A PodTerm is a term of a PodAffinity.
type PodTerm struct {
	TopologyKey       string    `json:"topologyKey"`
	Selector          *Selector `json:"labelSelector,omitempty"`
	Namespaces        []string  `json:"namespaces,omitzero"`
	NamespaceSelector *Selector `json:"namespaceSelector,omitempty"`
}

// A SpreadConstraint is one of a PodSpec's topologySpreadConstraints.
type SpreadConstraint struct {
	MaxSkew            int32     `json:"maxSkew"`
	TopologyKey        string    `json:"topologyKey"`
	WhenUnsatisfiable  string    `json:"whenUnsatisfiable"`
	Selector           *Selector `json:"labelSelector,omitempty"`
	MinDomains         int32     `json:"minDomains,omitempty"`
	NodeAffinityPolicy string    `json:"nodeAffinityPolicy,omitempty"`
	NodeTaintsPolicy   string    `json:"nodeTaintsPolicy,omitempty"`
	MatchLabelKeys     []string  `json:"matchLabelKeys,omitzero"`
}

// DoNotSchedule is the value of [SpreadConstraint.WhenUnsatisfiable] that makes it a filter.
const DoNotSchedule = "DoNotSchedule"

// HasConstraints reports whether a pod of the case has affinity or topology spread.
func (c *Case) HasConstraints() bool {
	constrained := func(p Pod) bool { return p.Affinity != nil || len(p.Spread) > 0 }
	return constrained(c.Preemptor) || slices.ContainsFunc(c.Pods, constrained)
}
