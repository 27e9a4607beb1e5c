package combinations

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.com/preemption"
)

// borrowingNominee has a pod of 8 GPUs that waits for its victim on a1, where 7 GPUs are idle.
func borrowingNominee(guarantee int64, more ...string) state {
	return state{
		Nodes:  machines(append([]string{"a1"}, more...)...),
		Queues: list(queue("ads", gpus(8)), queue("lab", resources{gpu: guarantee})),
		Pods:   list(evicted(pod("victim", "lab", "a1", 0, gpus(1))), nominee("big", "lab", "a1", 1000, gpus(8))),
	}
}

// placeEveryWay returns the node, and the nominations to clear, that all ways to ask agree on.
func placeEveryWay(t *testing.T, e preemption.Evaluator, c *preemption.Cluster, p *preemption.Pod) string {
	t.Helper()
	describe := func(outcome preemption.Outcome, n *preemption.Node, cleared []*preemption.Pod) string {
		if outcome != preemption.OutcomeFits {
			return outcome.String()
		}
		return strings.Join(append([]string{n.Name}, names(cleared)...), " clears ")
	}
	r := askPod(t, e, c, p)
	answer := describe(r.Outcome, r.Node, r.ClearNominations)
	for n := range e.Fitting(t.Context(), c, p) {
		want(t, "the first node of Fitting", n, r.Node)
		break
	}
	for _, planner := range bothPlanners {
		r := askGang(t, e, c, &preemption.Gang{Name: p.Name, Priority: p.Priority, Members: list(p)}, planner)
		want(t, "as a gang", describe(r.Outcome, r.Assignments[0].Node, r.ClearNominations), answer)
	}
	return answer
}

func TestNomineeThatWouldBorrowYieldsToAGuarantee(t *testing.T) {
	c, train := cluster(t, borrowingNominee(0)), pod("train", "ads", "", 0, gpus(4))
	want(t, "within its guarantee", placeEveryWay(t, byDefault, c, train), "a1 clears big")
	if err := c.Commit(askPod(t, byDefault, c, train)); err != nil || len(c.NominatedTo("a1")) > 0 {
		t.Errorf("after Commit: %v, and %v are nominated", err, c.NominatedTo("a1"))
	}
}

func TestNomineeHoldsAgainstAllOthers(t *testing.T) {
	train := pod("train", "ads", "", 0, gpus(4))
	want(t, "a guaranteed nominee", placeEveryWay(t, byDefault, cluster(t, borrowingNominee(8)), train), "unhelpful")

	c := cluster(t, borrowingNominee(0))
	anyClaim := preemption.Evaluator{AnyClaim: true, Eligible: preemption.EligibleIfAll()}
	want(t, "AnyClaim", placeEveryWay(t, anyClaim, c, train), "unhelpful")
	never := train.Clone()
	never.PreemptionPolicy = preemption.PreemptNever
	want(t, "a pod that may not preempt", placeEveryWay(t, byDefault, c, never), "ineligible")

	s := borrowingNominee(0)
	s.Queues[0].Guarantee = gpus(3)
	want(t, "a pod beyond its guarantee", placeEveryWay(t, byDefault, cluster(t, s), train), "unhelpful")
}

// Lab is guaranteed 4 GPUs, and has two nominees of 4. Only the less important one would borrow.
func TestMoreImportantNomineeKeepsTheGuarantee(t *testing.T) {
	s := borrowingNominee(4)
	s.Pods = list(nominee("second", "lab", "a1", 1, gpus(4)), nominee("first", "lab", "a1", 2, gpus(4)))
	train := pod("train", "ads", "", 0, gpus(4))
	want(t, "single pods", placeEveryWay(t, byDefault, cluster(t, s), train), "a1 clears second")

	// As a group they borrow together, and the one whose room is taken loses its nomination.
	s.PodGroups, s.Pods = list(group("job", 0)), inGroup("job", s.Pods...)
	want(t, "a group", placeEveryWay(t, byDefault, cluster(t, s), pod("train", "ads", "", 0, gpus(8))),
		"a1 clears first clears second")
}

func TestBorrowingNomineeYieldsAParentsLimit(t *testing.T) {
	s := borrowingNominee(0, "a2")
	s.Queues = append(list(&preemption.Queue{Name: "ml", Limit: gpus(8)}),
		below("ml", s.Queues[0]), below("ml", s.Queues[1]))
	c, train := cluster(t, s), pod("train", "ads", "", 0, gpus(8))
	want(t, "place", placeEveryWay(t, byDefault, c, train), "a2 clears big")
	if err := c.Commit(askPod(t, byDefault, c, train)); err != nil {
		t.Error(err)
	}
}

func TestNomineeThatYieldsAlsoYieldsItsPort(t *testing.T) {
	s, train := borrowingNominee(0), pod("train", "ads", "", 0, gpus(1))
	s.Pods[1].Requests = gpus(1)
	want(t, "room for both", placeEveryWay(t, byDefault, cluster(t, s), train), "a1")
	train.HostPorts = list(preemption.HostPort{Port: 80})
	s.Pods[1].HostPorts = slices.Clone(train.HostPorts)
	want(t, "one port", placeEveryWay(t, byDefault, cluster(t, s), train), "a1 clears big")
}

// A borrower is nominated to the only node, where 7 GPUs are idle. One worker is within the guarantee and takes its
// place. Optional members beyond the guarantee must not cost it that.
func TestOptionalMemberDoesNotCostAGangItsGuarantee(t *testing.T) {
	s := state{
		Nodes: machines("a1"), Queues: list(queue("ads", gpus(4)), queue("lab", gpus(4))),
		Pods: list(evicted(pod("leaving", "lab", "a1", 0, gpus(1))), nominee("borrower", "lab", "a1", 5, gpus(8))),
	}
	for _, s := range list(s, padded("lab", s)) {
		for members, nodes := range map[int]string{1: "a1", 2: "a1 -", 3: "a1 - -"} {
			for _, planner := range bothPlanners {
				c, g := cluster(t, s), gang("job", 0, pods(members, "job", "ads", "", 0, gpus(4))...)
				g.MinCount = 1
				r := askGang(t, byDefault, c, g, planner)
				want(t, "nodes", nodesOf(r.Assignments), nodes)
				want(t, "cleared", fmt.Sprint(names(r.ClearNominations)), "[borrower]")
				commitGang(t, c, r)
			}
		}
	}
}

// Two of the workers are within the guarantee. With few optional members, the plan for both is found and proved.
func TestLargestPartOfAGangTakesTheNomineesPlace(t *testing.T) {
	s := state{
		Nodes: machines("a1"), Queues: list(queue("ads", gpus(4)), queue("lab", gpus(4))),
		Pods: list(evicted(pod("leaving", "lab", "a1", 0, gpus(1))), nominee("borrower", "lab", "a1", 5, gpus(8))),
	}
	for members, nodes := range map[int]string{3: "a1 a1 -", 5: "a1 a1 - - -", 6: "a1 - - - - -"} {
		g := gang("job", 0, pods(members, "job", "ads", "", 0, gpus(2))...)
		g.MinCount = 1
		r := askGang(t, byDefault, cluster(t, s), g, preemption.BestPlacement{})
		want(t, "nodes", nodesOf(r.Assignments), nodes)
		want(t, "exact", r.Exact, members <= 5)
	}
}

// A nominee would take two of the four GPUs that one victim frees on a2. Only on a3 does one victim suffice for both members.
func TestUnequalMembersLeaveRoomForHigherNominees(t *testing.T) {
	nodes := machines("a1", "a2", "a3")
	c := cluster(t, state{Nodes: nodes, Pods: slices.Concat(
		pods(4, "web", "", "a1", 3, gpus(2)),
		onEach(nodes[1:], 2, "", 1, gpus(4)),
		list(nominee("first", "", "a1", 1000, gpus(6)), nominee("second", "", "a2", 1000, gpus(2))),
	)})
	g := gang("job", 100, pod("worker", "", "", 100, gpus(2)), pod("launcher", "", "", 100, gpus(1)))
	r := askGang(t, byDefault, c, g, preemption.BestPlacement{})
	want(t, "nodes", nodesOf(r.Assignments), "a3 a3")
	want(t, "victims", len(r.Delete), 1)
}
