package preemption

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
)

// Constraints are the required affinity and topology spread of a [Pod]. Preferences never
// affect preemption, so they are not stated. A nil *Constraints has none.
//
// Of a bound pod only PodAntiAffinity matters to other pods. Of a nominated one TopologySpread does too: a pod
// keeps out of a domain where that nominee would have to evict it.
type Constraints struct {
	// NodeAffinity admits the nodes that match one of its terms; without terms, all nodes.
	NodeAffinity []NodeSelectorTerm
	// PodAffinity requires, in the node's domain of each term, a pod that matches all terms.
	PodAffinity []PodAffinityTerm
	// PodAntiAffinity keeps the pod and those that match a term in different domains.
	PodAntiAffinity []PodAffinityTerm
	// TopologySpread holds the constraints whose whenUnsatisfiable is DoNotSchedule.
	TopologySpread []TopologySpreadConstraint
}

// A NodeSelectorTerm matches the nodes that meet all its requirements. As in Kubernetes, a term
// matches no node if it is empty or has a value that cannot be parsed, such as Gt "7.5".
type NodeSelectorTerm struct {
	// MatchExpressions test the node's labels. They may also use [SelectorGt] and [SelectorLt].
	MatchExpressions []Requirement
	// MatchFields test [NodeNameField] against one name, with [SelectorIn] or [SelectorNotIn].
	MatchFields []Requirement
}

// NodeNameField is the only key of [NodeSelectorTerm.MatchFields].
const NodeNameField = "metadata.name"

// Operators that only a [NodeSelectorTerm] may use. Each takes one value.
const (
	SelectorGt SelectorOperator = "Gt" // the label is an integer above the value
	SelectorLt SelectorOperator = "Lt" // the label is an integer below the value
)

// A PodAffinityTerm selects pods, and the node label whose values form the domains.
//
// The API server merges a term's matchLabelKeys and mismatchLabelKeys into its selector when it
// creates the pod, so they have no field here.
type PodAffinityTerm struct {
	TopologyKey string
	// Selector matches no pod if it is nil, and every pod if it is empty.
	Selector *Selector
	// The term covers the namespaces that are listed or selected. With neither field it covers
	// the namespace of its own pod. A NamespaceSelector that is not empty needs the labels of
	// namespaces; see [NamespaceView].
	Namespaces        []string
	NamespaceSelector *Selector
}

// A TopologySpreadConstraint limits how unevenly the matching pods of the pod's namespace may be
// spread over the values of a node label.
type TopologySpreadConstraint struct {
	TopologyKey string
	// MaxSkew is how many more pods a domain may have than the emptiest one: at least 1.
	MaxSkew int32
	// Selector matches no pod if it is nil. For an empty one see [PodTopologySpread].
	Selector *Selector
	// MatchLabelKeys narrows Selector to pods that share this pod's values of these labels.
	MatchLabelKeys []string
	// With fewer domains than MinDomains the emptiest one is taken to have no pods. Zero is 1.
	MinDomains int32
	// NodeAffinityPolicy says whether nodes count that the pod's node selector or node affinity
	// rejects. The default is [PolicyHonor]: they do not.
	NodeAffinityPolicy InclusionPolicy
	// NodeTaintsPolicy says whether nodes count whose taints the pod does not tolerate. The
	// default is [PolicyIgnore]: they do.
	NodeTaintsPolicy InclusionPolicy
}

// An InclusionPolicy says whether a topology spread leaves out nodes that the pod cannot use.
// The empty string is the field's default.
type InclusionPolicy string

// The values of [InclusionPolicy].
const (
	PolicyHonor  InclusionPolicy = "Honor"  // such nodes are left out
	PolicyIgnore InclusionPolicy = "Ignore" // they count
)

// A Namespace holds the labels that a [PodAffinityTerm.NamespaceSelector] is tested against.
type Namespace struct {
	Name   string
	Labels map[string]string
}

// noConstraints stands in for a nil pointer. Nothing writes to it.
var noConstraints Constraints

func (p *Pod) constraints() *Constraints {
	if p.Constraints == nil {
		return &noConstraints
	}
	return p.Constraints
}

func (c *Constraints) equal(o *Constraints) bool {
	return c == o || c != nil && o != nil && reflect.DeepEqual(c, o)
}

// sameConstraints reports whether two pods demand the same of nodes and of other pods.
func sameConstraints(a, b *Pod) bool {
	return sameNodeRules(a, b) && a.Constraints.equal(b.Constraints)
}

// sameNodeRules reports whether two pods select the same nodes and tolerate the same taints. [Pod.Unjudged] is no such rule,
// because it refuses all nodes alike, and only under some filters.
func sameNodeRules(a, b *Pod) bool {
	return sameNodeSelection(a, b) && slices.Equal(a.Tolerations, b.Tolerations)
}

// sameNodeSelection is asked about most pods of a queue or a pool, for which reflect.DeepEqual is too slow.
func sameNodeSelection(a, b *Pod) bool {
	same := func(x, y Requirement) bool {
		return x.Key == y.Key && x.Operator == y.Operator && slices.Equal(x.Values, y.Values)
	}
	sameTerm := func(x, y NodeSelectorTerm) bool {
		return slices.EqualFunc(x.MatchExpressions, y.MatchExpressions, same) && slices.EqualFunc(x.MatchFields, y.MatchFields, same)
	}
	return (len(a.NodeSelector)+len(b.NodeSelector) == 0 || maps.Equal(a.NodeSelector, b.NodeSelector)) &&
		slices.EqualFunc(a.constraints().NodeAffinity, b.constraints().NodeAffinity, sameTerm)
}

// Validate returns an error that names the first field which the Kubernetes API would reject.
func (c *Constraints) Validate() error {
	if c == nil {
		return nil
	}
	if err := validateEach("nodeAffinity", c.NodeAffinity, NodeSelectorTerm.validate); err != nil {
		return err
	}
	if err := validateEach("podAffinity", c.PodAffinity, PodAffinityTerm.validate); err != nil {
		return err
	}
	if err := validateEach("podAntiAffinity", c.PodAntiAffinity, PodAffinityTerm.validate); err != nil {
		return err
	}
	return validateEach("topologySpread", c.TopologySpread, TopologySpreadConstraint.validate)
}

func validateEach[T any](field string, list []T, validate func(T) error) error {
	for i, x := range list {
		if err := validate(x); err != nil {
			return fmt.Errorf("%s[%d]: %w", field, i, err)
		}
	}
	return nil
}

func (t NodeSelectorTerm) validate() error {
	if err := validateEach("matchExpressions", t.MatchExpressions, validateNodeRequirement); err != nil {
		return err
	}
	return validateEach("matchFields", t.MatchFields, func(r Requirement) error {
		if r.Key != NodeNameField || r.Operator != SelectorIn && r.Operator != SelectorNotIn || len(r.Values) != 1 {
			return fmt.Errorf("%s %s %q: want the key %s, In or NotIn, and one value", r.Key, r.Operator, r.Values, NodeNameField)
		}
		return nil
	})
}

// validateNodeRequirement does not look into values: API servers hold pods with malformed ones.
func validateNodeRequirement(r Requirement) error {
	switch r.Operator {
	case SelectorGt, SelectorLt:
		if len(r.Values) != 1 {
			return fmt.Errorf("operator %s takes one value", r.Operator)
		}
		r.Operator = SelectorIn
	case SelectorIn, SelectorNotIn, SelectorExists, SelectorDoesNotExist:
	default:
		return fmt.Errorf("unknown operator %q: want In, NotIn, Exists, DoesNotExist, Gt or Lt", r.Operator)
	}
	if len(r.Values) > 0 {
		r.Values = []string{""}
	}
	return r.validate()
}

func (t PodAffinityTerm) validate() error {
	if err := t.NamespaceSelector.Validate(); err != nil {
		return fmt.Errorf("namespaceSelector: %w", err)
	}
	if t.TopologyKey != "" && !isLabelKey(t.TopologyKey) { // the API server accepts any for a spread
		return fmt.Errorf("topologyKey: %q is not a valid label key", t.TopologyKey)
	}
	return validateTopology(t.TopologyKey, t.Selector)
}

func (c TopologySpreadConstraint) validate() error {
	known := func(p InclusionPolicy) bool { return p == "" || p == PolicyHonor || p == PolicyIgnore }
	switch {
	case c.MaxSkew < 1:
		return fmt.Errorf("maxSkew is %d: want at least 1", c.MaxSkew)
	case c.MinDomains < 0:
		return fmt.Errorf("minDomains is %d: want at least 1", c.MinDomains)
	case !known(c.NodeAffinityPolicy):
		return fmt.Errorf("nodeAffinityPolicy is %q: want Honor or Ignore", c.NodeAffinityPolicy)
	case !known(c.NodeTaintsPolicy):
		return fmt.Errorf("nodeTaintsPolicy is %q: want Honor or Ignore", c.NodeTaintsPolicy)
	}
	for i, key := range c.MatchLabelKeys {
		if !isLabelKey(key) {
			return fmt.Errorf("matchLabelKeys[%d]: %q is not a valid label key", i, key)
		}
	}
	return validateTopology(c.TopologyKey, c.Selector)
}

func validateTopology(key string, s *Selector) error {
	if key == "" {
		return errors.New("topologyKey is empty: name a node label")
	}
	if err := s.Validate(); err != nil {
		return fmt.Errorf("selector: %w", err)
	}
	return nil
}

func (c *Constraints) clone() *Constraints {
	if c == nil {
		return nil
	}
	podTerm := func(t PodAffinityTerm) PodAffinityTerm {
		return PodAffinityTerm{t.TopologyKey, t.Selector.clone(), slices.Clone(t.Namespaces), t.NamespaceSelector.clone()}
	}
	return &Constraints{
		NodeAffinity: cloneEach(c.NodeAffinity, func(t NodeSelectorTerm) NodeSelectorTerm {
			return NodeSelectorTerm{cloneRequirements(t.MatchExpressions), cloneRequirements(t.MatchFields)}
		}),
		PodAffinity:     cloneEach(c.PodAffinity, podTerm),
		PodAntiAffinity: cloneEach(c.PodAntiAffinity, podTerm),
		TopologySpread: cloneEach(c.TopologySpread, func(s TopologySpreadConstraint) TopologySpreadConstraint {
			s.Selector, s.MatchLabelKeys = s.Selector.clone(), slices.Clone(s.MatchLabelKeys)
			return s
		}),
	}
}

func (s *Selector) clone() *Selector {
	if s == nil {
		return nil
	}
	return &Selector{maps.Clone(s.MatchLabels), cloneRequirements(s.MatchExpressions)}
}

func cloneRequirements(list []Requirement) []Requirement {
	return cloneEach(list, func(r Requirement) Requirement { return Requirement{r.Key, r.Operator, slices.Clone(r.Values)} })
}

func cloneEach[T any](list []T, clone func(T) T) []T {
	copies := slices.Clone(list)
	for i, x := range copies {
		copies[i] = clone(x)
	}
	return copies
}
