package gangs

import (
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// wantFit wants both planners to place the gang without evictions, and to clear so many nominations.
func (x *smallCase) wantFit(t *testing.T, cleared int) {
	t.Helper()
	for _, planner := range bothPlanners {
		r := legalPlan(t, fixture.Strict(t), x.evaluator, x.cluster(t), x.gang, planner)
		if r.Outcome != preemption.OutcomeFits || len(r.ClearNominations) != cleared {
			t.Errorf("%T: want it to fit and to clear %d nominations, got:\n%s", planner, cleared, r.Explain())
		}
	}
}

// Each of two slices has a small leader and a worker. The first rack has room only for a worker. The other two each have
// an empty node, and one with a small pod.
func TestSlicesWithLeadersFit(t *testing.T) {
	for _, test := range []struct {
		name, small string
		members     []int64
		change      func(x *smallCase, leader, worker *preemption.Pod)
	}{
		{name: "beside pods that may be evicted", small: "web 1 0", members: []int64{1, 4}},
		{name: "beside pods that may not", small: "web 1 99", members: []int64{1, 4}},
		{name: "with the leaders last", small: "web 1 0", members: []int64{4, 1}},
		{"where the leader needs the empty node", "web 1 0", []int64{2, 3}, func(x *smallCase, leader, _ *preemption.Pod) {
			leader.NodeSelector = map[string]string{"leaders": "yes"}
			for rack := range slices.Chunk(x.state.Nodes, 2) {
				rack[0].Labels["leaders"] = "yes"
			}
		}},
		{"where the worker has to follow the leader", "web 1 0", []int64{2, 3}, func(_ *smallCase, _, worker *preemption.Pod) {
			delete(worker.Labels, "slice")
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			x := attemptCase{nodes: []string{"", "db 4 99", "", test.small, "", test.small}, members: slices.Repeat(test.members, 2)}.build(t)
			inSlices(x.gang, 2)
			for slice := range slices.Chunk(x.gang.Members, 2) {
				if test.change != nil {
					test.change(x, slice[0], slice[1])
				}
			}
			x.wantFit(t, 0)
		})
	}
}

// The filter lets a leader join its worker, but not a worker its leader. Placing the largest member first would share
// the empty node, which is infeasible in the order of the gang.
func TestSlicesWithLeadersAreFeasibleInTheirOrder(t *testing.T) {
	workerFirst := preemption.PodsFilter("WorkerFirst", true, func(m *preemption.Pod, _ *preemption.Node, pods []*preemption.Pod) preemption.Status {
		return refusedIf(m.Requests["gpu"] > 1 && len(pods) > 0)
	})
	x := attemptCase{nodes: []string{"", "db 4 99", "", "web 4 0", "", "web 4 0"}, members: []int64{1, 3, 1, 3}, filter: workerFirst}.build(t)
	inSlices(x.gang, 2)
	if r := x.decide(t, x.cluster(t), preemption.BestPlacement{}); placed(r) != 4 {
		t.Errorf("want a plan, got:\n%s", r.Explain())
	}
}

// The first rack is too full, and a node of the second has been cleared for a pod of lower priority.
func TestSlicesThatFitSpareANominee(t *testing.T) {
	for _, test := range []struct {
		name                string
		members             []int64
		emptyRacks, cleared int
	}{
		{"equal slices", []int64{4, 4, 4, 4}, 2, 0},
		{"unequal slices", []int64{4, 4, 3, 3}, 2, 0},
		{"unless they need its rack", []int64{4, 4, 4, 4}, 1, 1},
	} {
		t.Run(test.name, func(t *testing.T) {
			nodes := append([]string{"", "db 4 99", "web 4 5", ""}, make([]string, 2*test.emptyRacks)...)
			x := attemptCase{nodes: nodes, members: test.members, queues: true}.build(t)
			inSlices(x.gang, 2)
			x.state.Pods[1].NodeName, x.state.Pods[1].NominatedNode = "", "n2"
			x.wantFit(t, test.cleared)
		})
	}
}
