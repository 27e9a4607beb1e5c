package defaults

import (
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/preemptiontest"
)

// These tests show where each default rule ends.

func withGrace(d time.Duration) func(*preemption.Pod) {
	return func(p *preemption.Pod) { p.GracePeriod = d }
}

func ofJob(p *preemption.Pod) { p.Owner = preemption.Owner{Kind: "Job", Name: p.Name} }

// Two pods have started at noon.
func TestAVictimIsStuckOnlyAfterTwoMinutes(t *testing.T) {
	for overdue, victims := range map[time.Duration][]string{2 * time.Minute: nil, 2*time.Minute + time.Second: {"report"}} {
		urgent := pod("urgent", "", 1000, 1, 0)
		urgent.NominatedNode = "a"
		c := build(t, preemption.ClusterState{
			Nodes: list(node("a", 1, ""), node("b", 1, ""), node("c", 1, "")),
			Pods: list(pod("victim", "a", 0, 1, 999, ending(preemption.TerminatingByPreemption, -overdue)),
				pod("report", "b", 10, 1, 0), pod("db", "c", 2000, 1, 0), urgent),
		})
		want(t, judged(t, c, urgent).Delete, victims...)
	}
}

func TestAnEarlierVictimIsSharedUnlessItTakesLonger(t *testing.T) {
	for grace, victims := range map[time.Duration][]string{time.Minute: nil, time.Minute + time.Second: {"quick", "slow"}} {
		leaving := func(name string) *preemption.Pod {
			return pod(name, "a", 0, 1, 99, ofJob, ending(preemption.TerminatingByPreemption, grace), withGrace(grace))
		}
		c := build(t, preemption.ClusterState{
			Nodes: list(node("a", 2, ""), node("b", 2, "")),
			Pods: list(leaving("first"), leaving("second"),
				pod("quick", "b", 0, 1, 9, ofJob, withGrace(time.Second)), pod("slow", "b", 0, 1, 9, ofJob, withGrace(time.Minute))),
		})
		want(t, judged(t, c, pod("urgent", "", 1000, 2, 0)).Delete, victims...)
	}
}

// The cluster is quiet, so the deleted pod on node a may hang. The pods on node b are the alternative.
func TestAGangAvoidsADeletedPodOnlyAtNoFurtherCost(t *testing.T) {
	for name, c := range map[string]struct {
		others  []*preemption.Pod
		victims []string
	}{
		"an equal pod": {list(pod("batch", "b", 0, 2, 120)), list("batch")},
		"a higher pod": {list(pod("batch", "b", 10, 2, 120)), nil},
		"two pods":     {list(pod("batch-1", "b", 0, 1, 120), pod("batch-2", "b", 0, 1, 120)), nil},
		"a PDB":        {list(pod("web", "b", 0, 2, 120, of("web"))), nil},
	} {
		t.Run(name, func(t *testing.T) {
			cluster := build(t, preemption.ClusterState{
				Nodes: list(node("a", 2, ""), node("b", 2, "")), DisruptionBudgets: pdb(selecting("web"), 0),
				Pods: append(c.others, pod("deleted", "a", 0, 2, 540, ending(preemption.TerminatingOther, time.Hour))),
			})
			want(t, plan(t, cluster, pod("worker", "", 100, 2, 0)).Delete, c.victims...)
		})
	}
}

// The deleted pod is a minute overdue, which is too little to prove that it is stuck.
func TestAGangDoesNotCountOnAnOverduePod(t *testing.T) {
	c := build(t, preemption.ClusterState{Nodes: list(node("a", 1, ""), node("b", 1, "")), Pods: list(
		pod("batch", "a", 0, 1, 540), pod("deleted", "b", 0, 1, 540, ending(preemption.TerminatingOther, -time.Minute)),
		pod("agent-a", "a", 500, 0, 0), pod("agent-b", "b", 500, 0, 0),
	)})
	want(t, plan(t, c, pod("worker", "", 100, 1, 0)).Delete, "batch")
}

func TestAGangWithoutAPriorityIsJudgedBesideAStuckPod(t *testing.T) {
	c := build(t, preemption.ClusterState{Nodes: list(node("a", 2, ""), node("b", 2, ""), node("c", 2, "")), Pods: list(
		pod("stuck", "a", 0, 2, 999, ending(preemption.TerminatingByPreemption, -time.Hour)),
		pod("report", "b", 10, 2, 0), pod("db", "c", 500, 2, 0),
	)})
	gang := &preemption.Gang{Namespace: "ns", Name: "job", Members: list(pod("w1", "", 800, 1, 0), pod("w2", "", 100, 1, 0))}
	r, err := new(preemption.Evaluator).PreemptGroup(t.Context(), c, gang, nil)
	check(t, err)
	check(t, preemptiontest.CheckGang(c, r, preemptiontest.Settings{}))
	if want(t, r.Delete, "report"); r.Gang != gang {
		t.Errorf("the result has the gang %+v, want the caller's", r.Gang)
	}
}

func TestAPodThatIsBeingDeletedWaitsForNobody(t *testing.T) {
	c := build(t, preemption.ClusterState{Nodes: list(node("a", 1, ""), node("b", 1, "")), Pods: list(
		pod("old", "a", 10, 1, 9, ofJob, ending(preemption.TerminatingOther, time.Second)), pod("batch", "b", 0, 1, 9, ofJob),
	)})
	e := preemption.Evaluator{WaitFor: preemption.EndingWithin(noon, time.Minute)}
	for why, awaited := range map[preemption.Termination][]string{preemption.NotTerminating: {"old"}, preemption.TerminatingOther: nil} {
		r, err := e.Preempt(t.Context(), c, pod("urgent", "", 1000, 1, 0, func(p *preemption.Pod) { p.Termination = why }))
		check(t, err)
		if want(t, r.Delete); !slices.Equal(names(r.Waiting), awaited) {
			t.Errorf("with the termination %v it waits for %v, want %v", why, r.Waiting, awaited)
		}
	}
}

// An elastic group brings the rules for tenants, under which a terminating pod has left its group.
func TestAGroupThatComesOrGoesDecidesLikeARebuiltCluster(t *testing.T) {
	c := build(t, preemption.ClusterState{
		Nodes:     list(node("a", 1, ""), node("b", 1, "")),
		Pods:      list(pod("w1", "a", 10, 1, 9, in("train"), ending(preemption.TerminatingOther, time.Minute)), pod("w2", "b", 10, 1, 9, in("train"))),
		PodGroups: list(&preemption.PodGroup{Namespace: "ns", Name: "train", Priority: 10, DisruptionMode: preemption.DisruptAll}),
	})
	urgent := pod("urgent", "", 1000, 1, 0)
	check(t, c.SetPodGroup(&preemption.PodGroup{Namespace: "ns", Name: "elastic", DisruptionMode: preemption.DisruptAll, MinCount: 1}))
	want(t, decide(t, c, urgent).Delete, names(decide(t, build(t, c.State()), urgent).Delete)...)
	check(t, c.RemovePodGroup("ns", "elastic"))
	want(t, decide(t, c, urgent).Delete, names(decide(t, build(t, c.State()), urgent).Delete)...)
}

// Without a limit, node a has room for any number of pods, so node b is the tighter one.
func TestPackingByPodCountPrefersANodeWithALimit(t *testing.T) {
	unlimited := node("a", 1, "")
	delete(unlimited.Allocatable, preemption.PodCount)
	c := build(t, preemption.ClusterState{Nodes: list(unlimited, node("b", 1, ""))})
	r, err := (&preemption.Evaluator{Pack: preemption.PodCount}).Preempt(t.Context(), c, pod("web", "", 0, 1, 0))
	if check(t, err); r.Node.Name != "b" {
		t.Errorf("the pod goes to %s, want b", r.Node)
	}
}

func TestAPodThatIsBeingDeletedNeitherWaitsNorCountsItsSiblings(t *testing.T) {
	replica := func(name string, changes ...func(*preemption.Pod)) *preemption.Pod {
		return pod(name, "", 1000, 2, 0, append(changes, of("web"), spreadBy("host", selecting("web")))...)
	}
	e := preemption.Evaluator{WaitFor: func(*preemption.Pod, []*preemption.Pod) bool { return true }}
	for why, isLive := range map[preemption.Termination]bool{preemption.NotTerminating: true, preemption.TerminatingOther: false} {
		asked, deleted := replica("asked", nominatedTo("node-old-1"), ending(why, 0)), ending(preemption.TerminatingOther, time.Minute)
		c := build(t, full(alone("old-1", 9, withPriority(1000), deleted), alone("old-2", 9, withPriority(1000), deleted),
			replica("sibling", nominatedTo("node-old-2")), asked))
		r, err := e.Preempt(t.Context(), c, asked)
		check(t, err)
		if counted := e.CountedNominees(t.Context(), c, asked); (r.Outcome == preemption.OutcomePreempt) != isLive || (len(counted) > 0) != isLive {
			t.Errorf("live: %t; the outcome is %v, and it counts %v", isLive, r.Outcome, counted)
		}
	}
}

// The gang's node has room for it, but not beside an equal that was nominated later. It would start first, unless pods are
// being moved for it.
func TestAGangThatAwaitsMovesDoesNotStartBeforeThem(t *testing.T) {
	e := preemption.Evaluator{WaitFor: func(*preemption.Pod, []*preemption.Pod) bool { return true }}
	for marked, want := range map[string]preemption.Outcome{"a": preemption.OutcomeWaiting, "other": preemption.OutcomeFits} {
		moved, member := pod("moved", "a", 2000, 1, 9, ending(preemption.TerminatingOther, time.Minute)), pod("member", "", 100, 1, 0, nominatedTo("a"))
		moved.AwaitedOn = list(marked)
		c := build(t, preemption.ClusterState{Nodes: list(node("a", 2, "")), Pods: list(moved, member, pod("later", "", 100, 1, 0, nominatedTo("a")))})
		r, err := e.PreemptGroup(t.Context(), c, &preemption.Gang{Name: "job", Priority: 100, Members: list(member)}, nil)
		check(t, err)
		if r.Outcome != want {
			t.Errorf("the moved pod is awaited on node %s, and the outcome is %v, want %v", marked, r.Outcome, want)
		}
	}
}
