package preemptiontest_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/preemptiontest"
)

// A trial is all that a check is given.
type trial struct {
	preemption.ClusterState
	preemption.Evaluator
	pod    *preemption.Pod
	result preemption.Result
}

// The changes in given are applied to a trial in their order.
type given []func(*trial)

// newTrial returns three full nodes with the pods a, b and c, and a result that evicts the named pod.
// The pods a and b have priority 10, and a is the younger one. The pod c has priority 20.
func newTrial(t *testing.T, victim string, changes given) *trial {
	x := &trial{ClusterState: fullNodes(t, "a 10 2", "b 10 2", "c 20 2"), pod: urgent()}
	x.Release, x.Pods[1].Start = preemption.ReleaseNewest, time.Unix(1, 0)
	x.result.Outcome = preemption.OutcomeUnhelpful
	for i, p := range x.Pods {
		if n := x.Nodes[i]; p.Name == victim {
			x.result = preemption.Result{Outcome: preemption.OutcomePreempt, Node: n, Delete: []*preemption.Pod{p}}
		}
	}
	for _, change := range changes {
		change(x)
	}
	for _, p := range x.result.Delete {
		x.result.Victims = append(x.result.Victims, preemption.NewPodVictim(p, x.result.Node))
	}
	return x
}

// check calls CheckResult, with a Most that just covers the one pod of each node, or with tenants the three of the cluster.
func (x *trial) check(t *testing.T) error {
	c := fixture.NewCluster(t, x.ClusterState)
	s := preemptiontest.Settings{Evaluator: x.Evaluator, Release: x.Release, Groups: c.Groups(), Most: 1}
	if len(x.Queues) > 0 {
		s.Most = 3
	}
	return preemptiontest.CheckResult(c, x.DisruptionBudgets, x.pod, &x.result, s)
}

// checkGang calls CheckGang for a gang of that priority, which needs only its first member.
func (x *trial) checkGang(t *testing.T, priority int32, others ...*preemption.Pod) error {
	g := &preemption.Gang{Priority: priority, MinCount: 1, Members: append([]*preemption.Pod{x.pod}, others...)}
	r := &preemption.GangResult{Gang: g, Outcome: x.result.Outcome, Victims: x.result.Victims}
	for _, m := range g.Members {
		r.Assignments = append(r.Assignments, preemption.Assignment{Pod: m})
	}
	r.Assignments[0].Node = x.result.Node
	return preemptiontest.CheckGang(fixture.NewCluster(t, x.ClusterState), r, preemptiontest.Settings{Evaluator: x.Evaluator})
}

// wantVerdict wants an error with that text, or none if the text is empty.
func wantVerdict(t *testing.T, err error, want string) {
	t.Helper()
	if want != "" {
		wantError(t, err, want)
	} else if err != nil {
		t.Errorf("the check says %v, want no error", err)
	}
}

func asKubeScheduler(x *trial) { x.AsKubeScheduler = true }
func withTenants(x *trial)     { x.Queues = []*preemption.Queue{{Name: "team"}} }
func in136(x *trial)           { x.Release = preemption.Release136 }

// refusing adds a filter that refuses the named node, and that does not promise to be monotone.
func refusing(node string) func(*trial) {
	filter := preemption.PodsFilter("Refusing", false, func(_ *preemption.Pod, n *preemption.Node, _ []*preemption.Pod) (s preemption.Status) {
		if n.Name == node {
			s.Code = preemption.Unschedulable
		}
		return s
	})
	return func(x *trial) { x.Filters = append(preemption.DefaultFilters(), filter) }
}

func TestCheckResultJudgesTheChoice(t *testing.T) {
	exact := func(x *trial) { x.result.Exact = true }
	cutShort := func(x *trial) { x.result.CutShort = true }
	best := func(x *trial) { x.Victims = preemption.VictimsBest }
	respected := func(x *trial) { x.Budgets = preemption.BudgetsRespected }
	counted := func(x *trial) { x.Budgets = preemption.BudgetsExact }
	accepting := func(x *trial) {
		x.Accept = func(*preemption.Pod, *preemption.Node, []*preemption.Victim) (s preemption.Status) { return s }
	}
	noVictim := func(x *trial) { x.Nodes[0].Allocatable[preemption.CPU], x.result.Delete = 4, nil }
	coverAll := func(x *trial) {
		x.DisruptionBudgets = []*preemption.PodDisruptionBudget{{Name: "pdb", Selector: &preemption.Selector{}}}
	}
	violating := func(x *trial) {
		coverAll(x)
		x.DisruptionBudgets[0].Selector.MatchLabels, x.result.Violations = x.Pods[0].Labels, 1
	}
	orders := func(o ...preemption.Order) func(*trial) { return func(x *trial) { x.Orders = o } }
	pending := func(owner preemption.Owner) func(*trial) {
		return func(x *trial) { x.Pods = append(x.Pods, &preemption.Pod{Name: "pending", Owner: owner}) }
	}
	web := preemption.Owner{Kind: "ReplicaSet", Name: "web"}
	owned := func(x *trial) { x.Pods[0].Owner = web }
	preempted := func(x *trial) { x.Pods[2].Termination = preemption.TerminatingByPreemption }
	recent := func(x *trial) { x.RecentVictims = []*preemption.Pod{{Name: "gone", Owner: web}} }
	const better, needless = "evicting [/a] from node n0 is better", "a PDB is violated, but evicting [/b]"
	const betterPlan = "by evicting [/a] is better"
	younger := func(x *trial) { x.Pods[0].Start = time.Unix(2, 0) }
	for name, x := range map[string]struct {
		victim string
		given  given
		want   string
	}{
		"the best victim":                  {"a", given{exact}, ""},
		"an older victim":                  {"b", nil, ""},
		"an older victim called exact":     {"b", given{exact, owned, pending(preemption.Owner{})}, better},
		"no victim":                        {"a", given{noVictim}, "the outcome is preempt, but there is no victim"},
		"a burst with a pending replica":   {"b", given{exact, owned, pending(web)}, ""},
		"a burst with an earlier victim":   {"b", given{exact, owned, preempted}, ""},
		"a burst at a higher cost":         {"c", given{exact, owned, pending(web)}, better},
		"a burst as a reason to refuse":    {"", given{exact, owned, pending(web)}, better},
		"a burst as kube-scheduler":        {"b", given{exact, owned, pending(web), best, asKubeScheduler}, better},
		"a recent victim":                  {"b", given{exact, owned, recent}, ""},
		"a recent victim at a higher cost": {"c", given{exact, owned, recent}, better},
		"tenants, and no burst":            {"b", given{withTenants, younger, exact, owned}, betterPlan},
		"tenants, and a burst":             {"b", given{withTenants, younger, exact, owned, pending(web)}, ""},
		"tenants as kube-scheduler":        {"b", given{withTenants, younger, exact, owned, pending(web), asKubeScheduler}, betterPlan},
		"tenants, and no workload":         {"b", given{withTenants, younger, exact, recent}, betterPlan},
		"a refusal":                        {"", given{respected}, "it stays pending, but evicting [/a]"},
		"a refusal that was cut short":     {"", given{respected, cutShort}, ""},
		"a refusal as kube-scheduler":      {"", given{accepting, asKubeScheduler}, "unhelpful, but it fits on node n0"},
		"a violation with PDBs first":      {"a", given{violating, orders(preemption.DefaultOrders()...)}, needless},
		"a violation with priority first":  {"a", given{violating, orders(preemption.LowestHighestPriority)}, ""},
		"a violation with a custom filter": {"a", given{violating, best, refusing("n2")}, needless},
		"a violation as kube-scheduler":    {"a", given{violating, accepting, asKubeScheduler}, ""},
		"an empty selector":                {"a", given{coverAll, counted, asKubeScheduler}, "0 violations, want 1"},
		"an empty selector in 1.36":        {"a", given{coverAll, counted, asKubeScheduler, in136}, ""},
	} {
		t.Run(name, func(t *testing.T) { wantVerdict(t, newTrial(t, x.victim, x.given).check(t), x.want) })
	}
}

func TestChecksKnowWhoMayBeEvicted(t *testing.T) {
	// below puts the pod a under so many levels of groups. Only the top one has a priority above the preemptor's.
	below := func(levels int) func(*trial) {
		return func(x *trial) {
			x.PodGroups, x.Pods[0].Group = []*preemption.PodGroup{{Name: "job"}}, "job"
			parent, priority := &x.PodGroups[0].Parent, &x.PodGroups[0].Priority
			for i := 1; i < levels; i++ {
				g := &preemption.CompositePodGroup{Name: fmt.Sprint("set", i)}
				x.CompositePodGroups, *parent = append(x.CompositePodGroups, g), g.Name
				parent, priority = &g.Parent, &g.Priority
			}
			*priority = 100
		}
	}
	strangers := func(x *trial) {
		x.PodGroups, x.Pods[0].Group = []*preemption.PodGroup{{Name: "job", Parent: "set"}, {Namespace: "other", Name: "job", Priority: 100}}, "job"
		x.CompositePodGroups = []*preemption.CompositePodGroup{{Name: "set"}, {Name: "other", Priority: 100}, {Namespace: "other", Name: "set", Priority: 100}}
	}
	cousins := func(x *trial) {
		x.PodGroups = []*preemption.PodGroup{{Name: "job", Parent: "set"}, {Name: "own", Parent: "set"}}
		x.CompositePodGroups = []*preemption.CompositePodGroup{{Name: "set", DisruptionMode: preemption.DisruptAll}}
		x.Pods[0].Group, x.pod.Group = "job", "own"
	}
	lowGroupIn137 := func(x *trial) {
		x.PodGroups, x.Release = []*preemption.PodGroup{{Name: "job", Priority: 1}}, preemption.Release137
		x.Pods[0].Group, x.Pods[0].Priority = "job", 100
	}
	stuck := func(x *trial) { overdueBy(time.Hour, &x.ClusterState) }
	running := func(x *trial) { x.Pods[0].Termination = preemption.NotTerminating }
	noDeadline := func(x *trial) { x.Pods[0].TerminatesAt = time.Time{} }
	atomic := func(x *trial) {
		x.PodGroups = []*preemption.PodGroup{{Name: "job", DisruptionMode: preemption.DisruptAll}}
		x.Pods[0].Group, x.Pods[1].Group = "job", "job"
	}
	unbound := func(x *trial) {
		x.Pods[0].NodeName = ""
		x.Eligible = func(_ *preemption.Pod, _ *preemption.Victim, n *preemption.Node) bool { return n.Name == "n1" }
	}
	for name, x := range map[string]struct {
		victim  string
		given   given
		allowed bool
	}{
		"a high group":                           {"a", given{below(1)}, false},
		"a high group at the fourth level":       {"a", given{below(4)}, false},
		"a high group at the fifth level":        {"a", given{below(5)}, true},
		"high groups of other pods":              {"a", given{strangers}, true},
		"a high group as kube-scheduler":         {"a", given{below(1), asKubeScheduler}, true},
		"a tenant's group as kube-scheduler":     {"a", given{below(1), asKubeScheduler, withTenants}, false},
		"a tenant's parent as kube-scheduler":    {"a", given{below(2), asKubeScheduler, withTenants}, true},
		"a high pod of a low group":              {"a", given{lowGroupIn137}, false},
		"the same pod as kube-scheduler":         {"a", given{lowGroupIn137, asKubeScheduler}, true},
		"the preemptor's own composite group":    {"a", given{cousins, in136}, false},
		"a stuck pod":                            {"a", given{stuck}, false},
		"a running pod with a deadline":          {"a", given{stuck, running}, true},
		"a terminating pod without a deadline":   {"a", given{stuck, noDeadline}, true},
		"the rest of a stuck pod's group":        {"b", given{stuck, atomic}, true},
		"a pod beside an overdue pod of no node": {"b", given{stuck, unbound}, true},
	} {
		k := newTrial(t, x.victim, x.given)
		if pod, gang := k.check(t), k.checkGang(t, k.pod.Priority); (pod == nil) != x.allowed || (gang == nil) != x.allowed {
			t.Errorf("%s: CheckResult says %v and CheckGang %v, want allowed to be %t", name, pod, gang, x.allowed)
		}
	}
}

// The members have the priorities 50 and 15, so the gang may evict a pod of priority 10, but none of 20.
func TestCheckGangTakesAMissingPriorityFromTheLowestMember(t *testing.T) {
	low := urgent()
	low.Name, low.Priority = "low", 15
	wantVerdict(t, newTrial(t, "a", nil).checkGang(t, 0, low), "")
	wantVerdict(t, newTrial(t, "c", nil).checkGang(t, 0, low), "rule: priority")
	wantVerdict(t, newTrial(t, "a", given{asKubeScheduler}).checkGang(t, 0, low), "rule: priority")
}

func TestCheckResultCountsNomineesOnlyInACluster(t *testing.T) {
	x := newTrial(t, "a", nil)
	view, s := struct{ preemption.View }{fixture.NewCluster(t, x.ClusterState)}, preemptiontest.Settings{}
	wantVerdict(t, preemptiontest.CheckResult(view, nil, x.pod, &x.result, s), "")
	s.Evaluator.CountNominees = true
	wantVerdict(t, preemptiontest.CheckResult(view, nil, x.pod, &x.result, s), "CountNominees needs the Cluster")
}

// Siblings are nominated to n0 in zone a, and to n1 in zone b. Once both have started, the pod fits on n0 without victims.
func TestCheckResultJudgesCountedNominees(t *testing.T) {
	web := &preemption.Selector{MatchLabels: map[string]string{"app": "web"}}
	siblings := func(x *trial) {
		x.pod.Labels = web.MatchLabels
		x.pod.Constraints = &preemption.Constraints{TopologySpread: []preemption.TopologySpreadConstraint{{TopologyKey: "zone", MaxSkew: 1, Selector: web}}}
		for i, zone := range []string{"a", "b", "a"} {
			x.Nodes[i].Labels = map[string]string{"zone": zone, "host": x.Nodes[i].Name}
		}
		for _, n := range x.Nodes[:2] {
			p := x.pod.Clone()
			p.Name, p.NominatedNode = "to-"+n.Name, n.Name
			x.Pods = append(x.Pods, p)
		}
		x.Nodes[0].Allocatable[preemption.CPU], x.Pods[1].Priority, x.Pods[1].Termination = 6, 50, preemption.TerminatingByPreemption
	}
	waiting := func(x *trial) {
		x.result.Outcome, x.result.Nomination = preemption.OutcomePreempt, preemption.ClearNomination
		x.result.Delete, x.result.Waiting = nil, x.Pods[3:5]
	}
	lowerNominee := func(x *trial) {
		x.Pods = append(x.Pods, &preemption.Pod{Name: "low", NominatedNode: "n0", Requests: x.pod.Requests})
	}
	roomOnN2 := func(x *trial) { x.Nodes[2].Allocatable[preemption.CPU] = 4 }
	// Only n2 has a running pod that meets the affinity, and a nominee does not meet it.
	affinity := func(x *trial) {
		x.pod.Constraints = &preemption.Constraints{PodAffinity: []preemption.PodAffinityTerm{{TopologyKey: "host", Selector: web}}}
		x.Pods = append(x.Pods, &preemption.Pod{Name: "running", NodeName: "n2", Priority: 50, Labels: web.MatchLabels})
	}
	atItsLimit := func(x *trial) {
		x.Queues = []*preemption.Queue{{Name: "team", Limit: x.pod.Requests}}
		x.pod.Queue, x.Pods[2].Queue = "team", "team"
	}
	for name, x := range map[string]struct {
		onNodeOf string
		given    given
		want     string
	}{
		"a wait beside a lower nominee":     {"a", given{siblings, waiting, lowerNominee}, ""},
		"a wait on no node":                 {"", given{siblings, waiting}, "it waits on no node"},
		"a wait away from the nominees":     {"c", given{siblings, waiting, roomOnN2}, "node n2 has none of the nominees"},
		"a wait on a refused node":          {"a", given{siblings, waiting, refusing("n0")}, "it does not fit on node n0"},
		"an eviction instead of a wait":     {"c", given{siblings}, "it evicts [/c], but fits on node n0"},
		"an eviction beside a refused node": {"c", given{siblings, refusing("n0")}, ""},
		"an eviction on a refused node":     {"c", given{siblings, refusing("n2")}, "it does not fit on node n2"},
		"an eviction for affinity":          {"c", given{siblings, affinity}, ""},
		"an eviction for quota":             {"c", given{siblings, atItsLimit}, ""},
	} {
		t.Run(name, func(t *testing.T) { wantVerdict(t, newTrial(t, x.onNodeOf, x.given).check(t), x.want) })
	}
}

// A recent victim that the cluster still shows as running goes again in the place of a younger pod, even of the same node.
func TestCheckResultAcceptsARecentVictimThatStillRuns(t *testing.T) {
	state := fullNodes(t, "young 10 2, old 10 2")
	for _, p := range state.Pods {
		p.Owner = preemption.Owner{Kind: "Job", Name: p.Name}
	}
	state.Pods[1].Start = time.Unix(1, 0)
	c, e := fixture.NewCluster(t, state), preemption.Evaluator{RecentVictims: state.Pods[1:]}
	r, err := e.Preempt(t.Context(), c, urgent())
	if err != nil || !r.Exact || !slices.Equal(r.Delete, e.RecentVictims) {
		t.Fatalf("got %+v and %v, want an exact result that evicts the old pod", r, err)
	}
	wantVerdict(t, preemptiontest.CheckResult(c, nil, r.Preemptor, r, preemptiontest.Settings{Evaluator: e, Most: 2}), "")

	e.RecentVictims = []*preemption.Pod{{Name: "gone"}}
	err = preemptiontest.CheckResult(c, nil, r.Preemptor, r, preemptiontest.Settings{Evaluator: e, Most: 2})
	wantVerdict(t, err, "evicting [/young] from node n0 is better")
}
