package preemptiontest_test

import (
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/preemptiontest"
)

// Each wrong plan is found, by the rule that it breaks.
func TestCheckGangFindsFaults(t *testing.T) {
	gpus := func(n int64) preemption.Resources { return preemption.Resources{"gpu": n} }
	node := &preemption.Node{Name: "n", Allocatable: preemption.Resources{"gpu": 7, preemption.PodCount: 99}}
	pods := map[string]*preemption.Pod{}
	state := preemption.ClusterState{
		Nodes:     []*preemption.Node{node},
		PodGroups: []*preemption.PodGroup{{Name: "g", DisruptionMode: preemption.DisruptAll, MinCount: 2}},
		Queues:    []*preemption.Queue{{Name: "a", Guarantee: gpus(3), Limit: gpus(4)}, {Name: "b"}, {Name: "c", Guarantee: gpus(1)}},
	}
	for i, name := range strings.Fields("b0 b1 b2 b3 a4 a5 c6") {
		pods[name] = &preemption.Pod{Name: name, UID: name, Queue: name[:1], NodeName: "n", Priority: int32(i), Requests: gpus(1)}
		state.Pods = append(state.Pods, pods[name])
	}
	pods["b2"].Group, pods["b3"].Group = "g", "g"
	c, err := preemption.NewCluster(state)
	if err != nil {
		t.Fatal(err)
	}
	for _, x := range []struct {
		gpus          int64
		victims, want string
	}{
		{1, "b0", ""},
		{1, "b1", "by evicting [/b0] is better"},
		{1, "b0 b1", "could be spared"},
		{1, "", "rule: room"},
		{3, "b0 b2 b3", "rule: limit"},
		{1, "b2", "rule: minimum"},
		{1, "a5", "rule: priority"},
		{2, "b0 b1", ""},
		{2, "c6 b0", "rule: claim"},
		{1, "c6", "rule: borrowed"},
		{3, "a4", "rule: stay"},
	} {
		m := &preemption.Pod{Name: "m", Queue: "a", Priority: 5, Requests: gpus(x.gpus)}
		r := &preemption.GangResult{Gang: &preemption.Gang{Priority: 5, Members: []*preemption.Pod{m}}, Outcome: preemption.OutcomePreempt,
			Exact: true, Assignments: []preemption.Assignment{{Pod: m, Node: node}}}
		for name := range strings.FieldsSeq(x.victims) {
			r.Victims = append(r.Victims, preemption.NewPodVictim(pods[name], node))
		}
		err := preemptiontest.CheckGang(c, r, preemptiontest.Settings{Most: 7})
		if (err == nil) != (x.want == "") || err != nil && !strings.Contains(err.Error(), x.want) {
			t.Errorf("%d GPUs by evicting %q: %v, want %q", x.gpus, x.victims, err, x.want)
		}
		if x.want == "" {
			r.Outcome, r.Victims, r.Assignments[0].Node = preemption.OutcomeUnhelpful, nil, nil
			if preemptiontest.CheckGang(c, r, preemptiontest.Settings{Most: 7}) == nil {
				t.Error("an exact unhelpful result passes, although there is a plan")
			}
		}
	}
}

// Ads is guaranteed 1 GPU, and only its low pod takes it over that. The rule does not yield, because a higher pod of web is pending.
func TestCheckResultKnowsTheRankRule(t *testing.T) {
	gpu := preemption.Resources{"gpu": 1}
	node := &preemption.Node{Name: "n", Allocatable: preemption.Resources{"gpu": 2}}
	urgent := &preemption.Pod{Name: "urgent", Queue: "ads", NodeName: "n", Priority: 100, Requests: gpu}
	c, err := preemption.NewCluster(preemption.ClusterState{
		Nodes:  []*preemption.Node{node},
		Queues: []*preemption.Queue{{Name: "ads", Guarantee: gpu}, {Name: "web", Guarantee: gpu}},
		Pods:   []*preemption.Pod{urgent, {Name: "low", Queue: "ads", NodeName: "n", Requests: gpu}, {Name: "ahead", Queue: "web", Priority: 500, Requests: gpu}},
	})
	if err != nil {
		t.Fatal(err)
	}
	for priority, isLegal := range map[int32]bool{100: false, 101: true} {
		p := &preemption.Pod{Name: "new", Queue: "web", Priority: priority, Requests: gpu}
		r := &preemption.Result{
			Preemptor: p, Outcome: preemption.OutcomePreempt, Node: node, Victims: []*preemption.Victim{preemption.NewPodVictim(urgent, node)},
		}
		err := preemptiontest.CheckResult(c, nil, p, r, preemptiontest.Settings{})
		if (err == nil) != isLegal || err != nil && !strings.Contains(err.Error(), "rule: rank") {
			t.Errorf("priority %d: %v; want legal: %t", priority, err, isLegal)
		}
	}
}
