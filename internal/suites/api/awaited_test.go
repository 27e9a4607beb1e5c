package api_test

import (
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// A movingCase has the nodes a and b with 4 CPUs each. The pod "moved" fills a and is terminating. The pod
// "planned" has a lower priority and is nominated to a. Node b is cordoned.
type movingCase struct {
	state          preemption.ClusterState
	moved, planned *preemption.Pod
	evaluator      preemption.Evaluator
}

func newMovingCase() *movingCase {
	four := preemption.Resources{preemption.CPU: 4000}
	k := &movingCase{
		moved: &preemption.Pod{Name: "moved", NodeName: "a", Priority: 10, Requests: four,
			Termination: preemption.TerminatingByPreemption, AwaitedOn: []string{"a"}},
		planned: &preemption.Pod{Name: "planned", NominatedNode: "a", Requests: four},
	}
	for _, name := range []string{"a", "b"} {
		k.state.Nodes = append(k.state.Nodes, &preemption.Node{Name: name, Unschedulable: name == "b",
			Labels:      map[string]string{"zone": "east"},
			Allocatable: preemption.Resources{preemption.CPU: 4000, preemption.PodCount: 10}})
	}
	k.state.Pods = []*preemption.Pod{k.moved, k.planned}
	return k
}

// waits reports whether the planned pod waits for the moved one. Preempt, Examine and PreemptGroup must agree.
func (k *movingCase) waits(t *testing.T, c *preemption.Cluster) bool {
	t.Helper()
	r, err := k.evaluator.Preempt(t.Context(), c, k.planned)
	if err != nil {
		t.Fatal(err)
	}
	x, err := k.evaluator.Examine(t.Context(), c, k.planned)
	if err != nil {
		t.Fatal(err)
	}
	g, err := k.evaluator.PreemptGroup(t.Context(), c, &preemption.Gang{Members: []*preemption.Pod{k.planned}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if x.Outcome != r.Outcome || g.Outcome != r.Outcome || !slices.Equal(g.Waiting, r.Waiting) {
		t.Fatalf("Preempt says %s for %v, Examine %s, and PreemptGroup %s for %v",
			r.Outcome, r.Waiting, x.Outcome, g.Outcome, g.Waiting)
	}
	return r.Outcome == preemption.OutcomeWaiting && slices.Equal(r.Waiting, []*preemption.Pod{c.Pod("", "moved")})
}

func TestNomineeWaitsForAwaitedPod(t *testing.T) {
	inZone := []preemption.PodAffinityTerm{{TopologyKey: "zone", Selector: &preemption.Selector{}}}
	for name, test := range map[string]struct {
		change func(*movingCase)
		waits  bool
	}{
		"marked":                   {func(*movingCase) {}, true},
		"not marked":               {func(k *movingCase) { k.moved.AwaitedOn = nil }, false},
		"marked for another node":  {func(k *movingCase) { k.moved.AwaitedOn = []string{"b"} }, false},
		"still running":            {func(k *movingCase) { k.moved.Termination = preemption.NotTerminating }, false},
		"deleted by its owner":     {func(k *movingCase) { k.moved.Termination = preemption.TerminatingOther }, true},
		"another node is free":     {func(k *movingCase) { k.state.Nodes[1].Unschedulable = false }, true},
		"its own node is cordoned": {func(k *movingCase) { k.state.Nodes[0].Unschedulable = true }, false},
		"its own node is free":     {func(k *movingCase) { k.moved.NodeName = "b" }, false},
		"Eligible refuses":         {func(k *movingCase) { k.evaluator.Eligible = preemption.PriorityGap(5) }, true},
		"it may not preempt": {func(k *movingCase) {
			k.planned.PreemptionPolicy = preemption.PreemptNever
		}, true},
		"repelled from another node": {func(k *movingCase) {
			k.moved.NodeName, k.planned.Constraints = "b", &preemption.Constraints{PodAntiAffinity: inZone}
		}, true},
		"its affinity is not met yet": {func(k *movingCase) {
			partner := &preemption.Selector{MatchLabels: map[string]string{"app": "partner"}}
			k.planned.Constraints = &preemption.Constraints{
				PodAffinity: []preemption.PodAffinityTerm{{TopologyKey: "zone", Selector: partner}}}
		}, true},
	} {
		t.Run(name, func(t *testing.T) {
			k := newMovingCase()
			test.change(k)
			if got := k.waits(t, fixture.NewCluster(t, k.state).Clone()); got != test.waits {
				t.Errorf("waits: %t, want %t", got, test.waits)
			}
		})
	}
}

func TestUpdateKeepsAwaitedOn(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*preemption.Pod)
		waits  bool
	}{
		"nil keeps the mark":            {func(p *preemption.Pod) { p.AwaitedOn = nil }, true},
		"an empty list removes it":      {func(p *preemption.Pod) { p.AwaitedOn = []string{} }, false},
		"a new pod does not inherit it": {func(p *preemption.Pod) { p.AwaitedOn, p.UID = nil, "second" }, false},
	} {
		t.Run(name, func(t *testing.T) {
			k := newMovingCase()
			k.moved.UID = "first"
			c, updated := fixture.NewCluster(t, k.state), k.moved.Clone()
			test.change(updated)
			if err := c.UpdatePod(updated); err != nil {
				t.Fatal(err)
			}
			if got := k.waits(t, c); got != test.waits {
				t.Errorf("waits: %t, want %t", got, test.waits)
			}
		})
	}
}

// The planned pod needs a partner in its zone. The only one is a pending stand-in.
func TestNomineeWaitsForPendingStandIn(t *testing.T) {
	partner := &preemption.Selector{MatchLabels: map[string]string{"app": "partner"}}
	for name, test := range map[string]struct {
		change func(*preemption.Cluster, *preemption.Pod) error
		waits  bool
	}{
		"nominated":           {func(*preemption.Cluster, *preemption.Pod) error { return nil }, true},
		"no longer nominated": {func(c *preemption.Cluster, p *preemption.Pod) error { return c.Nominate(p, "") }, false},
		"its node is gone":    {func(c *preemption.Cluster, _ *preemption.Pod) error { return c.RemoveNode("b") }, false},
		"removed": {func(c *preemption.Cluster, p *preemption.Pod) error {
			return c.RemovePod(p.Namespace, p.Name)
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			k := newMovingCase()
			*k.moved = preemption.Pod{Name: "moved", NominatedNode: "b", Labels: partner.MatchLabels,
				AwaitedOn: []string{"a"}}
			k.planned.Constraints = &preemption.Constraints{
				PodAffinity: []preemption.PodAffinityTerm{{TopologyKey: "zone", Selector: partner}}}
			c := fixture.NewCluster(t, k.state).Clone()
			if err := test.change(c, k.moved); err != nil {
				t.Fatal(err)
			}
			if got := k.waits(t, c); got != test.waits {
				t.Errorf("waits: %t, want %t", got, test.waits)
			}
		})
	}
}
