package scenario

import (
	"strings"

	"example.com/preemption"
)

// constraints takes the words of a pod's affinity and topology spread, nil if there are none.
func (f *fields) constraints() *preemption.Constraints {
	before := len(f.args)
	c := &preemption.Constraints{
		NodeAffinity:    each(f, "node-affinity", (*fields).nodeTerm),
		PodAffinity:     each(f, "pod-affinity", (*fields).podTerm),
		PodAntiAffinity: each(f, "anti-affinity", (*fields).podTerm),
		TopologySpread:  each(f, "topology-spread", (*fields).spread),
	}
	if len(f.args) == before {
		return nil
	}
	return c
}

// each reads the nested arguments of every value of a key.
func each[T any](f *fields, key string, read func(*fields) T) []T {
	var list []T
	for _, s := range f.all(key) {
		sub := f.nested(key, s)
		list = append(list, read(sub))
		f.adopt(sub)
	}
	return list
}

func (f *fields) nodeTerm() preemption.NodeSelectorTerm {
	return preemption.NodeSelectorTerm{MatchExpressions: f.requirements("expr"), MatchFields: f.requirements("field")}
}

func (f *fields) podTerm() preemption.PodAffinityTerm {
	t := preemption.PodAffinityTerm{TopologyKey: f.text("topology"), Namespaces: f.list("namespaces")}
	for _, s := range each(f, "namespace-selector", (*fields).labelSelector) {
		t.NamespaceSelector = s
	}
	t.Selector = f.labelSelector()
	return t
}

func (f *fields) spread() preemption.TopologySpreadConstraint {
	c := preemption.TopologySpreadConstraint{
		TopologyKey: f.text("topology"), MaxSkew: int32(f.number("max-skew", 32)),
		MinDomains: int32(f.number("min-domains", 32)), MatchLabelKeys: f.list("label-keys"),
		NodeAffinityPolicy: preemption.InclusionPolicy(f.text("affinity-policy")),
		NodeTaintsPolicy:   preemption.InclusionPolicy(f.text("taints-policy")),
	}
	c.Selector = f.labelSelector()
	return c
}

// requirements takes every key=(KEY OPERATOR VALUE,…).
func (f *fields) requirements(key string) []preemption.Requirement {
	var list []preemption.Requirement
	for _, e := range f.all(key) {
		words := strings.Fields(e)
		if len(words) < 2 || len(words) > 3 {
			f.fail("%s=(%s): want (KEY OPERATOR) or (KEY OPERATOR VALUE,VALUE)", key, e)
			continue
		}
		r := preemption.Requirement{Key: words[0], Operator: preemption.SelectorOperator(words[1])}
		if len(words) == 3 {
			r.Values = strings.Split(words[2], ",")
		}
		list = append(list, r)
	}
	return list
}

// namespace reads "namespace NAME KEY=VALUE …".
func (l *line) namespace() (*preemption.Namespace, error) {
	f := l.fields()
	n := &preemption.Namespace{Name: f.word("the namespace's name"), Labels: map[string]string{}}
	for _, a := range f.rest() {
		n.Labels[a.key] = a.value
	}
	return n, f.done()
}
