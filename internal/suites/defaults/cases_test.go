// Package defaults tests what the zero Evaluator and the nil planner do without any setting. The expected victims of the
// single cases are model-labelled.
package defaults

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/preemptiontest"
)

func TestALastReplicaIsSpared(t *testing.T) {
	c := build(t, preemption.ClusterState{
		Nodes: list(node("a", 1, ""), node("b", 1, ""), node("c", 1, "")),
		Pods: list(pod("checkout", "a", 0, 1, 1, of("checkout")),
			pod("search-1", "b", 0, 1, 60, of("search")), pod("search-2", "c", 0, 1, 50, of("search"))),
	})
	want(t, decide(t, c, pod("urgent", "", 1000, 1, 0)).Delete, "search-2")
}

func TestABurstIsSharedWithoutAListOfVictims(t *testing.T) {
	var s preemption.ClusterState
	for i := range 12 { // the four replicas of web are the youngest pods
		s.Nodes = append(s.Nodes, node(fmt.Sprint("n", i), 1, ""))
		s.Pods = append(s.Pods, pod(fmt.Sprint("p", i), s.Nodes[i].Name, 0, 1, 10+i, of(list("web", "api", "api")[i/4])))
	}
	victims := settle(t, build(t, s), list(pod("u1", "", 1000, 1, 0), pod("u2", "", 1000, 1, 0), pod("u3", "", 1000, 1, 0)))
	if lost := slices.DeleteFunc(victims, func(p *preemption.Pod) bool { return p.Owner.Name != "web" }); len(lost) > 2 {
		t.Errorf("web loses %v, which is more than half of its pods", lost)
	}
}

func TestNoPDBIsViolatedNeedlessly(t *testing.T) {
	c := build(t, preemption.ClusterState{
		Nodes: list(node("a", 4, "")), DisruptionBudgets: pdb(selecting("web"), 1),
		Pods: list(pod("web-1", "a", 300, 1, 9, of("web")), pod("web-2", "a", 200, 2, 9, of("web")), pod("web-3", "a", 100, 1, 9, of("web"))),
	})
	want(t, decide(t, c, pod("urgent", "", 1000, 2, 0)).Delete, "web-2")
}

func TestAMiscountedViolationCostsNoHigherPriority(t *testing.T) {
	c := build(t, preemption.ClusterState{
		Nodes: list(node("a", 3, ""), node("b", 2, "")), DisruptionBudgets: pdb(selecting("web"), 1),
		Pods: list(pod("web-1", "a", 200, 1, 9, of("web")), pod("web-2", "a", 100, 2, 9, of("web")), pod("api", "b", 500, 2, 9, of("api"))),
	})
	want(t, decide(t, c, pod("urgent", "", 1000, 2, 0)).Delete, "web-2")
}

// This is the only test with a setting. Whoever forbids violations should not need a second one.
func TestARespectedPDBRefusesNobodyNeedlessly(t *testing.T) {
	c := build(t, preemption.ClusterState{
		Nodes: list(node("a", 4, "")), DisruptionBudgets: pdb(selecting("web"), 1),
		Pods: list(pod("large", "a", 200, 3, 9, of("web")), pod("small", "a", 100, 1, 9, of("web"))),
	})
	r, err := (&preemption.Evaluator{Budgets: preemption.BudgetsRespected}).Preempt(t.Context(), c, pod("urgent", "", 1000, 2, 0))
	check(t, err)
	want(t, r.Delete, "large")
}

func TestAnEmptySelectorProtectsOnEveryRelease(t *testing.T) {
	api := pod("api", "b", 500, 1, 9, of("api"))
	api.Namespace = "other"
	c := build(t, preemption.ClusterState{
		Release: preemption.Release137, Nodes: list(node("a", 1, ""), node("b", 1, "")),
		Pods: list(pod("cache", "a", 100, 1, 9, of("cache")), api), DisruptionBudgets: pdb(&preemption.Selector{}, 0),
	})
	want(t, decide(t, c, pod("urgent", "", 1000, 1, 0)).Delete, "api")
}

func TestAPodWithoutLabelsIsProtectedOnEveryRelease(t *testing.T) {
	notAPI := &preemption.Selector{MatchExpressions: []preemption.Requirement{{Key: "app", Operator: preemption.SelectorNotIn, Values: list("api")}}}
	c := build(t, preemption.ClusterState{
		Release: preemption.Release135, Nodes: list(node("a", 1, ""), node("b", 1, "")),
		Pods: list(pod("bare", "a", 100, 1, 9), pod("api", "b", 500, 1, 9, of("api"))), DisruptionBudgets: pdb(notAPI, 0),
	})
	want(t, decide(t, c, pod("urgent", "", 1000, 1, 0)).Delete, "api")
}

func TestAnAtomicGroupIsNeverSplit(t *testing.T) {
	c := build(t, preemption.ClusterState{
		Release: preemption.Release136, Nodes: list(node("a", 1, ""), node("b", 1, "")),
		Pods:      list(pod("w1", "a", 10, 1, 9, in("train")), pod("w2", "b", 10, 1, 9, in("train"))),
		PodGroups: list(&preemption.PodGroup{Namespace: "ns", Name: "train", Priority: 10, DisruptionMode: preemption.DisruptAll}),
	})
	want(t, decide(t, c, pod("urgent", "", 1000, 1, 0)).Delete, "w1", "w2")
}

func TestAGroupDoesNotExposeAHigherPod(t *testing.T) {
	c := build(t, preemption.ClusterState{
		Release: preemption.Release137, Nodes: list(node("a", 1, "")), Pods: list(pod("db", "a", 100, 1, 9, in("db"))),
		PodGroups: list(&preemption.PodGroup{Namespace: "ns", Name: "db"}),
	})
	want(t, decide(t, c, pod("batch", "", 50, 1, 0)).Delete)
}

func TestAPodDoesNotEvictItsOwnGroup(t *testing.T) {
	c := build(t, preemption.ClusterState{
		Nodes:     list(node("a", 1, ""), node("b", 1, "")),
		Pods:      list(pod("worker", "a", 10, 1, 9, in("train")), pod("report", "b", 20, 1, 9)),
		PodGroups: list(&preemption.PodGroup{Namespace: "ns", Name: "train", Priority: 10, DisruptionMode: preemption.DisruptAll}),
	})
	want(t, decide(t, c, pod("launcher", "", 100, 1, 0, in("train"))).Delete, "report")
}

func TestAPodThatFitsElsewhereLeavesANomineeItsRoom(t *testing.T) {
	nominee := pod("nominee", "", 100, 2, 0)
	nominee.NominatedNode = "a"
	c := build(t, preemption.ClusterState{Nodes: list(node("a", 2, ""), node("b", 1, "")), Pods: list(nominee)})
	if r := decide(t, c, pod("urgent", "", 1000, 1, 0)); r.Node.Name != "b" {
		t.Errorf("the pod goes to %s, so the nominee's evictions there were in vain", r.Node.Name)
	}
}

func TestNobodyIsEvictedInVainBesideATerminatingPod(t *testing.T) {
	// Zone x has one web pod too many, and that one cannot be evicted. The spread does not count web-old.
	c := build(t, preemption.ClusterState{
		Nodes: list(node("a", 3, "x"), node("b", 1, "y")),
		Pods: list(pod("web-1", "a", 1000, 1, 9, of("web")), pod("web-old", "a", 0, 0, 9, of("web"), ending(preemption.TerminatingOther, time.Minute)),
			pod("batch", "a", 0, 2, 9), pod("report", "b", 500, 1, 9)),
	})
	want(t, decide(t, c, pod("web-2", "", 1000, 1, 0, of("web"), spreadBy("zone", selecting("web")))).Delete, "report")
}

func TestSpreadReplicasEvictOnlyWhatTheyUse(t *testing.T) {
	var s preemption.ClusterState
	for i := range 30 { // zone 2 has one web pod fewer
		s.Nodes = append(s.Nodes, node(fmt.Sprint("n", i), 1, fmt.Sprint(i%3)))
		p := pod(fmt.Sprint("batch-", i), s.Nodes[i].Name, 0, 1, 10+i)
		if i < 2 {
			p = pod(fmt.Sprint("web-old-", i), s.Nodes[i].Name, 1000, 1, 99, of("web"))
		}
		s.Pods = append(s.Pods, p)
	}
	var replicas []*preemption.Pod
	for i := range 6 {
		replicas = append(replicas, pod(fmt.Sprint("web-", i), "", 1000, 1, 0, of("web"), spreadBy("zone", selecting("web"))))
	}
	if victims := settle(t, build(t, s), replicas); len(victims) != 6 {
		t.Errorf("%d victims, want 6", len(victims))
	}
}

func TestAffinityToALowerPodAllowsPreemption(t *testing.T) {
	c := build(t, preemption.ClusterState{
		Nodes: list(node("a", 2, "")), Pods: list(pod("cache", "a", 100, 1, 9, of("cache")), pod("batch", "a", 100, 1, 99)),
	})
	web := pod("web", "", 1000, 1, 0)
	web.Constraints = &preemption.Constraints{PodAffinity: []preemption.PodAffinityTerm{{TopologyKey: "host", Selector: selecting("cache")}}}
	want(t, decide(t, c, web).Delete, "batch")
}

func TestOneVictimIsTakenWhereOneSuffices(t *testing.T) {
	c := build(t, preemption.ClusterState{
		Nodes: list(node("a", 4, "")), Pods: list(pod("large", "a", 100, 2, 99), pod("small-1", "a", 100, 1, 9), pod("small-2", "a", 100, 1, 9)),
	})
	want(t, decide(t, c, pod("urgent", "", 1000, 2, 0)).Delete, "large")
}

// Pods have started on two nodes an hour after the victim should have ended.
func TestNobodyWaitsForAVictimThatIsLongOverdue(t *testing.T) {
	urgent := pod("urgent", "", 1000, 1, 0)
	urgent.NominatedNode = "a"
	c := build(t, preemption.ClusterState{
		Nodes: list(node("a", 1, ""), node("b", 1, ""), node("c", 1, "")),
		Pods: list(pod("stuck", "a", 0, 1, 999, ending(preemption.TerminatingByPreemption, -time.Hour)),
			pod("report", "b", 10, 1, 0), pod("db", "c", 2000, 1, 0), urgent),
	})
	want(t, decide(t, c, urgent).Delete, "report")
}

func TestGuardOneWrongClockMakesNoVictimLookStuck(t *testing.T) {
	urgent := pod("urgent", "", 1000, 2, 0)
	urgent.NominatedNode = "a"
	c := build(t, preemption.ClusterState{
		Nodes: list(node("a", 2, ""), node("b", 2, ""), node("c", 2, "")),
		Pods: list(pod("leaving", "a", 0, 2, 999, ending(preemption.TerminatingByPreemption, 10*time.Second)),
			pod("early-1", "b", 10, 1, -600), pod("early-2", "b", 10, 1, -600), pod("report", "c", 10, 2, 5), urgent),
	})
	want(t, decide(t, c, urgent).Delete)
}

func TestNoRunningPodGoesWhileAnEqualVictimIsLeaving(t *testing.T) {
	c := build(t, preemption.ClusterState{
		Nodes: list(node("a", 1, ""), node("b", 1, "")),
		Pods:  list(pod("leaving", "a", 0, 1, 99, ending(preemption.TerminatingByPreemption, 10*time.Second)), pod("running", "b", 0, 1, 9)),
	})
	if r := decide(t, c, pod("urgent", "", 1000, 1, 0)); len(r.Delete) > 0 || r.Node.Name != "a" {
		t.Errorf("evicts %v, although a has room in ten seconds", r.Delete)
	}
}

func TestASpreadGangEvictsOnlyWhatItNeeds(t *testing.T) {
	var s preemption.ClusterState
	for i := range 300 {
		n := node(fmt.Sprint("n", i), 2, fmt.Sprint(i%3))
		s.Nodes, s.Pods = append(s.Nodes, n), append(s.Pods, pod(fmt.Sprint("train-", i), n.Name, 10, 1, 9, of("train")), pod(fmt.Sprint("filler-", i), n.Name, 0, 1, 9))
	}
	member := func(name string) *preemption.Pod {
		return pod(name, "", 100, 1, 0, of("train"), spreadBy("zone", selecting("train")))
	}
	if r := plan(t, build(t, s), member("m1"), member("m2"), member("m3")); len(r.Delete) != 3 {
		t.Errorf("%d victims, want 3", len(r.Delete))
	}
}

func TestAGangThatFitsEvictsNobody(t *testing.T) {
	c := build(t, preemption.ClusterState{
		Nodes: list(node("a", 8, ""), node("b", 8, ""), node("c", 8, "")), Pods: list(pod("notebook", "c", 10, 1, 9)),
	})
	r := plan(t, c, pod("launcher", "", 100, 1, 0), pod("w1", "", 100, 8, 0), pod("w2", "", 100, 8, 0))
	if r.Outcome != preemption.OutcomeFits {
		t.Errorf("the outcome is %v, and the victims are %v", r.Outcome, r.Delete)
	}
}

func TestAGangLooksAtItsVictims(t *testing.T) {
	c := build(t, preemption.ClusterState{
		Release: preemption.Release137, Nodes: list(node("a", 8, ""), node("b", 8, ""), node("c", 8, "")),
		Pods: list(pod("serving", "a", 30, 8, 9), pod("young", "b", 10, 8, 9), pod("old", "c", 10, 8, 99)),
	})
	want(t, plan(t, c, pod("w1", "", 100, 4, 0), pod("w2", "", 100, 4, 0)).Delete, "young")
}

func TestAGangDoesNotWaitOnACordonedNode(t *testing.T) {
	a, worker := node("a", 1, ""), pod("worker", "", 100, 1, 0)
	a.Unschedulable, worker.NominatedNode = true, "a"
	c := build(t, preemption.ClusterState{
		Nodes: list(a, node("b", 1, "")),
		Pods:  list(pod("leaving", "a", 0, 1, 9, ending(preemption.TerminatingByPreemption, time.Hour)), pod("report", "b", 10, 1, 9), worker),
	})
	want(t, plan(t, c, worker).Delete, "report")
}

func TestAGangIsPlannedOnEveryRelease(t *testing.T) {
	c := build(t, preemption.ClusterState{Release: preemption.Release134, Nodes: list(node("a", 2, "")), Pods: list(pod("batch", "a", 0, 2, 9))})
	want(t, plan(t, c, pod("w1", "", 100, 1, 0), pod("w2", "", 100, 1, 0)).Delete, "batch")
}

// Each of the remaining tests guards against a way in which the default rules could do worse than kube-scheduler's.

func TestGuardAParentsPriorityStillProtectsUnder137(t *testing.T) {
	c := build(t, preemption.ClusterState{
		Release: preemption.Release137, Nodes: list(node("a", 1, "")), Pods: list(pod("worker", "a", 0, 1, 9, in("workers"))),
		PodGroups:          list(&preemption.PodGroup{Namespace: "ns", Name: "workers", Parent: "ray"}),
		CompositePodGroups: list(&preemption.CompositePodGroup{Namespace: "ns", Name: "ray", Priority: 500}),
	})
	want(t, judged(t, c, pod("urgent", "", 100, 1, 0)).Delete)

	stock := c.State()
	stock.AsKubeScheduler, stock.Release = true, preemption.Release136
	r := judged(t, build(t, stock), pod("urgent", "", 100, 1, 0))
	if want(t, r.Delete, "worker"); preemptiontest.CheckResult(c, nil, r.Preemptor, r, preemptiontest.Settings{}) == nil {
		t.Error("the checker accepts kube-scheduler's victim by the default rules")
	}
}

// No start proves that the pod is overdue.
func TestGuardAGangDoesNotPreferAPodThatMayHang(t *testing.T) {
	c := build(t, preemption.ClusterState{
		Nodes: list(node("a", 1, ""), node("b", 1, "")),
		Pods:  list(pod("batch", "a", 0, 1, 120), pod("stuck", "b", 0, 1, 540, ending(preemption.TerminatingOther, -time.Hour))),
	})
	want(t, plan(t, c, pod("worker", "", 100, 1, 0)).Delete, "batch")
}

// The deleted pod has 30 seconds left. If pods have just started on both nodes, later starts would show that it hangs.
func TestAGangCountsOnADeletedPodUnlessTheClusterIsQuiet(t *testing.T) {
	for minutes, victims := range map[int][]string{1: nil, 120: {"db"}} {
		c := build(t, preemption.ClusterState{Nodes: list(node("a", 1, ""), node("b", 1, "")), Pods: list(
			pod("db", "a", 0, 1, 540, of("db")), pod("deleted", "b", 0, 1, 540, ending(preemption.TerminatingOther, 30*time.Second)),
			pod("agent-a", "a", 500, 0, minutes), pod("agent-b", "b", 500, 0, minutes),
		)})
		want(t, plan(t, c, pod("worker", "", 100, 1, 0)).Delete, victims...)
	}
}

func TestGuardAGangThatFitsIsStillSpread(t *testing.T) {
	c := build(t, preemption.ClusterState{Nodes: list(node("a", 8, ""), node("b", 8, ""))})
	if r := plan(t, c, pod("w1", "", 100, 1, 0), pod("w2", "", 100, 1, 0)); r.Assignments[0].Node == r.Assignments[1].Node {
		t.Error("both members go to one node")
	}
}
