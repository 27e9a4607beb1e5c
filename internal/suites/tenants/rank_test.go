package tenants

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/preemptiontest"
)

var respectingPDBs = preemption.Evaluator{Budgets: preemption.BudgetsRespected}

// withHigherPendingPod returns a cluster in which the rank rule yields to no pod of web, because a higher one may take its guarantee.
func withHigherPendingPod(t *testing.T, c *preemption.Cluster) *preemption.Cluster {
	c = c.Clone()
	check(t, c.AddPod(pod("ahead", "web", 5000, 8, "")))
	return c
}

// exposed has a pod that fills the guarantee of ads, and a small one beside it.
func exposed(t *testing.T, small int32) *preemption.Cluster {
	return cluster(t, nodes(8, 2), teams(8, 8), pod("urgent", "ads", 1000, 8, "n0"), pod("small", "ads", small, 1, "n1"))
}

func TestRankRule(t *testing.T) {
	for name, x := range map[string]struct {
		small, preemptor int32
		gpus             int64
		victim           string
	}{
		"a low teammate exposes no urgent pod":   {0, 0, 4, ""},
		"not to an equal pod either":             {0, 1000, 4, ""},
		"a higher pod reclaims":                  {0, 1001, 4, "urgent"},
		"the low teammate is reclaimed":          {0, 0, 2, "small"},
		"raising all priorities protects nobody": {1000, 0, 4, "urgent"},
		"a teammate need only be a little lower": {999, 0, 4, ""},
	} {
		t.Run(name, func(t *testing.T) {
			wantAloneAndAsGang(t, byDefault, exposed(t, x.small), pod("new", "web", x.preemptor, x.gpus, ""), x.victim, "")
		})
	}
}

func TestARefusalNamesTheRankRule(t *testing.T) {
	x, err := byDefault.Examine(t.Context(), exposed(t, 0), pod("new", "web", 0, 4, ""))
	check(t, err)
	if rule := "Rank rule: queue ads keeps these pods, because only lower pods take it over its guarantee of gpu"; !strings.Contains(x.Explain(), rule) {
		t.Errorf("want %q in:\n%s", rule, x.Explain())
	}
}

func TestATeammateThatCannotBeEvictedShieldsNobody(t *testing.T) {
	preemptor := pod("new", "web", 0, 4, "")
	wantAloneAndAsGang(t, sparing("small"), exposed(t, 0), preemptor, "urgent", "")
	wantAloneAndAsGang(t, sparing("another"), exposed(t, 0), preemptor, "", "")
	for allowed, victim := range []string{"urgent", ""} {
		c := exposed(t, 0)
		protect(t, c, int32(allowed), "small")
		wantAloneAndAsGang(t, respectingPDBs, c, preemptor, victim, "")
		wantAloneAndAsGang(t, byDefault, c, preemptor, "", "")
	}
}

func TestAPDBThatAllowsSomeEvictionsProtectsTheOtherTeammates(t *testing.T) {
	for allowed, victim := range []string{"urgent", "urgent", ""} {
		c := exposed(t, 0)
		check(t, c.AddPod(pod("second", "ads", 0, 1, "n1")))
		protect(t, c, int32(allowed), "small", "second")
		wantAloneAndAsGang(t, respectingPDBs, c, pod("new", "web", 0, 4, ""), victim, "")
	}
}

// Each job has a launcher of a high priority. Had that raised only itself, either job would fit the guarantee, and both would stay.
func TestAHighLauncherGuaranteesNoLowWorkers(t *testing.T) {
	c := cluster(t, nodes(8, 8), teams(8, 8),
		in("a", pod("a-launcher", "ads", 1000, 0, "n0")), in("a", pod("a-worker", "ads", 0, 8, "n0")),
		in("b", pod("b-launcher", "ads", 1000, 0, "n1")), in("b", pod("b-worker", "ads", 0, 8, "n1")),
	)
	wantAloneAndAsGang(t, byDefault, c, only("n0", pod("new", "web", 0, 8, "")), "a-launcher a-worker", "")
}

// The launcher is within the guarantee of CPUs, but it must not keep its borrowing workers from being ended.
func TestALauncherEndsWithItsWorkers(t *testing.T) {
	all, queues := nodes(8), teams(0, 8)
	all[0].Allocatable[preemption.CPU], queues[0].Guarantee[preemption.CPU] = 8000, 4000
	launcher := in("job", pod("launcher", "ads", 0, 0, "n0"))
	launcher.Required, launcher.Requests = true, preemption.Resources{preemption.CPU: 1000}
	c := cluster(t, all, queues, launcher, in("job", pod("worker-0", "ads", 0, 4, "n0")), in("job", pod("worker-1", "ads", 0, 4, "n0")))
	check(t, c.SetPodGroup(&preemption.PodGroup{Name: "job", DisruptionMode: preemption.DisruptAll, MinCount: 2}))
	want(t, decide(t, c, pod("new", "web", 0, 8, "")), "launcher worker-0 worker-1", "")
}

// Ads uses its parent's whole guarantee for an urgent pod, and its low pod takes the parent over that.
func TestTheRankRuleHoldsForAParent(t *testing.T) {
	queues := append(teams(4, 8), &preemption.Queue{Name: "ml", Guarantee: preemption.Resources{gpu: 8}})
	queues[0].Parent = "ml"
	c := cluster(t, nodes(8, 2), queues, pod("urgent", "ads", 1000, 8, "n0"), pod("small", "ads", 0, 1, "n1"))
	wantAloneAndAsGang(t, byDefault, c, pod("new", "web", 0, 4, ""), "", "")
}

func TestANomineeBorrowsOnlyBesideItsPeers(t *testing.T) {
	for _, x := range []struct {
		small, preemptor int32
		cleared          string
	}{{0, 0, ""}, {0, 1000, ""}, {0, 1001, "urgent"}, {1000, 0, "urgent"}} {
		c := cluster(t, nodes(8, 2), teams(8, 8), nominated("n0", pod("urgent", "ads", 1000, 8, "")), pod("small", "ads", x.small, 1, "n1"))
		if got := names(decide(t, c, pod("new", "web", x.preemptor, 4, "")).ClearNominations); got != x.cleared {
			t.Errorf("beside a teammate of priority %d, priority %d clears [%s]; want [%s]", x.small, x.preemptor, got, x.cleared)
		}
	}
}

// The cluster keeps counts for the rule, which have to follow its updates.
func TestTheRankRuleFollowsUpdates(t *testing.T) {
	c, preemptor := exposed(t, 0), pod("new", "web", 0, 4, "")
	before := c.Clone()
	check(t, c.UpdatePod(pod("small", "ads", 1000, 1, "n1")))
	check(t, c.SetQueue(&preemption.Queue{Name: "lab"}))
	wantAloneAndAsGang(t, byDefault, c, preemptor, "urgent", "")
	wantAloneAndAsGang(t, byDefault, before, preemptor, "", "")

	check(t, c.UpdatePod(in("job", pod("small", "ads", 0, 1, "n1"))))
	for priority, victim := range map[int32]string{0: "", 1000: "urgent"} {
		check(t, c.SetPodGroup(&preemption.PodGroup{Name: "job", Priority: priority}))
		wantAloneAndAsGang(t, byDefault, c, preemptor, victim, "")
	}
}

// wantRankRule lets a pod of web at priority 0 ask for all of n0. If the rank rule protects a pod there, nobody is evicted, and
// CheckResult refuses the plan that empties the node.
func wantRankRule(t *testing.T, e preemption.Evaluator, c *preemption.Cluster, protects bool) {
	t.Helper()
	c = withHigherPendingPod(t, c)
	n := c.Node("n0")
	p := only("n0", pod("new", "web", 0, n.Allocatable[gpu], ""))
	if !protects {
		wantAloneAndAsGang(t, e, c, p, names(c.PodsOn(n)), "")
		return
	}
	wantAloneAndAsGang(t, e, c, p, "", "")
	r := &preemption.Result{Outcome: preemption.OutcomePreempt, Node: n, Victims: c.Release().Victims(n, c, c.Groups())}
	if err := preemptiontest.CheckResult(c, nil, p, r, preemptiontest.Settings{Evaluator: e}); err == nil || !strings.Contains(err.Error(), "rule: rank") {
		t.Errorf("of evicting %v the check says %v; want the rank rule", r.Victims, err)
	}
}

// Ads is guaranteed 4 GPUs. Its low pod on n1 takes it so far over that the borrowed rule protects nobody.
func TestTheRankRuleHoldsForEachVictimWithTheOthersGone(t *testing.T) {
	ads := func(name string, priority int32, gpus int64, node string) *preemption.Pod {
		return pod(name, "ads", priority, gpus, node)
	}
	for name, x := range map[string]struct {
		pods     []*preemption.Pod
		protects bool
	}{
		"both victims borrow":            {[]*preemption.Pod{ads("a", 9, 2, "n0"), ads("b", 5, 2, "n0"), ads("c", 9, 4, "n1")}, false},
		"only the lower victim borrows":  {[]*preemption.Pod{ads("a", 9, 2, "n0"), ads("b", 5, 2, "n0"), ads("c", 5, 4, "n1")}, true},
		"only the higher victim borrows": {[]*preemption.Pod{ads("a", 9, 3, "n0"), ads("b", 5, 1, "n0"), ads("c", 9, 2, "n1")}, true},
		"only the first victim borrows":  {[]*preemption.Pod{ads("a", 9, 3, "n0"), ads("b", 9, 1, "n0"), ads("c", 9, 3, "n1")}, true},
		"only the second victim borrows": {[]*preemption.Pod{ads("a", 9, 1, "n0"), ads("b", 9, 3, "n0"), ads("c", 9, 3, "n1")}, true},
	} {
		t.Run(name, func(t *testing.T) {
			c := cluster(t, nodes(4, 8), teams(4, 8), append(x.pods, ads("low", 0, 4, "n1"))...)
			wantRankRule(t, byDefault, c, x.protects)
		})
	}
}

// Ads is guaranteed 4 GPUs, and its urgent pod is on the only node that the pod of web can use. Web is guaranteed 8.
func TestWhenTheRankRuleYields(t *testing.T) {
	type pods = []*preemption.Pod
	for name, x := range map[string]struct {
		low    int64 // the GPUs of a low pod of ads on another node
		ofWeb  pods
		yields bool
	}{
		"ads keeps its whole guarantee":                 {4, nil, true},
		"ads would fall short":                          {3, nil, false},
		"a higher pending pod leaves enough":            {4, pods{pod("ahead", "web", 1, 4, "")}, true},
		"a higher pending pod does not":                 {4, pods{pod("ahead", "web", 1, 5, "")}, false},
		"two higher pending pods do not":                {4, pods{pod("a", "web", 1, 3, ""), pod("b", "web", 2, 2, "")}, false},
		"an equal pending pod does not count":           {4, pods{pod("ahead", "web", 0, 5, "")}, true},
		"nor does one beyond the guarantee":             {4, pods{pod("ahead", "web", 1, 9, "")}, true},
		"nor a gang beyond the guarantee":               {4, pods{in("g", pod("a", "web", 1, 5, "")), in("g", pod("b", "web", 1, 5, ""))}, true},
		"nor one that is beyond it beside a higher pod": {4, pods{pod("runs", "web", 2, 4, "n2"), pod("ahead", "web", 1, 5, "")}, true},
		"one that is beyond it beside a lower pod does": {4, pods{pod("runs", "web", 0, 4, "n2"), pod("ahead", "web", 1, 5, "")}, false},
	} {
		t.Run(name, func(t *testing.T) {
			c := cluster(t, nodes(4, 4, 4), teams(4, 8), append(x.ofWeb, pod("urgent", "ads", 9, 4, "n0"), pod("low", "ads", 0, x.low, "n1"))...)
			wantAloneAndAsGang(t, byDefault, c, only("n0", pod("new", "web", 0, 4, "")), map[bool]string{true: "urgent"}[x.yields], "")
		})
	}
}

// The parent ml is guaranteed 4 GPUs. Either pod on n0 could go, but without both it would keep only 3.
func TestTheRankRuleDoesNotYieldIfASiblingsVictimLeavesTheParentShort(t *testing.T) {
	queues := append(teams(0, 8), &preemption.Queue{Name: "research", Parent: "ml"}, &preemption.Queue{Name: "ml", Guarantee: preemption.Resources{gpu: 4}})
	queues[0].Parent = "ml"
	for low, victims := range map[int64]string{3: "", 4: "a b"} {
		c := cluster(t, nodes(4, 4), queues, pod("a", "ads", 9, 2, "n0"), pod("b", "research", 10, 2, "n0"), pod("low", "ads", 0, low, "n1"))
		wantAloneAndAsGang(t, byDefault, c, only("n0", pod("new", "web", 0, 4, "")), victims, "")
	}
}

// Either urgent pod fits the parent's guarantee alone. The rule leaves out only the victims of the pod's own team.
func TestASiblingCountsAlthoughItIsAVictim(t *testing.T) {
	queues := append(teams(0, 8), &preemption.Queue{Name: "research", Parent: "ml"}, &preemption.Queue{Name: "ml", Guarantee: preemption.Resources{gpu: 4}})
	queues[0].Parent = "ml"
	c := cluster(t, nodes(6, 4), queues, pod("a", "ads", 9, 3, "n0"), pod("b", "research", 9, 3, "n0"), pod("low", "ads", 0, 4, "n1"))
	wantRankRule(t, byDefault, c, false)
}

// The job fits the guarantee at the priority of its launcher. A preemptor needs to outrank only the worker that it takes.
func TestAHighLauncherShieldsNoElasticWorkerFromAHigherPod(t *testing.T) {
	for priority, victim := range map[int32]string{10: "", 11: "worker"} {
		c := cluster(t, nodes(4, 8), teams(8, 8),
			in("job", pod("worker", "ads", 10, 4, "n0")), in("job", pod("launcher", "ads", 1000, 4, "n1")), pod("small", "ads", 0, 1, "n1"))
		elastic(t, c, "job")
		wantAloneAndAsGang(t, byDefault, c, only("n0", pod("new", "web", priority, 4, "")), victim, "")
	}
}

// On each of the first twelve nodes a critical pod holds the preemptor's port. Only the pod on the last node can make room.
func TestTheRankRuleIsTheSameAfterManyUselessNodes(t *testing.T) {
	withPort := func(p *preemption.Pod) *preemption.Pod {
		p.HostPorts = []preemption.HostPort{{Port: 80}}
		return p
	}
	pods := []*preemption.Pod{pod("urgent", "ads", 1000, 8, "n12")}
	for i := range 12 {
		node := fmt.Sprint("n", i)
		pods = append(pods, pod("low-"+node, "ads", 0, 8, node), withPort(pod("proxy-"+node, "", critical, 0, node)))
	}
	for name, x := range map[string]struct {
		guarantee int64
		priority  int32
		evaluator preemption.Evaluator
		victim    string
	}{
		"a guaranteed pod": {8, 1000, byDefault, ""},
		"a borrower":       {7, 1000, byDefault, "urgent"},
		"a higher pod":     {8, 1001, byDefault, "urgent"},
		"AnyClaim":         {8, 1000, preemption.Evaluator{AnyClaim: true, Eligible: preemption.EligibleIfAll()}, "urgent"},
	} {
		t.Run(name, func(t *testing.T) {
			c := cluster(t, nodes(slices.Repeat([]int64{8}, 13)...), teams(x.guarantee, 8), pods...)
			wantAloneAndAsGang(t, x.evaluator, withHigherPendingPod(t, c), withPort(pod("new", "web", x.priority, 8, "")), x.victim, "")
		})
	}
}
