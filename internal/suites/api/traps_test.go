package api_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// Mistakes that are easy to make are errors, or do what was meant.

// replicas is so many full nodes, each with one pod of app web.
func replicas(n int) preemption.ClusterState {
	var s preemption.ClusterState
	for i := range n {
		name := fmt.Sprint("n", i)
		s.Nodes = append(s.Nodes, &preemption.Node{Name: name, Allocatable: preemption.Resources{preemption.CPU: 1, preemption.PodCount: 9}})
		p := oneCPU(fmt.Sprint("web-", i), 1)
		p.NodeName, p.Labels = name, map[string]string{"app": "web"}
		s.Pods = append(s.Pods, p)
	}
	return s
}

func oneCPU(name string, priority int32) *preemption.Pod {
	return &preemption.Pod{Name: name, UID: name, Priority: priority, Requests: preemption.Resources{preemption.CPU: 1}}
}

func mustPreempt(t *testing.T, e *preemption.Evaluator, c *preemption.Cluster, p *preemption.Pod) *preemption.Result {
	t.Helper()
	r, err := e.Preempt(t.Context(), c, p)
	if err != nil {
		t.Fatal(err)
	}
	x, err := e.Examine(t.Context(), c, p)
	if err != nil || x.Outcome != r.Outcome || fmt.Sprint(x.Delete) != fmt.Sprint(r.Delete) {
		t.Fatalf("Preempt gives %v %v, Examine %+v, %v", r.Outcome, r.Delete, x, err)
	}
	return r
}

func TestPodModifiedInPlaceIsAnError(t *testing.T) {
	changes := map[string]func(*preemption.Pod){
		"priority":       func(p *preemption.Pod) { p.Priority++ },
		"cost":           func(p *preemption.Pod) { p.Cost++ },
		"request":        func(p *preemption.Pod) { p.Requests[preemption.CPU]++ },
		"other resource": func(p *preemption.Pod) { p.Requests = preemption.Resources{"gpu": 1} },
	}
	for name, change := range changes {
		for _, state := range []string{"bound", "grouped", "nominated"} {
			s := replicas(2)
			p := s.Pods[0]
			switch state {
			case "grouped":
				p.Group, s.PodGroups = "g", []*preemption.PodGroup{{Name: "g", DisruptionMode: preemption.DisruptAll}}
			case "nominated":
				p.NodeName, p.NominatedNode = "", "n0"
			}
			c := fixture.NewCluster(t, s)
			if err := c.UpdatePod(p); err != nil {
				t.Errorf("%s, unchanged: %v", state, err)
			}
			change(p)
			for _, update := range []*preemption.Pod{p, p.Clone()} {
				if err := c.UpdatePod(update); err == nil || !strings.Contains(err.Error(), "pass a changed copy") {
					t.Errorf("%s, %s: %v, want an error that says what to do", state, name, err)
				}
			}
		}
	}

	// Of a pod that takes no room nothing has been counted.
	c, p := fixture.NewCluster(t, replicas(1)), oneCPU("pending", 1)
	if err := c.AddPod(p); err != nil {
		t.Fatal(err)
	}
	p.Priority = 5
	if err := c.UpdatePod(p); err != nil {
		t.Error(err)
	}
}

func TestNodeChangedInPlaceTakesEffect(t *testing.T) {
	for _, from := range []preemption.Pod{{}, {NominatedNode: "n0"}, {NodeName: "n0"}, {NodeName: "n0", Group: "g"}} {
		s := replicas(2)
		s.Pods, s.PodGroups = s.Pods[:1], []*preemption.PodGroup{{Name: "g", DisruptionMode: preemption.DisruptAll}}
		p := s.Pods[0]
		p.NodeName, p.NominatedNode, p.Group = from.NodeName, from.NominatedNode, from.Group
		c := fixture.NewCluster(t, s)
		p.NodeName = "n1"
		if err := c.UpdatePod(p); err != nil {
			t.Fatal(err)
		}
		p.NodeName = "nowhere"
		if err := c.UpdatePod(p); err == nil {
			t.Errorf("from %+v: an unknown node passes", from)
		}
		var feasible []string
		for n := range new(preemption.Evaluator).Fitting(t.Context(), c, oneCPU("new", 1)) {
			feasible = append(feasible, n.Name)
		}
		if fmt.Sprint(feasible) != "[n0]" {
			t.Errorf("from %+v: feasible are %v, want n0", from, feasible)
		}
	}
}

func TestSecondCommitKeepsProtections(t *testing.T) {
	pdb, elastic := replicas(3), replicas(3)
	pdb.DisruptionBudgets = []*preemption.PodDisruptionBudget{{Name: "web", Allowed: 1, Selector: &preemption.Selector{MatchLabels: pdb.Pods[0].Labels}}}
	elastic.PodGroups = []*preemption.PodGroup{{Name: "g", DisruptionMode: preemption.DisruptAll, MinCount: 2}}
	for _, p := range elastic.Pods {
		p.Group = "g"
	}
	for name, x := range map[string]struct {
		state  preemption.ClusterState
		policy preemption.BudgetPolicy
		want   error
	}{
		"respected PDB": {pdb, preemption.BudgetsRespected, preemption.ErrStale},
		"soft PDB":      {pdb, preemption.BudgetsAsUpstream, nil},
		"elastic group": {elastic, preemption.BudgetsAsUpstream, preemption.ErrStale},
	} {
		c := fixture.NewCluster(t, x.state)
		on := func(node string) *preemption.Evaluator {
			return &preemption.Evaluator{Budgets: x.policy, Eligible: func(_ *preemption.Pod, _ *preemption.Victim, n *preemption.Node) bool { return n.Name == node }}
		}
		first, second := mustPreempt(t, on("n0"), c, oneCPU("a", 9)), mustPreempt(t, on("n1"), c, oneCPU("b", 9))
		gang, err := on("n2").PreemptGroup(t.Context(), c, &preemption.Gang{Priority: 9, Members: []*preemption.Pod{oneCPU("c", 9)}}, nil)
		if err := errors.Join(err, c.Commit(first)); err != nil {
			t.Fatal(err)
		}
		if err := c.Clone().Commit(second); !errors.Is(err, x.want) {
			t.Errorf("%s: Commit: %v, want %v", name, err, x.want)
		}
		if err := c.CommitGroup(gang); !errors.Is(err, x.want) {
			t.Errorf("%s: CommitGroup: %v, want %v", name, err, x.want)
		}
	}
}

func TestInvalidSelectorSparesAll(t *testing.T) {
	for _, s := range []*preemption.Selector{
		{MatchLabels: map[string]string{"app": "team:train"}},
		{MatchExpressions: []preemption.Requirement{{Key: "app", Operator: "Equals", Values: []string{"web"}}}},
	} {
		e := &preemption.Evaluator{Eligible: preemption.SpareSelected(s)}
		if r := mustPreempt(t, e, fixture.NewCluster(t, replicas(1)), oneCPU("new", 9)); r.Outcome != preemption.OutcomeUnhelpful {
			t.Errorf("%+v: evicts %v", s, r.Delete)
		}
	}
}

func TestDryRunOfACopyOfANode(t *testing.T) {
	s, p := replicas(1), oneCPU("new", 9)
	s.Pods[0].HostPorts = []preemption.HostPort{{Port: 80}}
	p.HostPorts = s.Pods[0].HostPorts
	c, node := fixture.NewCluster(t, s), *s.Nodes[0]
	alone := preemption.FilterFunc(func(_ *preemption.Pod, _ *preemption.Node, pods []*preemption.Pod) preemption.Status {
		return preemption.Status{Code: preemption.Code(len(pods))}
	})
	for _, f := range []preemption.Filter{preemption.NodeResources(), preemption.NodePorts(), alone} {
		for _, victimsOn := range []*preemption.Node{&node, s.Nodes[0]} {
			prepared, err := f.Prepare(p, c)
			if err != nil {
				t.Fatal(err)
			}
			run, err := prepared.Begin(&node)
			if err != nil {
				t.Fatal(err)
			}
			got, err := preemption.SelectBestVictimsOnNode(preemption.NodeCase{Preemptor: p, Node: &node, DryRun: run, Victims: preemption.Victims(victimsOn, c, nil)})
			if err != nil || len(got.Victims) != 1 {
				t.Errorf("%s: %+v, %v; want web-0 as the victim", f.Name(), got, err)
			}
		}
	}
}

func TestUnknownPoliciesAreErrors(t *testing.T) {
	c, p := fixture.NewCluster(t, replicas(1)), oneCPU("new", 9)
	for _, e := range []*preemption.Evaluator{{Budgets: 3}, {Victims: 2}} {
		for way, ask := range fixture.BothWays(e) {
			if _, err := ask(t.Context(), c, p); err == nil || !strings.Contains(err.Error(), "unknown") {
				t.Errorf("%s, %+v: %v", way, e, err)
			}
		}
	}
	_, errGang := (&preemption.Evaluator{Budgets: 3}).PreemptGroup(t.Context(), c, &preemption.Gang{Members: []*preemption.Pod{p}}, nil)
	_, errNode := preemption.SelectVictimsOnNode(preemption.NodeCase{Preemptor: p, Node: c.Nodes()[0], BudgetPolicy: 3})
	if errGang == nil || errNode == nil {
		t.Errorf("PreemptGroup: %v; SelectVictimsOnNode: %v; want errors", errGang, errNode)
	}
}

func TestUnknownDisruptionModeIsAnError(t *testing.T) {
	c := fixture.NewCluster(t, replicas(1))
	for _, err := range []error{
		c.SetPodGroup(&preemption.PodGroup{Name: "g", DisruptionMode: 7}),
		c.SetCompositePodGroup(&preemption.CompositePodGroup{Name: "g", DisruptionMode: 7}),
	} {
		if err == nil || !strings.Contains(err.Error(), "unknown disruption mode 7") {
			t.Errorf("got %v", err)
		}
	}
}

func TestPDBWithoutANamespaceGetsAWarning(t *testing.T) {
	for _, test := range []struct {
		pdb      string
		pods     []string // their namespaces
		warnings int
	}{{"", []string{"shop"}, 1}, {"shop", []string{"shop"}, 0}, {"", []string{"shop", ""}, 0}, {"", nil, 0}} {
		s := preemption.ClusterState{DisruptionBudgets: []*preemption.PodDisruptionBudget{{Namespace: test.pdb, Name: "web", Selector: &preemption.Selector{}}}}
		s.AsKubeScheduler = true // any other cluster refuses to evict the PDB's pods
		for _, namespace := range test.pods {
			s.Pods = append(s.Pods, &preemption.Pod{Namespace: namespace, Name: "web"})
		}
		got := fixture.NewCluster(t, s).Warnings()
		if len(got) != test.warnings || len(got) > 0 && !strings.Contains(got[0].Problem, "set its Namespace") {
			t.Errorf("a PDB in %q beside pods in %q: the warnings are %v, want %d", test.pdb, test.pods, got, test.warnings)
		}
	}
}

// Each way to decide either sees the new priority, or returns an error. A raise that protects nothing is no error.
func TestPodRaisedInPlaceIsNotEvictedForALowerOne(t *testing.T) {
	for name, change := range map[string]func(*preemption.ClusterState){
		"a plain pod":  func(*preemption.ClusterState) {},
		"among queues": func(s *preemption.ClusterState) { s.Queues = []*preemption.Queue{{Name: "unused"}} },
		"in a group": func(s *preemption.ClusterState) {
			s.Pods[0].Group, s.PodGroups = "g", []*preemption.PodGroup{{Name: "g", DisruptionMode: preemption.DisruptAll}}
		},
	} {
		for _, raised := range []int32{999, 1000, 5000} {
			s := replicas(1)
			change(&s)
			c, e, urgent := fixture.NewCluster(t, s), new(preemption.Evaluator), oneCPU("urgent", 1000)
			mustPreempt(t, e, c, urgent) // the cluster has now compiled all that it will
			s.Pods[0].Priority = raised
			judge := func(way string, evicts bool, err error) {
				named := err != nil && strings.Contains(err.Error(), "web-0") && strings.Contains(err.Error(), "UpdatePod")
				if evicts != (raised < urgent.Priority) || err != nil && !named {
					t.Errorf("%s raised to %d, %s: evicted: %t, error: %v", name, raised, way, evicts, err)
				}
			}
			for way, decide := range fixture.BothWays(e) {
				r, err := decide(t.Context(), c, urgent)
				judge(way, err == nil && len(r.Delete) > 0, err)
			}
			for _, planner := range []preemption.Planner{preemption.GivenPlacement{}, preemption.BestPlacement{}} {
				r, err := e.PreemptGroup(t.Context(), c, &preemption.Gang{Priority: 1000, Members: []*preemption.Pod{urgent}}, planner)
				judge(fmt.Sprintf("%T", planner), err == nil && len(r.Delete) > 0, err)
			}
		}
	}
}

// A borrower is evicted whatever its priority, so the raise would have protected nothing.
func TestBorrowerRaisedInPlaceIsStillEvicted(t *testing.T) {
	s, urgent := replicas(1), oneCPU("urgent", 1000)
	s.Queues, urgent.Queue = []*preemption.Queue{{Name: "ads", Guarantee: urgent.Requests}}, "ads"
	c := fixture.NewCluster(t, s)
	s.Pods[0].Priority = 5000
	if r := mustPreempt(t, new(preemption.Evaluator), c, urgent); len(r.Delete) != 1 {
		t.Errorf("the outcome is %s, want one victim", r.Outcome)
	}
}

func TestWarningsOfWrongNamesAndUnits(t *testing.T) {
	type amounts = preemption.Resources
	for name, c := range map[string]struct {
		has, requests amounts
		want          string
	}{
		"a wrong name":        {amounts{"cpu": 4000}, amounts{"CPU": 1000}, `pod /web-0: it requests "CPU", but the nodes have "cpu"`},
		"cores":               {amounts{"cpu": 4}, amounts{"cpu": 400}, "node n0: its pods request 400m of cpu, but it has only 4m"},
		"a healthy node":      {amounts{"cpu": 4000}, amounts{"cpu": 4000}, ""},
		"both names exist":    {amounts{"gpu": 1, "GPU": 1}, amounts{"GPU": 1}, ""},
		"most GPUs are lost":  {amounts{"gpu": 1}, amounts{"gpu": 16}, ""},
		"all GPUs are lost":   {amounts{"gpu": 0}, amounts{"gpu": 800}, ""},
		"their name has gone": {amounts{}, amounts{"gpu": 800}, ""},
	} {
		s := replicas(3)
		c.has[preemption.PodCount] = 9
		for i := range s.Nodes {
			s.Nodes[i].Allocatable, s.Pods[i].Requests = c.has, c.requests
		}
		got := fixture.NewCluster(t, s).Warnings()
		if len(got) != min(len(c.want), 1) || !strings.Contains(fmt.Sprint(got), c.want) {
			t.Errorf("%s: the warnings are %v, want %q", name, got, c.want)
		}
	}
}
