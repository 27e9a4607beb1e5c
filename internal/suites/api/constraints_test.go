package api_test

import (
	"errors"
	"reflect"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

func antiAffinityTo(app string) preemption.PodAffinityTerm {
	return preemption.PodAffinityTerm{TopologyKey: "zone", Selector: &preemption.Selector{MatchLabels: map[string]string{"app": app}}}
}

func TestCloneSharesNoConstraints(t *testing.T) {
	build := func() *preemption.Pod {
		term := antiAffinityTo("web")
		term.Namespaces = []string{"a"}
		return &preemption.Pod{Name: "p", Constraints: &preemption.Constraints{
			NodeAffinity:    []preemption.NodeSelectorTerm{{MatchFields: []preemption.Requirement{{Values: []string{"n1"}}}}},
			PodAntiAffinity: []preemption.PodAffinityTerm{term},
			TopologySpread:  []preemption.TopologySpreadConstraint{{MatchLabelKeys: []string{"rev"}}},
		}}
	}
	p := build()
	c := p.Clone().Constraints
	c.NodeAffinity[0].MatchFields[0].Values[0] = "changed"
	c.PodAntiAffinity[0].Selector.MatchLabels["app"] = "changed"
	c.PodAntiAffinity[0].Namespaces[0] = "changed"
	c.TopologySpread[0].MatchLabelKeys[0] = "changed"
	if !reflect.DeepEqual(p, build()) {
		t.Errorf("changing a clone changed the pod: %+v", p.Constraints)
	}
}

// bareView has the methods of View and no others.
type bareView struct{ preemption.View }

func TestNamespaceSelectorNeedsLabels(t *testing.T) {
	term := antiAffinityTo("web")
	term.NamespaceSelector = &preemption.Selector{MatchLabels: map[string]string{"team": "a"}}
	selecting := &preemption.Constraints{PodAntiAffinity: []preemption.PodAffinityTerm{term}}
	c, err := preemption.NewCluster(preemption.ClusterState{
		Nodes:      []*preemption.Node{{Name: "n"}},
		Pods:       []*preemption.Pod{{Namespace: "a", Name: "guard", NodeName: "n", Constraints: selecting}},
		Namespaces: []*preemption.Namespace{{Name: "a"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	drawn := &preemption.Constraints{PodAffinity: selecting.PodAntiAffinity}
	for p, want := range map[*preemption.Pod]error{
		{Name: "own-affinity", Constraints: drawn}:                    preemption.ErrNoNamespaces,
		{Name: "own-term", Constraints: selecting}:                    preemption.ErrNoNamespaces,
		{Name: "repelled", Labels: map[string]string{"app": "web"}}:   preemption.ErrNoNamespaces,
		{Name: "unconcerned", Labels: map[string]string{"app": "db"}}: nil,
	} {
		if _, err := preemption.InterPodAffinity().Prepare(p, bareView{c}); !errors.Is(err, want) {
			t.Errorf("%s on a bare view: %v, want %v", p, err, want)
		}
		if _, err := preemption.InterPodAffinity().Prepare(p, c); err != nil {
			t.Errorf("%s on the cluster: %v", p, err)
		}
	}
}

// Up to 1.34 the scheduler marks a victim that is already terminating, and then waits for it.
func TestCommitMarksTerminatingVictims(t *testing.T) {
	for release, want := range map[preemption.Release]preemption.Outcome{
		preemption.Release134: preemption.OutcomeWaiting,
		preemption.Release135: preemption.OutcomePreempt,
	} {
		c, err := preemption.NewCluster(preemption.ClusterState{
			Release: release, AsKubeScheduler: true,
			Nodes: []*preemption.Node{{Name: "n", Allocatable: preemption.Resources{preemption.PodCount: 1}}},
			Pods:  []*preemption.Pod{{Name: "leaving", NodeName: "n", Termination: preemption.TerminatingOther}},
		})
		if err != nil {
			t.Fatal(err)
		}
		e, p := new(preemption.Evaluator), &preemption.Pod{Name: "urgent", Priority: 1}
		r, err := e.Preempt(t.Context(), c, p)
		if err == nil {
			err = c.Commit(r)
		}
		if err == nil {
			r, err = e.Preempt(t.Context(), c, p)
		}
		if err != nil || r.Outcome != want {
			t.Errorf("%v: the second decision is %v, %v; want %v", release, r, err, want)
		}
	}
}

// The cluster keeps one copy of a term that several replicas have. It has to outlast the first of them.
func TestTheLastReplicaStillRepels(t *testing.T) {
	s := preemption.ClusterState{Nodes: []*preemption.Node{{
		Name: "n", Labels: map[string]string{"zone": "a"}, Allocatable: preemption.Resources{preemption.CPU: 4, preemption.PodCount: 110},
	}}}
	for _, name := range []string{"db-0", "db-1"} {
		replica := oneCPU(name, 1)
		replica.NodeName = "n"
		replica.Constraints = &preemption.Constraints{PodAntiAffinity: []preemption.PodAffinityTerm{antiAffinityTo("web")}}
		s.Pods = append(s.Pods, replica)
	}
	c, web := fixture.NewCluster(t, s), oneCPU("web", 10)
	web.Labels = map[string]string{"app": "web"}
	if err := c.RemovePod("", "db-0"); err != nil {
		t.Fatal(err)
	}
	if r := mustPreempt(t, new(preemption.Evaluator), c, web); len(r.Delete) != 1 {
		t.Errorf("the outcome is %v with the victims %v, want db-1 evicted", r.Outcome, r.Delete)
	}
}

func TestInvalidConstraintsAreErrors(t *testing.T) {
	for want, spoil := range map[string]func(*preemption.Constraints){
		"minDomains is -1":         func(c *preemption.Constraints) { c.TopologySpread[0].MinDomains = -1 },
		"nodeAffinityPolicy is":    func(c *preemption.Constraints) { c.TopologySpread[0].NodeAffinityPolicy = "Obey" },
		"matchLabelKeys[0]":        func(c *preemption.Constraints) { c.TopologySpread[0].MatchLabelKeys = []string{"a b"} },
		"namespaceSelector: match": func(c *preemption.Constraints) { c.PodAffinity[0].NamespaceSelector = antiAffinityTo("a b").Selector },
		"metadata.name Exists":     func(c *preemption.Constraints) { c.NodeAffinity[0].MatchFields[0].Operator = preemption.SelectorExists },
		"metadata.name In []":      func(c *preemption.Constraints) { c.NodeAffinity[0].MatchFields[0].Values = nil },
	} {
		t.Run(want, func(t *testing.T) {
			named := preemption.Requirement{Key: preemption.NodeNameField, Operator: preemption.SelectorIn, Values: []string{"n"}}
			p := &preemption.Pod{Name: "p", Constraints: &preemption.Constraints{
				NodeAffinity:   []preemption.NodeSelectorTerm{{MatchFields: []preemption.Requirement{named}}},
				PodAffinity:    []preemption.PodAffinityTerm{antiAffinityTo("web")},
				TopologySpread: []preemption.TopologySpreadConstraint{{TopologyKey: "zone", MaxSkew: 1}},
			}}
			spoil(p.Constraints)
			for _, f := range []preemption.Filter{preemption.PodTopologySpread(), preemption.InterPodAffinity()} {
				if _, err := f.Prepare(p, fixture.BusyNode()); err == nil || !strings.Contains(err.Error(), want) {
					t.Errorf("%s returns the error %v", f.Name(), err)
				}
			}
		})
	}
}
