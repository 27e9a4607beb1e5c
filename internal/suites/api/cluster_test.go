package api_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// A node is told by its name.
func TestPodsOnAForeignNode(t *testing.T) {
	cluster, _ := fixture.TwoEach(t)
	if pods := cluster.PodsOn(&preemption.Node{Name: "other"}); pods != nil {
		t.Errorf("PodsOn(other) = %v, want none", pods)
	}
	if pods := cluster.PodsOn(&preemption.Node{Name: "n0"}); len(pods) != 2 {
		t.Errorf("PodsOn(n0) = %v, want two pods", pods)
	}
}

// An empty cluster that nothing has made is as good as one from NewCluster, whatever
// comes first.
func TestZeroCluster(t *testing.T) {
	group := &preemption.PodGroup{Namespace: "ns", Name: "g"}
	node := &preemption.Node{Name: "n"}
	pod := &preemption.Pod{Namespace: "ns", Name: "p", NominatedNode: "n"}
	for name, first := range map[string]func(*preemption.Cluster) (refuses bool, err error){
		"AddNode":    func(c *preemption.Cluster) (bool, error) { return false, c.AddNode(node) },
		"UpdateNode": func(c *preemption.Cluster) (bool, error) { return true, c.UpdateNode(node) },
		"RemoveNode": func(c *preemption.Cluster) (bool, error) { return true, c.RemoveNode("n") },
		"AddPod":     func(c *preemption.Cluster) (bool, error) { return false, c.AddPod(pod) },
		"UpdatePod":  func(c *preemption.Cluster) (bool, error) { return true, c.UpdatePod(pod) },
		"RemovePod":  func(c *preemption.Cluster) (bool, error) { return true, c.RemovePod("ns", "p") },
		"Nominate":   func(c *preemption.Cluster) (bool, error) { return false, c.Nominate(pod, "n") },
		"SetBudget": func(c *preemption.Cluster) (bool, error) {
			return false, c.SetBudget(&preemption.PodDisruptionBudget{Namespace: "ns", Name: "b", Selector: &preemption.Selector{}})
		},
		"RemoveBudget":   func(c *preemption.Cluster) (bool, error) { return true, c.RemoveBudget("ns", "b") },
		"SetPodGroup":    func(c *preemption.Cluster) (bool, error) { return false, c.SetPodGroup(group) },
		"RemovePodGroup": func(c *preemption.Cluster) (bool, error) { return true, c.RemovePodGroup("ns", "g") },
		"SetCompositePodGroup": func(c *preemption.Cluster) (bool, error) {
			return false, c.SetCompositePodGroup(&preemption.CompositePodGroup{Namespace: "ns", Name: "g"})
		},
		"RemoveCompositePodGroup": func(c *preemption.Cluster) (bool, error) { return true, c.RemoveCompositePodGroup("ns", "g") },
		"Clone":                   func(c *preemption.Cluster) (bool, error) { return false, c.Clone().AddNode(node) },
	} {
		c := &preemption.Cluster{}
		if refuses, err := first(c); (err != nil) != refuses {
			t.Errorf("%s first: %v", name, err)
		}
		before := c.State()
		if err := c.AddNode(&preemption.Node{Name: "next"}); err != nil {
			t.Errorf("%s first, then a node: %v", name, err)
		}
		after := c.State()
		after.Nodes = before.Nodes
		if got, want := fmt.Sprint(after), fmt.Sprint(before); got != want {
			t.Errorf("%s first, then a node: %s, want %s", name, got, want)
		}
	}
}

// All that is wrong with a state is said at once.
func TestEveryErrorOfAState(t *testing.T) {
	wrong := preemption.Resources{preemption.PodCount: 1}
	_, err := preemption.NewCluster(preemption.ClusterState{Pods: []*preemption.Pod{{Name: "a", Requests: wrong}, {Name: "b", Requests: wrong}}})
	for _, name := range []string{"pod /a", "pod /b"} {
		if err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%v, want an error about %s", err, name)
		}
	}
}

// What is not there, has no name, or is not known is refused by every update and in every
// list, and changes nothing.
func TestUpdatesOfNothing(t *testing.T) {
	node := &preemption.Node{Name: "n", Allocatable: preemption.Resources{preemption.PodCount: 10}}
	c := fixture.NewCluster(t, preemption.ClusterState{Nodes: []*preemption.Node{node}, Pods: []*preemption.Pod{{Name: "p", NodeName: "n"}}})
	before := c.State()
	for name, err := range map[string]error{
		"the node is nil":                    c.AddNode(nil),
		"the node is nil ":                   c.UpdateNode(nil),
		"the pod is nil":                     c.AddPod(nil),
		"the pod is nil ":                    c.UpdatePod(nil),
		"the pod is nil  ":                   c.Nominate(nil, "n"),
		"the disruption budget is nil":       c.SetBudget(nil),
		"the pod group is nil":               c.SetPodGroup(nil),
		"the composite pod group is nil":     c.SetCompositePodGroup(nil),
		"node without a name":                c.AddNode(&preemption.Node{}),
		"pod without a name":                 c.AddPod(&preemption.Pod{}),
		"disruption budget without a name":   c.SetBudget(&preemption.PodDisruptionBudget{}),
		"pod group without a name":           c.SetPodGroup(&preemption.PodGroup{}),
		"composite pod group without a name": c.SetCompositePodGroup(&preemption.CompositePodGroup{}),
		"no node of that name":               c.RemoveNode("other"),
	} {
		if err == nil || !strings.Contains(err.Error(), strings.TrimSpace(name)) {
			t.Errorf("%v, want: %s", err, name)
		}
	}
	var pods []*preemption.Pod
	for i := range 99 {
		pods = append(pods, &preemption.Pod{Name: fmt.Sprint("p", i), NodeName: "n"})
	}
	for name, state := range map[string]preemption.ClusterState{
		"node 0 of the list is nil":                {Nodes: []*preemption.Node{nil}},
		"node 1 of the list is nil":                {Nodes: []*preemption.Node{node, nil}},
		"pod 99 of the list is nil":                {Nodes: []*preemption.Node{node}, Pods: append(pods, nil)},
		"pod 0 of the list is nil":                 {Pods: []*preemption.Pod{nil}},
		"disruption budget 0 of the list is nil":   {DisruptionBudgets: []*preemption.PodDisruptionBudget{nil}},
		"pod group 0 of the list is nil":           {PodGroups: []*preemption.PodGroup{nil}},
		"composite pod group 0 of the list is nil": {CompositePodGroups: []*preemption.CompositePodGroup{nil}},
		"unknown release 77":                       {Release: 77},
	} {
		if made, err := preemption.NewCluster(state); made != nil || err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%v, want: %s", err, name)
		}
	}
	if diff := cmp.Diff(before, c.State()); diff != "" {
		t.Errorf("state (-before +after):\n%s", diff)
	}
	if _, err := (&preemption.Evaluator{}).PreemptGroup(t.Context(), fixture.NewCluster(t, preemption.ClusterState{}), &preemption.Gang{Namespace: "d", Name: "g", Members: []*preemption.Pod{{Name: "m"}}}, nil); !errors.Is(err, preemption.ErrNoNodes) {
		t.Errorf("a gang without nodes: %v, want %v", err, preemption.ErrNoNodes)
	}
}

// A budget whose selector changes in whatever is over the pods that it selects now.
func TestSelectorsThatChange(t *testing.T) {
	in := func(key string, operator preemption.SelectorOperator, values ...string) preemption.Requirement {
		return preemption.Requirement{Key: key, Operator: operator, Values: values}
	}
	selectors := []*preemption.Selector{
		nil,
		{},
		{MatchLabels: map[string]string{"a": "x"}},
		{MatchLabels: map[string]string{"b": "x"}},
		{MatchExpressions: []preemption.Requirement{in("a", preemption.SelectorIn, "x")}},
		{MatchExpressions: []preemption.Requirement{in("b", preemption.SelectorIn, "x")}},
		{MatchExpressions: []preemption.Requirement{in("a", preemption.SelectorNotIn, "x")}},
		{MatchExpressions: []preemption.Requirement{in("a", preemption.SelectorIn, "y")}},
		{MatchExpressions: []preemption.Requirement{in("a", preemption.SelectorIn, "x"), in("b", preemption.SelectorExists)}},
	}
	budget := func(s *preemption.Selector) *preemption.PodDisruptionBudget {
		return &preemption.PodDisruptionBudget{Namespace: "d", Name: "b", Selector: s}
	}
	violations := func(c *preemption.Cluster) int {
		r, err := (&preemption.Evaluator{}).Preempt(t.Context(), c, &preemption.Pod{Name: "new", Priority: 1})
		if err != nil || r.Outcome != preemption.OutcomePreempt {
			t.Fatalf("%v, %v; want a preemption", r, err)
		}
		return r.Violations
	}
	state := preemption.ClusterState{
		Nodes: []*preemption.Node{{Name: "n", Allocatable: preemption.Resources{preemption.PodCount: 1}}},
		Pods:  []*preemption.Pod{{Namespace: "d", Name: "p", NodeName: "n", Labels: map[string]string{"a": "x"}}},
	}
	seen := map[int]int{}
	for _, now := range selectors {
		state.AsKubeScheduler, state.DisruptionBudgets = now == nil, []*preemption.PodDisruptionBudget{budget(now)}
		want := violations(fixture.NewCluster(t, state))
		seen[want]++
		for _, before := range selectors {
			state.AsKubeScheduler = now == nil || before == nil // only such a cluster accepts a PDB without a selector
			state.DisruptionBudgets = []*preemption.PodDisruptionBudget{budget(before)}
			c := fixture.NewCluster(t, state)
			if err := c.SetBudget(budget(now)); err != nil {
				t.Fatal(err)
			}
			if got := violations(c); got != want {
				t.Errorf("%+v after %+v: %d violations, want %d", now, before, got, want)
			}
		}
	}
	if seen[0] < 3 || seen[1] < 3 {
		t.Errorf("violations by number of selectors: %v, want some of each", seen)
	}
}

// Both PDBs select one label, and the one that stays has to cover a pod that comes later.
func TestRemovingAPDBLeavesItsTwin(t *testing.T) {
	s := replicas(1)
	web := s.Pods[0]
	selector := &preemption.Selector{MatchLabels: web.Labels}
	s.Pods, s.DisruptionBudgets = nil, []*preemption.PodDisruptionBudget{{Name: "old", Selector: selector}, {Name: "new", Selector: selector}}
	c := fixture.NewCluster(t, s)
	if err := errors.Join(c.RemoveBudget("", "old"), c.AddPod(web)); err != nil {
		t.Fatal(err)
	}
	if r := mustPreempt(t, new(preemption.Evaluator), c, oneCPU("urgent", 9)); r.Violations != 1 {
		t.Errorf("%d violations, want one", r.Violations)
	}
}

// No bound pod can be nominated to a node, whichever place it has.
func TestNominateBoundPods(t *testing.T) {
	state := preemption.ClusterState{Nodes: []*preemption.Node{{Name: "n"}}}
	for i := range 3 {
		state.Pods = append(state.Pods, &preemption.Pod{Name: fmt.Sprint(i), NodeName: "n"})
	}
	c := fixture.NewCluster(t, state)
	for _, p := range state.Pods {
		if err := c.Nominate(&preemption.Pod{Name: p.Name}, "n"); err == nil || !strings.Contains(err.Error(), "it is bound") {
			t.Errorf("pod %s: %v, want an error that it is bound", p, err)
		}
	}
}
