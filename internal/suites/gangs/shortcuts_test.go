package gangs

import (
	"slices"
	"testing"

	"example.com/preemption"
)

// A decision reuses rankings, verdicts and prepared filters. In these cases it must not reuse them for too long.

// joinJob makes pods of one priority an atomic group.
func (x *smallCase) joinJob(pods ...*preemption.Pod) {
	x.state.PodGroups = []*preemption.PodGroup{{Name: "job", Priority: pods[0].Priority, DisruptionMode: preemption.DisruptAll}}
	for _, p := range pods {
		p.Group = "job"
	}
}

// The first member condemns the job, so the job's other node then costs only a small pod, and becomes the cheapest.
func TestPlacerFollowsACondemnedJob(t *testing.T) {
	nodes := []string{"job 4 5", "web 1 5, web 1 5, web 1 0", "web 1 5, web 1 5, web 1 1", "job 4 5, log 0 3"}
	x := attemptCase{nodes: nodes, members: []int64{4, 4}}.build(t)
	x.joinJob(x.state.Pods[0], x.state.Pods[7])
	if r := x.decide(t, x.cluster(t), nil); !slices.Equal(names(r.Delete), []string{"p0", "p7"}) {
		t.Errorf("want only the job evicted, got:\n%s", r.Explain())
	}
}

// Two members exceed the guarantee and may not reclaim the job, but one may. So the placer is asked again, without the job.
func TestFewerMembersMayReclaimAJobThatAllMayNot(t *testing.T) {
	x := attemptCase{nodes: slices.Repeat([]string{"job 4 99"}, 6), members: []int64{4, 4}}.build(t)
	x.joinJob(x.state.Pods...)
	x.addQueues(20)
	x.gang.MinCount = 1
	planner := preemption.GivenPlacement{Placer: preemption.FirstNode(preemption.DefaultFilters()...)}
	if r := x.decide(t, x.cluster(t), planner); placed(r) != 1 {
		t.Errorf("want one member placed, got:\n%s", r.Explain())
	}
}

// Pods are being moved for the first and the last member. The one between them has no such pod, but repels the last from
// its rack. So the last is not feasible on its node, and the gang waits whether or not the first is of the same kind.
func TestAMemberThatAwaitsNoMoveStillRepels(t *testing.T) {
	for _, first := range []int64{1, 2} {
		x := attemptCase{nodes: []string{"", "web 1 0", "", ""}, members: []int64{first, 2, 2}}.build(t)
		constrain(x.gang, nil)
		x.gang.Members[1].Constraints = &preemption.Constraints{PodAntiAffinity: towardsJob("rack")}
		for i, node := range []string{"n0", "n2", "n3"} {
			x.gang.Members[i].NominatedNode = node
		}
		moved := x.state.Pods[0]
		moved.Termination, moved.AwaitedOn = preemption.TerminatingOther, []string{"n0", "n3"}
		x.state.Pods = append(x.state.Pods, x.gang.Members...)
		if r := x.decide(t, x.cluster(t), nil); r.Outcome != preemption.OutcomeWaiting {
			t.Errorf("with a first member of %d GPUs, want the gang to wait, got:\n%s", first, r.Explain())
		}
	}
}
