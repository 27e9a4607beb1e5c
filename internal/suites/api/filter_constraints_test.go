package api_test

import (
	"cmp"
	"fmt"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/waiting"
)

// countingView counts some nominees as bound, as the view of Evaluator.CountNominees does.
type countingView struct {
	preemption.View
	waiting.Counted[*preemption.Pod]
}

func zonedNode(name, zone string, gpus int64) *preemption.Node {
	n := gpuNode(name, gpus)
	n.Labels = map[string]string{"zone": zone}
	return n
}

// beginAmong begins a dry run of the default filters on a node. All nominees among the pods are counted.
func beginAmong(t *testing.T, p *preemption.Pod, node string, pods []*preemption.Pod) (preemption.DryRun, *preemption.Cluster) {
	t.Helper()
	s := preemption.ClusterState{Pods: pods}
	s.Nodes = []*preemption.Node{zonedNode("a1", "a", 0), zonedNode("a2", "a", 0), zonedNode("b", "b", 0), zonedNode("blank", "", 0), gpuNode("bare", 0)}
	s.Nodes[0].Labels = map[string]string{"zone": "a", "host": "a1", "generation": "8"}
	c, counted := fixture.NewCluster(t, s), waiting.Counted[*preemption.Pod]{}
	for _, pod := range pods {
		counted[pod] = pod.NominatedNode != ""
	}
	prepared, err := preemption.All(preemption.DefaultFilters()...).Prepare(p, countingView{c, counted})
	if err != nil {
		t.Fatal(err)
	}
	run, err := prepared.Begin(c.Node(node))
	if err != nil {
		t.Fatal(err)
	}
	return run, c
}

// The preemptor is a pod of the app web that wants port 80. Pods are added first, and removed after that.
func TestCauseOfARefusal(t *testing.T) {
	type pods = []*preemption.Pod
	type terms = []preemption.PodAffinityTerm
	web := func(namespace, name, node, nominated string) *preemption.Pod {
		return &preemption.Pod{Namespace: namespace, Name: name, NodeName: node, NominatedNode: nominated, Labels: map[string]string{"app": "web"}}
	}
	byZone, byHost, inTwoNamespaces := antiAffinityTo("web"), antiAffinityTo("web"), antiAffinityTo("web")
	byHost.TopologyKey, inTwoNamespaces.Namespaces = "host", []string{"y", "x"}
	avoids, joins := preemption.Constraints{PodAntiAffinity: terms{inTwoNamespaces}}, preemption.Constraints{PodAffinity: terms{byZone}}
	spreads := preemption.Constraints{TopologySpread: []preemption.TopologySpreadConstraint{{TopologyKey: "zone", MaxSkew: 1, Selector: byZone.Selector}}}
	first, second, third := web("x", "b", "a2", ""), web("x", "c", "a2", ""), web("y", "a", "a2", "")
	onBlank, onBare, newcomer := web("x", "p", "blank", ""), web("x", "q", "bare", ""), web("x", "newcomer", "", "a1")
	sibling, running, leaving := web("", "sibling", "", "a2"), web("", "running", "a1", ""), web("", "leaving", "a1", "")
	leaving.Termination = preemption.TerminatingOther
	guard := &preemption.Pod{Name: "guard", NodeName: "a1", Constraints: &preemption.Constraints{PodAntiAffinity: terms{byZone, byHost}}}
	holder := &preemption.Pod{Name: "holder", NodeName: "a1", HostPorts: []preemption.HostPort{{Port: 22}, {Port: 80}}}
	inZoneA := func(kind preemption.CauseKind, p *preemption.Pod) preemption.Cause {
		return preemption.Cause{Kind: kind, Pod: p, TopologyKey: "zone", Domain: "a"}
	}
	avoided := func(p *preemption.Pod) preemption.Cause { return inZoneA(preemption.CauseAntiAffinity, p) }
	skewed := func(skew int, nominee *preemption.Pod) preemption.Cause {
		return preemption.Cause{Kind: preemption.CauseSkew, Pod: nominee, TopologyKey: "zone", Domain: "a", Skew: skew, MaxSkew: 1}
	}
	for _, tt := range []struct {
		name, node           string
		constraints          preemption.Constraints
		there, added, remove pods
		want                 preemption.Cause // The zero value means that the preemptor fits.
	}{
		{name: "a host port", node: "a1", there: pods{holder}, want: preemption.Cause{Kind: preemption.CauseHostPort, Pod: holder, Port: holder.HostPorts[1]}},
		{name: "a missing label", node: "bare", constraints: joins, want: preemption.Cause{Kind: preemption.CauseMissingLabel, TopologyKey: "zone"}},
		{name: "the first pod by namespace and name", node: "a1", constraints: avoids, there: pods{third, second, first}, want: avoided(first)},
		{name: "not a removed pod", node: "a1", constraints: avoids, there: pods{first, second}, remove: pods{first}, want: avoided(second)},
		{name: "not a nominee that has left", node: "a1", constraints: avoids, there: pods{first}, added: pods{newcomer}, remove: pods{newcomer}, want: avoided(first)},
		{name: "the preemptor's own terms come first", node: "a1", constraints: avoids, there: pods{first}, added: pods{guard}, want: avoided(first)},
		{name: "the first key of another pod's terms", node: "a1", there: pods{guard},
			want: preemption.Cause{Kind: preemption.CauseExistingAntiAffinity, Pod: guard, TopologyKey: "host", Domain: "a1"}},
		{name: "not a key that the node lacks", node: "a2", there: pods{guard}, want: inZoneA(preemption.CauseExistingAntiAffinity, guard)},
		{name: "no label is not the empty label of a bound pod", node: "bare", constraints: avoids, there: pods{onBlank}},
		{name: "no label is not the empty label of an added pod", node: "bare", constraints: avoids, added: pods{onBlank}},
		{name: "an empty label is not a missing one", node: "blank", constraints: avoids, added: pods{onBare}},
		{name: "a nominee has chosen another zone", node: "b", constraints: joins, there: pods{sibling},
			want: preemption.Cause{Kind: preemption.CauseAffinity, Pod: sibling, TopologyKey: "zone", Domain: "b"}},
		{name: "a nominee without a zone has chosen none", node: "b", constraints: joins, there: pods{web("", "sibling", "", "bare")}},
		{name: "a nominee that the affinity does not select has chosen none", node: "b", constraints: joins, there: pods{newcomer}},
		{name: "only a nominee causes the skew", node: "a1", constraints: spreads, there: pods{sibling}, want: skewed(2, sibling)},
		{name: "not a nominee that the spread does not select", node: "a1", constraints: spreads, there: pods{sibling, web("x", "stranger", "", "a2")}, want: skewed(2, sibling)},
		{name: "not a nominee if bound pods cause the skew", node: "a1", constraints: spreads, there: pods{sibling, running}, want: skewed(3, nil)},
		{name: "a terminating pod never counted", node: "a1", constraints: spreads, there: pods{sibling, leaving}, remove: pods{leaving}, want: skewed(2, sibling)},
	} {
		t.Run(tt.name, func(t *testing.T) {
			p := web("", "preemptor", "", "")
			p.Constraints, p.HostPorts = &tt.constraints, []preemption.HostPort{{Port: 80}}
			run, c := beginAmong(t, p, tt.node, tt.there)
			move := func(pods pods, step func(*preemption.Pod, *preemption.Node) error) {
				for _, pod := range pods {
					if err := step(pod, c.Node(cmp.Or(pod.NodeName, pod.NominatedNode))); err != nil {
						t.Fatal(err)
					}
				}
			}
			move(tt.added, run.Add)
			move(tt.remove, run.Remove)
			status, err := run.Fits()
			if got := run.(preemption.CauseReporter).Cause(); err != nil || got != tt.want || status.Fits() != (tt.want.Kind == preemption.CauseNone) {
				t.Errorf("the status is %v, %v, because %q; want the cause %q", status, err, got, tt.want)
			}
		})
	}
}

// The node a1 has the label generation=8.
func TestWhichNodeAffinityMatches(t *testing.T) {
	for _, tt := range []struct {
		name, key string
		operator  preemption.SelectorOperator
		values    []string
		want      bool
	}{
		{"two bounds", "generation", preemption.SelectorGt, []string{"6", "7"}, false},
		{"a bound that is no label value", "generation", preemption.SelectorGt, []string{"-1"}, false},
		{"an excluded value that is no label value", "generation", preemption.SelectorNotIn, []string{"-1"}, false},
		{"the node is named", preemption.NodeNameField, preemption.SelectorIn, []string{"a1"}, true},
		{"another node is excluded", preemption.NodeNameField, preemption.SelectorNotIn, []string{"b"}, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			required := []preemption.Requirement{{Key: tt.key, Operator: tt.operator, Values: tt.values}}
			c := &preemption.Constraints{NodeAffinity: []preemption.NodeSelectorTerm{{MatchExpressions: required}}}
			if tt.key == preemption.NodeNameField {
				c.NodeAffinity[0] = preemption.NodeSelectorTerm{MatchFields: required}
				c.TopologySpread = []preemption.TopologySpreadConstraint{{TopologyKey: "zone", MaxSkew: 1}} // A spread reads the term too.
			}
			run, _ := beginAmong(t, &preemption.Pod{Name: "p", Constraints: c}, "a1", nil)
			if status, err := run.Fits(); err != nil || status.Fits() != tt.want {
				t.Errorf("the status is %v, %v; want a match: %t", status, err, tt.want)
			}
		})
	}
}

// spreadCase returns two zones of one node each, of which b is cordoned, and a noisy preemptor that is spread over them.
func spreadCase(selector *preemption.Selector, pods ...*preemption.Pod) (preemption.ClusterState, *preemption.Gang) {
	s := preemption.ClusterState{Release: preemption.Release137, Pods: pods, Nodes: []*preemption.Node{zonedNode("a", "a", 1), zonedNode("b", "b", 1)}}
	s.Nodes[1].Unschedulable = true
	g := gangOfGPUs(1)
	g.Members[0].Labels = map[string]string{"app": "noisy"}
	g.Members[0].Constraints = &preemption.Constraints{TopologySpread: []preemption.TopologySpreadConstraint{{TopologyKey: "zone", MaxSkew: 1, Selector: selector}}}
	return s, g
}

// A group can bring pods back to the emptiest zone, and so turn a refusal into a fit.
func TestASpreadOverAGroupIsNotMonotone(t *testing.T) {
	member, single := noisyPod("a", 1), noisyPod("a", 1)
	member.Name, member.UID, member.Group = "member", "member", "job"
	s, g := spreadCase(antiAffinityTo("noisy").Selector, member, single)
	prepared, err := preemption.PodTopologySpread().Prepare(g.Members[0], bareView{fixture.NewCluster(t, s)})
	if err != nil || prepared.(preemption.MonotoneFilter).Monotone() {
		t.Errorf("the filter promises to be monotone, or fails: %v", err)
	}
}

// The terminating pod would be the cheaper victim, but the spread has never counted it.
func TestAWrappedSpreadSubtractsNoTerminatingPod(t *testing.T) {
	leaving := noisyPod("a", 0)
	leaving.Name, leaving.UID, leaving.Termination = "leaving", "leaving", preemption.TerminatingOther
	s, g := spreadCase(antiAffinityTo("noisy").Selector, leaving, noisyPod("a", 1))
	e := &preemption.Evaluator{Victims: preemption.VictimsBest, Filters: calls{}.of(preemption.DefaultFilters()...)}
	if r := mustPreempt(t, e, fixture.NewCluster(t, s), g.Members[0]); fmt.Sprint(r.Delete) != "[/noisy]" {
		t.Errorf("the victims are %v, want the running pod", r.Delete)
	}
}

func TestAGangsEmptySpreadSelectorCountsAnotherNominee(t *testing.T) {
	s, g := spreadCase(&preemption.Selector{}, &preemption.Pod{Name: "nominee", Priority: 200, NominatedNode: "a"})
	if r := planGang(t, new(preemption.Evaluator), fixture.NewCluster(t, s), g, nil); r.Outcome != preemption.OutcomeUnhelpful {
		t.Errorf("want no node for the member:\n%s", r.Explain())
	}
}
