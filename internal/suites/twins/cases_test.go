package twins

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/world"
)

// bare makes a cluster of nodes and pods, with a spent budget over the pods with
// the label app=spent.
func bare(t *testing.T, nodes map[string]int64, pods ...*preemption.Pod) *preemption.Cluster {
	t.Helper()
	state := preemption.ClusterState{Pods: pods, DisruptionBudgets: []*preemption.PodDisruptionBudget{
		{Namespace: "ns", Name: "spent", Selector: &preemption.Selector{MatchLabels: map[string]string{"app": "spent"}}},
	}}
	for i := range len(nodes) {
		n := fmt.Sprint("n", i)
		state.Nodes = append(state.Nodes, &preemption.Node{Name: n, Allocatable: preemption.Resources{preemption.CPU: nodes[n], preemption.PodCount: 110}})
	}
	c, err := preemption.NewCluster(state)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func spentPod(node, name string, cpu int64) *preemption.Pod {
	return &preemption.Pod{Namespace: "ns", Name: name, UID: name, NodeName: node, Labels: map[string]string{"app": "spent"}, Requests: preemption.Resources{preemption.CPU: cpu}}
}

func mustPreempt(t *testing.T, c *preemption.Cluster, p *preemption.Pod, node string, violations int) {
	t.Helper()
	if fast, _ := compareTwins(t, &preemption.Evaluator{}, c, p); !fast {
		t.Error("not decided by the engine")
	}
	r, err := (&preemption.Evaluator{}).Preempt(context.Background(), c, p)
	if err != nil || r.Outcome != preemption.OutcomePreempt || r.Node.Name != node || r.Violations != violations {
		t.Errorf("Preempt = %+v, %v; want %s cleared with %d violations", r, err, node, violations)
	}
}

// What one node of a block has, and another could give up, may be more together
// than an int64 holds.
func TestEngineSumsAcrossNodes(t *testing.T) {
	const half = 1 << 62
	c := bare(t, map[string]int64{"n0": half, "n1": math.MaxInt64}, spentPod("n1", "a", half+1))
	mustPreempt(t, c, &preemption.Pod{Namespace: "ns", Name: "preemptor", Priority: 1, Requests: preemption.Resources{preemption.CPU: half + 5}}, "n1", 1)
}

// Twice the largest request may be more than an int64 holds.
func TestEngineMultiplesOfRequests(t *testing.T) {
	const half, third = 1 << 62, math.MaxInt64 / 3
	c := bare(t, map[string]int64{"n0": math.MaxInt64, "n1": math.MaxInt64},
		spentPod("n0", "a", third), spentPod("n0", "b", third), spentPod("n0", "c", third),
		spentPod("n1", "d", half), spentPod("n1", "e", half-1))
	mustPreempt(t, c, &preemption.Pod{Namespace: "ns", Name: "preemptor", Priority: 1, Requests: preemption.Resources{preemption.CPU: math.MaxInt64}}, "n1", 2)
}

// A group with a pod of a lesser priority of its own is taken for that one if it
// is listed first, whatever the others are.
func TestEngineGroupOfMixedPriorities(t *testing.T) {
	state := preemption.ClusterState{AsKubeScheduler: true, PodGroups: []*preemption.PodGroup{{Namespace: "ns", Name: "g", DisruptionMode: preemption.DisruptAll}}}
	for _, n := range []string{"n0", "n1"} {
		state.Nodes = append(state.Nodes, &preemption.Node{Name: n, Allocatable: preemption.Resources{preemption.CPU: 2000, preemption.PodCount: 110}})
	}
	pod := func(name, node, group string, priority int32, cpu int64) {
		state.Pods = append(state.Pods, &preemption.Pod{Namespace: "ns", Name: name, UID: name, NodeName: node, Group: group, Priority: priority, Requests: preemption.Resources{preemption.CPU: cpu}})
	}
	pod("plain", "n0", "", 5, 2000)
	pod("a", "n1", "g", 0, 1000)
	pod("b", "n1", "g", 10, 1000)
	c, err := preemption.NewCluster(state)
	if err != nil {
		t.Fatal(err)
	}
	mustPreempt(t, c, &preemption.Pod{Namespace: "ns", Name: "preemptor", Priority: 20, Requests: preemption.Resources{preemption.CPU: 2000}}, "n1", 0)
}

// A budget that is used up makes a group violate on all of its nodes, also where
// the budget covers none of its pods.
func TestEngineBudgetOfAGroupElsewhere(t *testing.T) {
	state := preemption.ClusterState{
		PodGroups: []*preemption.PodGroup{{Namespace: "ns", Name: "g", DisruptionMode: preemption.DisruptAll}},
		DisruptionBudgets: []*preemption.PodDisruptionBudget{
			{Namespace: "ns", Name: "b", Allowed: 1, Selector: &preemption.Selector{MatchLabels: map[string]string{"app": "spent"}}},
		},
	}
	for _, n := range []string{"n0", "n1", "n2"} {
		state.Nodes = append(state.Nodes, &preemption.Node{Name: n, Unschedulable: n == "n0", Allocatable: preemption.Resources{preemption.CPU: 1000, preemption.PodCount: 110}})
	}
	covered, remote := spentPod("n0", "a", 1000), spentPod("n1", "b", 1000)
	covered.Group, remote.Group, remote.Labels = "g", "g", nil
	plain := spentPod("n2", "c", 1000)
	plain.Labels, plain.Priority = nil, 5
	state.Pods = []*preemption.Pod{covered, remote, plain}
	c, err := preemption.NewCluster(state)
	if err != nil {
		t.Fatal(err)
	}
	p := &preemption.Pod{Namespace: "ns", Name: "preemptor", Priority: 20, Requests: preemption.Resources{preemption.CPU: 1000}}
	mustPreempt(t, c, p, "n1", 0)
	used := *state.DisruptionBudgets[0]
	used.Allowed = 0
	if err := c.SetBudget(&used); err != nil {
		t.Fatal(err)
	}
	mustPreempt(t, c, p, "n2", 0)
	if err := c.RemovePod("ns", "c"); err != nil {
		t.Fatal(err)
	}
	high := *plain
	high.Priority = 100
	if err := c.AddPod(&high); err != nil {
		t.Fatal(err)
	}
	mustPreempt(t, c, p, "n1", 1)
}

// A resource for which the engine has no column does not keep it from deciding, whether or not
// some pod requests it.
func TestEngineResourcesComeAndGo(t *testing.T) {
	pods := []*preemption.Pod{spentPod("n0", "many", 2000)}
	for i := range 8 { // as many as the engine has columns

		p := spentPod("n0", fmt.Sprint("p", i), 0)
		p.Requests = preemption.Resources{fmt.Sprint("x", i): 1}
		pods = append(pods, p)
	}
	c := bare(t, map[string]int64{"n0": 2000}, pods...)
	rare := &preemption.Pod{Namespace: "ns", Name: "rare", UID: "rare", NominatedNode: "n0", Priority: -1, Requests: preemption.Resources{"rare": 1}}
	p := &preemption.Pod{Namespace: "ns", Name: "preemptor", Priority: 1, Requests: preemption.Resources{preemption.CPU: 2000, "rare": 1}}
	for _, step := range []struct {
		name string
		do   func() error
	}{
		{"without", func() error { return nil }},
		{"nominated", func() error { return c.AddPod(rare) }},
		{"removed", func() error { return c.RemovePod("ns", "rare") }},
		{"nominated to an unknown node", func() error { return c.Nominate(rare, "nowhere") }},
		{"nominated to none", func() error { return c.Nominate(rare, "") }},
		{"bound", func() error { b := *rare; b.NodeName = "n0"; return c.UpdatePod(&b) }},
		{"gone", func() error { return c.RemovePod("ns", "rare") }},
	} {
		if err := step.do(); err != nil {
			t.Fatal(err)
		}
		if fast, _ := compareTwins(t, &preemption.Evaluator{}, c, p); !fast {
			t.Errorf("%s: not decided by the engine", step.name)
		}
	}
}

// In 1.37 a pod has the priority of its group: a port it holds is no obstacle to
// a preemptor above the group, however high the pod's own priority.
func TestEnginePortOfAGroupMember(t *testing.T) {
	port := []preemption.HostPort{{Port: 80}}
	c, err := preemption.NewCluster(preemption.ClusterState{
		AsKubeScheduler: true,
		Release:         preemption.Release137,
		Nodes:           []*preemption.Node{{Name: "n0", Allocatable: preemption.Resources{preemption.PodCount: 110}}},
		PodGroups:       []*preemption.PodGroup{{Namespace: "ns", Name: "g"}},
		Pods:            []*preemption.Pod{{Namespace: "ns", Name: "a", UID: "a", NodeName: "n0", Group: "g", Priority: 100, HostPorts: port}},
	})
	if err != nil {
		t.Fatal(err)
	}
	mustPreempt(t, c, &preemption.Pod{Namespace: "ns", Name: "preemptor", Priority: 50, HostPorts: port}, "n0", 0)
}

// A candidate without victims is the most harmless one by every criterion.
func TestCandidateWithoutVictimsIsHarmless(t *testing.T) {
	victim := preemption.NewPodVictim(&preemption.Pod{Name: "p", Priority: math.MinInt32}, &preemption.Node{})
	some, none := &preemption.Candidate{Victims: []*preemption.Victim{victim}}, &preemption.Candidate{}
	for _, o := range []preemption.Order{preemption.LowestHighestPriority, preemption.FewestPods} {
		if best, by := preemption.PickOneNode([]*preemption.Candidate{some, none}, o); best != none || by != 0 {
			t.Errorf("%s: the one with victims is chosen", o.Name)
		}
	}
}

// Two atomic groups that are equal in everything, UIDs included, are told apart
// by which comes first on the node in question, and that may differ from node to
// node.
func TestEngineTiesBetweenGroups(t *testing.T) {
	for _, reversed := range []bool{false, true} {
		t.Run(fmt.Sprint("reversed=", reversed), func(t *testing.T) {
			pod := func(group, node string) *preemption.Pod {
				return &preemption.Pod{Namespace: "ns", Name: group + "-" + node, Group: group, NodeName: node,
					Requests: preemption.Resources{preemption.CPU: 1000}, Start: time.Unix(1, 0)}
			}
			small, large := pod("g1", "a"), pod("g2", "a")
			order := []*preemption.Pod{small, large, pod("g2", "b"), pod("g1", "b")}
			if reversed {
				order[0], order[1] = order[1], order[0]
			}
			c, err := preemption.NewCluster(preemption.ClusterState{
				Nodes: []*preemption.Node{
					{Name: "a", Allocatable: preemption.Resources{preemption.CPU: 2000, preemption.PodCount: 110}, Unschedulable: true},
					{Name: "b", Allocatable: preemption.Resources{preemption.CPU: 2000, preemption.PodCount: 110}},
				},
				Pods: order,
				PodGroups: []*preemption.PodGroup{
					{Namespace: "ns", Name: "g1", DisruptionMode: preemption.DisruptAll},
					{Namespace: "ns", Name: "g2", DisruptionMode: preemption.DisruptAll},
				},
			})
			if err != nil {
				t.Fatal(err)
			}
			p := &preemption.Pod{Namespace: "ns", Name: "preemptor", Priority: 1, Requests: preemption.Resources{preemption.CPU: 1000}}
			if fast, _ := compareTwins(t, &preemption.Evaluator{}, c, p); !fast {
				t.Error("not decided by the engine")
			}
		})
	}
}

// A filter can make the best node found so far a worse one than its level says.
// A node of a later block that takes more victims, but lesser ones, still wins.
func TestEngineManyLesserVictimsWin(t *testing.T) {
	var state preemption.ClusterState
	pod := func(node, name string, priority int32, app string, cpu int64) {
		state.Pods = append(state.Pods, &preemption.Pod{Namespace: "ns", Name: node + name, UID: node + name, NodeName: node, Priority: priority,
			Labels: map[string]string{"app": app}, Requests: preemption.Resources{preemption.CPU: cpu}, Start: time.Unix(1, 0)})
	}
	for i := range 100 {
		n := fmt.Sprint("n", i)
		state.Nodes = append(state.Nodes, &preemption.Node{Name: n, Allocatable: preemption.Resources{preemption.CPU: 4000, preemption.PodCount: 110}})
		switch i {
		case 3: // arithmetic evicts the first, the filter the second
			pod(n, "a", 0, "other", 2000)
			pod(n, "b", 5, "mine", 2000)
		case 90: // both of these have to go
			pod(n, "a", 0, "other", 1000)
			pod(n, "b", 0, "other", 1000)
			pod(n, "c", 100, "other", 2000)
		default:
			pod(n, "a", 100, "other", 4000)
		}
	}
	c, err := preemption.NewCluster(state)
	if err != nil {
		t.Fatal(err)
	}
	p := &preemption.Pod{Namespace: "ns", Name: "preemptor", Priority: 50, Labels: map[string]string{"app": "mine"}, Requests: preemption.Resources{preemption.CPU: 2000}}
	e := &preemption.Evaluator{Filters: append(preemption.DefaultFilters(), world.AntiAffinity{})}
	if fast, _ := compareTwins(t, e, c, p); !fast {
		t.Error("not decided by the engine")
	}
	r, err := e.Preempt(context.Background(), c, p)
	if err != nil || r.Node.Name != "n90" || len(r.Delete) != 2 {
		t.Errorf("Preempt = %+v, %v; want n90 cleared of two pods", r, err)
	}
}

// The bounds promise of one node fewer violations than it takes. Another one that
// takes as many as it really does still wins by its lesser victims.
func TestEngineEqualViolationsAreLookedAt(t *testing.T) {
	state := preemption.ClusterState{AsKubeScheduler: true, DisruptionBudgets: []*preemption.PodDisruptionBudget{{Namespace: "ns", Name: "spent",
		Selector: &preemption.Selector{MatchLabels: map[string]string{"app": "spent"}}}}}
	for _, n := range []string{"promising", "better"} {
		state.Nodes = append(state.Nodes, &preemption.Node{Name: n, Allocatable: preemption.Resources{preemption.CPU: 3000, preemption.PodCount: 110}})
	}
	pod := func(node, name, app string, priority int32, cpu int64) {
		state.Pods = append(state.Pods, &preemption.Pod{Namespace: "ns", Name: node + name, UID: node + name, NodeName: node,
			Labels: map[string]string{"app": app}, Priority: priority, Requests: preemption.Resources{preemption.CPU: cpu}})
	}
	pod("promising", "a", "spent", 9, 1500) // would do, but is put back first
	pod("promising", "b", "spent", 5, 1000)
	pod("promising", "c", "spent", 5, 500)
	pod("better", "a", "spent", 0, 750)
	pod("better", "b", "spent", 0, 750)
	pod("better", "c", "other", 100, 1500)
	c, err := preemption.NewCluster(state)
	if err != nil {
		t.Fatal(err)
	}
	p := &preemption.Pod{Namespace: "ns", Name: "preemptor", Priority: 10, Requests: preemption.Resources{preemption.CPU: 1500}}
	compareTwins(t, &preemption.Evaluator{}, c, p)
	r, err := (&preemption.Evaluator{}).Preempt(context.Background(), c, p)
	if err != nil || r.Node.Name != "better" || r.Violations != 2 {
		t.Errorf("Preempt = %+v, %v; want the better node, with two violations", r, err)
	}
}

// Nodes are sorted by the number of their violations up to 16, and what takes more comes
// last. Below, at and beyond that number, many nodes take as many, and what they differ
// in decides.
func TestEngineAboutSixteenViolations(t *testing.T) {
	for violations := int64(14); violations <= 18; violations++ {
		r := rand.New(rand.NewPCG(uint64(violations), 16))
		state := preemption.ClusterState{DisruptionBudgets: []*preemption.PodDisruptionBudget{{Namespace: "ns", Name: "spent",
			Selector: &preemption.Selector{MatchLabels: map[string]string{"app": "spent"}}}}}
		for n := range 200 {
			node := fmt.Sprint("n", n)
			state.Nodes = append(state.Nodes, &preemption.Node{Name: node, Allocatable: preemption.Resources{preemption.CPU: violations, preemption.PodCount: 110}})
			for i := range violations {
				name := fmt.Sprint(node, "-", i)
				state.Pods = append(state.Pods, &preemption.Pod{Namespace: "ns", Name: name, UID: name, NodeName: node, Labels: map[string]string{"app": "spent"},
					Priority: int32(r.IntN(3)), Start: time.Unix(int64(r.IntN(3)), 0), Requests: preemption.Resources{preemption.CPU: 1}})
			}
		}
		c, err := preemption.NewCluster(state)
		if err != nil {
			t.Fatal(err)
		}
		for ask := violations - 1; ask <= violations; ask++ {
			p := &preemption.Pod{Namespace: "ns", Name: "preemptor", Priority: 10, Requests: preemption.Resources{preemption.CPU: ask}}
			compareTwins(t, &preemption.Evaluator{}, c, p)
		}
	}
}

// With more priorities than levels a level can hold pods of a priority below the
// preemptor's and pods of one above. The latter stay.
func TestEngineLevelAcrossThePreemptor(t *testing.T) {
	state := preemption.ClusterState{Nodes: []*preemption.Node{{Name: "open", Allocatable: preemption.Resources{preemption.CPU: 2500, preemption.PodCount: 110}}}}
	pod := func(node string, priority int32, cpu int64) {
		name := fmt.Sprint(node, "-", priority)
		state.Pods = append(state.Pods, &preemption.Pod{Namespace: "ns", Name: name, UID: name, NodeName: node, Priority: priority, Requests: preemption.Resources{preemption.CPU: cpu}})
	}
	pod("open", 3, 500)
	pod("open", 5, 2000)
	for i := range int32(66) {
		if i != 3 && i != 5 {
			n := fmt.Sprint("cordoned-", i)
			state.Nodes = append(state.Nodes, &preemption.Node{Name: n, Unschedulable: true, Allocatable: preemption.Resources{preemption.CPU: 1000, preemption.PodCount: 110}})
			pod(n, i, 1000)
		}
	}
	c, err := preemption.NewCluster(state)
	if err != nil {
		t.Fatal(err)
	}
	for priority := range int32(8) {
		for _, cpu := range []int64{500, 1000, 2500} {
			p := &preemption.Pod{Namespace: "ns", Name: "preemptor", Priority: priority, Requests: preemption.Resources{preemption.CPU: cpu}}
			if fast, _ := compareTwins(t, &preemption.Evaluator{}, c, p); !fast {
				t.Errorf("priority %d, cpu %d: not decided by the engine", priority, cpu)
			}
		}
	}
}

// balance is a filter that looks at another node: on a node it wants no more pods
// of the app than there are elsewhere. Adding pods to the node never helps, so it
// calls itself monotone; adding them elsewhere does.
type balance struct{}

func (balance) Name() string { return "Balance" }

func (balance) Prepare(_ *preemption.Pod, v preemption.View) (preemption.Prepared, error) {
	return preparedBalance{v}, nil
}

type preparedBalance struct{ view preemption.View }

func (preparedBalance) Monotone() bool { return true }

func (b preparedBalance) Begin(n *preemption.Node) (preemption.DryRun, error) {
	r := &balanceRun{node: n}
	for _, on := range b.view.Nodes() {
		for _, p := range b.view.PodsOn(on) {
			_ = r.Add(p, on)
		}
	}
	return r, nil
}

type balanceRun struct {
	node            *preemption.Node
	here, elsewhere int
}

func (r *balanceRun) count(p *preemption.Pod, on *preemption.Node, by int) error {
	switch {
	case p.Labels["app"] != "x":
	case on == r.node:
		r.here += by
	default:
		r.elsewhere += by
	}
	return nil
}

func (r *balanceRun) Add(p *preemption.Pod, on *preemption.Node) error    { return r.count(p, on, 1) }
func (r *balanceRun) Remove(p *preemption.Pod, on *preemption.Node) error { return r.count(p, on, -1) }

func (r *balanceRun) Fits() (preemption.Status, error) {
	if r.here > r.elsewhere {
		return preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"out of balance"}}, nil
	}
	return preemption.Status{}, nil
}

// TestGroupsThatReachOtherNodes: beside a group with pods elsewhere one test of
// what arithmetic keeps does not do. Here it would pass, with r evicted, although
// q, tried before the group is back, is refused.
func TestGroupsThatReachOtherNodes(t *testing.T) {
	x := map[string]string{"app": "x"}
	c, err := preemption.NewCluster(preemption.ClusterState{
		Nodes: []*preemption.Node{{Name: "a", Allocatable: preemption.Resources{preemption.PodCount: 3}}, {Name: "b", Allocatable: preemption.Resources{preemption.PodCount: 1}, Unschedulable: true}},
		Pods: []*preemption.Pod{
			{Name: "q", UID: "q", NodeName: "a", Priority: 5, Labels: x},
			{Name: "g1", UID: "g1", NodeName: "a", Group: "g"},
			{Name: "g2", UID: "g2", NodeName: "b", Group: "g", Labels: x},
			{Name: "r", UID: "r", NodeName: "a", Priority: -1},
		},
		PodGroups: []*preemption.PodGroup{{Name: "g", DisruptionMode: preemption.DisruptAll}},
	})
	if err != nil {
		t.Fatal(err)
	}
	e := &preemption.Evaluator{Filters: append(preemption.DefaultFilters(), balance{})}
	p := &preemption.Pod{Name: "high", UID: "high", Priority: 10}
	r, err := e.Preempt(context.Background(), c, p)
	if err != nil {
		t.Fatal(err)
	}
	if len(r.Delete) != 1 || r.Delete[0].Name != "q" {
		t.Errorf("Preempt deletes %v, want [/q]", r.Delete)
	}
	compareTwins(t, e, c, p)
}

// Victims that nothing tells apart, not even UIDs, are listed in the order of the
// node, also where a filter has one of them evicted beyond what arithmetic found
// and only one of them violates a budget.
func TestVerifyListsEqualVictimsInTheOrderOfTheNode(t *testing.T) {
	pod := func(name, app string, cpu int64) *preemption.Pod {
		return &preemption.Pod{Namespace: "ns", Name: name, Labels: map[string]string{"app": app}, NodeName: "n",
			Requests: preemption.Resources{preemption.CPU: cpu}, Start: time.Unix(1, 0)}
	}
	c, err := preemption.NewCluster(preemption.ClusterState{
		Nodes: []*preemption.Node{
			{Name: "n", Allocatable: preemption.Resources{preemption.CPU: 3000, preemption.PodCount: 110}},
			{Name: "cordoned", Unschedulable: true}, // where the engine runs no filter
			{Name: "cordoned too", Unschedulable: true},
		},
		Pods: []*preemption.Pod{pod("plain", "other", 2000), pod("covered", "mine", 1000)},
		DisruptionBudgets: []*preemption.PodDisruptionBudget{
			{Namespace: "ns", Name: "b", Selector: &preemption.Selector{MatchLabels: map[string]string{"app": "mine"}}},
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	p := &preemption.Pod{Namespace: "ns", Name: "preemptor", Priority: 1, Labels: map[string]string{"app": "mine"}, Requests: preemption.Resources{preemption.CPU: 2000}}
	e := &preemption.Evaluator{Filters: append(preemption.DefaultFilters(), world.AntiAffinity{})}
	if fast, _ := compareTwins(t, e, c, p); !fast {
		t.Error("not decided by the engine")
	}
}

// twins has one node with the pods a and b, which only their UIDs tell apart, and
// a preemptor for which one of them has to go: b.
func twins(t *testing.T, change func(p *preemption.Pod)) (*preemption.Cluster, *preemption.Pod) {
	t.Helper()
	state := preemption.ClusterState{Nodes: []*preemption.Node{{Name: "n", Allocatable: preemption.Resources{preemption.CPU: 2000, preemption.PodCount: 110}}}}
	for _, name := range []string{"a", "b"} {
		p := &preemption.Pod{Namespace: "ns", Name: name, UID: name, NodeName: "n", Requests: preemption.Resources{preemption.CPU: 1000}, Start: time.Unix(1, 0)}
		change(p)
		state.Pods = append(state.Pods, p)
	}
	c, err := preemption.NewCluster(state)
	if err != nil {
		t.Fatal(err)
	}
	return c, &preemption.Pod{Namespace: "ns", Name: "preemptor", Priority: 1, Requests: preemption.Resources{preemption.CPU: 1000}}
}

// An update that changes one thing alone is seen, be it ever so small. Each makes
// a take the place of b as the victim.
func TestEngineFollowsTheSmallestUpdate(t *testing.T) {
	port := []preemption.HostPort{{Port: 80}}
	tests := []struct {
		name            string
		before, updated func(p *preemption.Pod) // of both, of a
	}{
		{"UID", nil, func(p *preemption.Pod) { p.UID = "c" }},
		{"start", nil, func(p *preemption.Pod) { p.Start = time.Unix(2, 0) }},
		{"priority", nil, func(p *preemption.Pod) { p.Priority = -1 }},
		{"labels", func(p *preemption.Pod) { p.Labels = map[string]string{"app": "x"} }, func(p *preemption.Pod) { p.Labels = nil }},
		{"ports", func(p *preemption.Pod) { p.Requests = nil }, func(p *preemption.Pod) { p.HostPorts = port }},
		{"requests", func(p *preemption.Pod) {
			if p.Name == "b" {
				p.Requests = nil
			}
		}, func(p *preemption.Pod) { p.Requests = preemption.Resources{preemption.CPU: 1500} }},
	}
	for _, test := range tests {
		before := test.before
		if before == nil {
			before = func(*preemption.Pod) {}
		}
		c, preemptor := twins(t, before)
		if test.name == "ports" {
			preemptor.HostPorts = port
		}
		if test.name == "labels" {
			if err := c.SetBudget(&preemption.PodDisruptionBudget{Namespace: "ns", Name: "x", Selector: &preemption.Selector{MatchLabels: map[string]string{"app": "x"}}}); err != nil {
				t.Fatal(err)
			}
		}
		a := *c.Pod("ns", "a")
		test.updated(&a)
		if err := c.UpdatePod(&a); err != nil {
			t.Fatal(err)
		}
		if fast, _ := compareTwins(t, &preemption.Evaluator{}, c, preemptor); !fast {
			t.Errorf("%s: not decided by the engine", test.name)
		}
		r, err := (&preemption.Evaluator{}).Preempt(context.Background(), c, preemptor)
		if err != nil || len(r.Delete) != 1 || r.Delete[0] != &a || r.Violations != 0 {
			t.Errorf("%s: Preempt = %+v, %v; want a, as updated, to go", test.name, r, err)
		}
	}
}

// A member of a group whose status alone changes is the one that results show.
func TestEngineShowsTheMemberAsUpdated(t *testing.T) {
	c, preemptor := twins(t, func(p *preemption.Pod) { p.Group = "g" })
	if err := c.SetPodGroup(&preemption.PodGroup{Namespace: "ns", Name: "g", DisruptionMode: preemption.DisruptAll}); err != nil {
		t.Fatal(err)
	}
	a := *c.Pod("ns", "a")
	a.Termination = preemption.TerminatingOther
	if err := c.UpdatePod(&a); err != nil {
		t.Fatal(err)
	}
	compareTwins(t, &preemption.Evaluator{}, c, preemptor)
	r, err := (&preemption.Evaluator{}).Preempt(context.Background(), c, preemptor)
	if err != nil || len(r.Delete) != 1 || len(r.Terminating) != 1 || r.Terminating[0] != &a {
		t.Errorf("Preempt = %+v, %v; want b to be deleted, and a, as updated, to be terminating", r, err)
	}
}

// A port that a group holds on another node is in no pod's way here.
func TestEngineGroupWithAPortElsewhere(t *testing.T) {
	for _, elsewhere := range []bool{true, false} {
		state := preemption.ClusterState{PodGroups: []*preemption.PodGroup{{Namespace: "ns", Name: "g", DisruptionMode: preemption.DisruptAll}}}
		for _, n := range []string{"n0", "n1"} {
			state.Nodes = append(state.Nodes, &preemption.Node{Name: n, Unschedulable: n == "n1", Allocatable: preemption.Resources{preemption.CPU: 2000, preemption.PodCount: 110}})
		}
		here, there := spentPod("n0", "here", 1000), spentPod("n1", "there", 1000)
		here.Group, there.Group, here.Priority, there.Priority = "g", "g", 1, 1
		holder, left := there, "plain"
		if !elsewhere {
			holder, left = here, "here"
		}
		holder.HostPorts = []preemption.HostPort{{Port: 80}}
		state.Pods = []*preemption.Pod{here, there, spentPod("n0", "plain", 1000)}
		c, err := preemption.NewCluster(state)
		if err != nil {
			t.Fatal(err)
		}
		p := &preemption.Pod{Namespace: "ns", Name: "preemptor", Priority: 20, HostPorts: []preemption.HostPort{{Port: 80}}, Requests: preemption.Resources{preemption.CPU: 1000}}
		mustPreempt(t, c, p, "n0", 0)
		r, err := (&preemption.Evaluator{}).Preempt(context.Background(), c, p)
		if err != nil || r.Delete[0].Name != left {
			t.Errorf("port elsewhere %t: Preempt = %+v, %v; want %s to go", elsewhere, r, err, left)
		}
	}
}

// What a filter refuses to keep may make room for more than it takes: a node whose
// victims by arithmetic are worse than the best so far may still come to be the best.
func TestEngineFilterThatSparesOthers(t *testing.T) {
	state := preemption.ClusterState{AsKubeScheduler: true, Nodes: []*preemption.Node{
		{Name: "n0", Allocatable: preemption.Resources{preemption.CPU: 4, preemption.PodCount: 110}},
		{Name: "n1", Allocatable: preemption.Resources{preemption.CPU: 8, preemption.PodCount: 110}},
	}}
	pod := func(node, name string, priority int32, cpu, start int64) {
		state.Pods = append(state.Pods, &preemption.Pod{Namespace: "ns", Name: name, UID: name, NodeName: node, Priority: priority,
			Start: time.Unix(start, 0), Requests: preemption.Resources{preemption.CPU: cpu}})
	}
	pod("n0", "w", 5, 3, 9)
	pod("n0", "w-low", 1, 1, 9)
	pod("n1", "large", 5, 4, 1) // put back first, unless the filter refuses
	pod("n1", "v", 5, 2, 2)
	pod("n1", "a", 1, 1, 1)
	pod("n1", "b", 1, 1, 1)
	c, err := preemption.NewCluster(state)
	if err != nil {
		t.Fatal(err)
	}
	alone := preemption.PodsFilter("Alone", true, func(_ *preemption.Pod, _ *preemption.Node, pods []*preemption.Pod) preemption.Status {
		for _, p := range pods {
			if p.Name == "large" {
				return preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"beside a large pod"}}
			}
		}
		return preemption.Status{}
	})
	p := &preemption.Pod{Namespace: "ns", Name: "preemptor", Priority: 10, Requests: preemption.Resources{preemption.CPU: 4}}
	for filters, want := range map[*preemption.Evaluator]string{
		{}: "n0",
		{Filters: append(preemption.DefaultFilters(), alone)}: "n1",
	} {
		if fast, _ := compareTwins(t, filters, c, p); !fast {
			t.Error("not decided by the engine")
		}
		if r, err := filters.Preempt(context.Background(), c, p); err != nil || r.Node.Name != want {
			t.Errorf("Preempt = %+v, %v; want %s", r, err, want)
		}
	}
}
