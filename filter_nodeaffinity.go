package preemption

import (
	"slices"
	"strconv"
)

// NodeSelector returns the filter that rejects nodes which do not match the pod's node selector
// and required node affinity. It is kube-scheduler's NodeAffinity, and has that name.
//
// If every term of the affinity names its node in MatchFields, kube-scheduler excludes the other
// nodes before it runs any filter. [All] and the [Evaluator] report them in the same way, wherever
// this filter stands in the list.
func NodeSelector() Filter {
	f := nodeRule(nodeAffinityName, "node(s) didn't match Pod's node affinity/selector", unselected)
	f.preFilter = namedNodes
	return f
}

const (
	nodeAffinityName    = "NodeAffinity"
	reasonNamesConflict = "pod affinity terms conflict"
)

func unselected(preemptor *Pod, node *Node) bool {
	if len(preemptor.NodeSelector) > 0 {
		if want := (Selector{MatchLabels: preemptor.NodeSelector}); !want.matches(node.Labels) {
			return true
		}
	}
	terms := preemptor.constraints().NodeAffinity
	for i := range terms {
		if terms[i].matches(node) {
			return false
		}
	}
	return len(terms) > 0
}

func (t *NodeSelectorTerm) matches(node *Node) bool {
	for _, r := range t.MatchFields {
		if slices.Contains(r.Values, node.Name) != (r.Operator == SelectorIn) {
			return false
		}
	}
	for i := range t.MatchExpressions {
		if !t.MatchExpressions[i].matchesNode(node.Labels) {
			return false
		}
	}
	return len(t.MatchFields)+len(t.MatchExpressions) > 0
}

func (r *Requirement) matchesNode(labels map[string]string) bool {
	if r.Operator != SelectorGt && r.Operator != SelectorLt {
		s := Selector{MatchExpressions: []Requirement{*r}}
		return s.matches(labels) && r.wellFormed()
	}
	have, err := strconv.ParseInt(labels[r.Key], 10, 64)
	if err != nil || len(r.Values) != 1 || !r.wellFormed() {
		return false
	}
	bound, err := strconv.ParseInt(r.Values[0], 10, 64)
	return err == nil && have != bound && (have > bound) == (r.Operator == SelectorGt)
}

// wellFormed reports whether all values could be those of a label, which "-1" cannot.
func (r *Requirement) wellFormed() bool {
	return !slices.ContainsFunc(r.Values, func(v string) bool { return !isLabelValue(v) })
}

// namedNodes returns the rule that excludes the nodes which no term names, or nil if some term
// names none.
func namedNodes(preemptor *Pod, view View) Prepared {
	terms := preemptor.constraints().NodeAffinity
	if len(terms) == 0 {
		return nil
	}
	var names []string
	for _, t := range terms {
		var wanted []string
		for _, r := range t.MatchFields {
			if r.Operator == SelectorIn {
				wanted = append(wanted, r.Values...)
			}
		}
		switch wanted = slices.Compact(wanted); len(wanted) {
		case 0:
			return nil
		case 1:
			names = append(names, wanted[0])
		}
	}
	reason := reasonNamesConflict
	if len(names) > 0 {
		// The nominated node goes through the filters in any case.
		reason, names = "node(s) didn't satisfy plugin(s) [NodeAffinity]", append(names, nominationIn(view, preemptor))
	}
	unnamed := func(_ *Pod, node *Node) bool { return !slices.Contains(names, node.Name) }
	return preparedNodeFilter{nodeRule(nodeAffinityName, reason, unnamed), preemptor}
}

// nominationIn returns the name of the pod's nominated node: what a cluster knows of it, or else
// what the pod says.
func nominationIn(view View, p *Pod) string {
	if c, ok := view.(interface{ nominationOf(*Pod) string }); ok {
		return c.nominationOf(p)
	}
	return p.NominatedNode
}
