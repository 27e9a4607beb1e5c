package api_test

import (
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/library"
)

// What is learnt about the nodes of one pod serves for another with the same node rules, so no difference may be missed.
func TestWhichChangesKeepThePodsNodeRules(t *testing.T) {
	requirement := func(key string) []preemption.Requirement {
		return []preemption.Requirement{{Key: key, Operator: preemption.SelectorIn, Values: []string{"a"}}}
	}
	base := &preemption.Pod{
		NodeSelector: map[string]string{"pool": "gpu"},
		Tolerations:  []preemption.Toleration{{Key: "gpu", Operator: preemption.TolerationExists}},
		Constraints: &preemption.Constraints{NodeAffinity: []preemption.NodeSelectorTerm{
			{MatchExpressions: requirement("zone"), MatchFields: requirement(preemption.NodeNameField)},
		}},
	}
	for name, test := range map[string]struct {
		change func(*preemption.Pod, *preemption.NodeSelectorTerm)
		want   bool
	}{
		"another selector": {func(p *preemption.Pod, _ *preemption.NodeSelectorTerm) { p.NodeSelector["pool"] = "cpu" }, false},
		"no selector":      {func(p *preemption.Pod, _ *preemption.NodeSelectorTerm) { p.NodeSelector = nil }, false},
		"no toleration":    {func(p *preemption.Pod, _ *preemption.NodeSelectorTerm) { p.Tolerations = nil }, false},
		"no affinity":      {func(p *preemption.Pod, _ *preemption.NodeSelectorTerm) { p.Constraints = nil }, false},
		"another key":      {func(_ *preemption.Pod, x *preemption.NodeSelectorTerm) { x.MatchExpressions[0].Key = "rack" }, false},
		"another operator": {func(_ *preemption.Pod, x *preemption.NodeSelectorTerm) {
			x.MatchExpressions[0].Operator = preemption.SelectorNotIn
		}, false},
		"another zone": {func(_ *preemption.Pod, x *preemption.NodeSelectorTerm) { x.MatchExpressions[0].Values[0] = "b" }, false},
		"another node": {func(_ *preemption.Pod, x *preemption.NodeSelectorTerm) { x.MatchFields[0].Values[0] = "b" }, false},
		"a label":      {func(p *preemption.Pod, _ *preemption.NodeSelectorTerm) { p.Labels = map[string]string{"index": "1"} }, true},
		"an anti-affinity": {func(p *preemption.Pod, _ *preemption.NodeSelectorTerm) {
			p.Constraints.PodAntiAffinity = []preemption.PodAffinityTerm{{TopologyKey: "rack"}}
		}, true},
	} {
		changed, rules := base.Clone(), library.Rules
		test.change(changed, &changed.Constraints.NodeAffinity[0])
		if rules.SameNodeRules(base, changed) != test.want || rules.SameNodeRules(changed, base) != test.want {
			t.Errorf("with %s, want the same node rules: %t", name, test.want)
		}
	}
}
