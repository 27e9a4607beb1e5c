package defaults

import (
	"slices"
	"testing"
	"time"

	"example.com/preemption"
)

// Each default rule has situations that resemble its own, and in which it must change nothing.

// A lookalike has a preemptor of priority 10, and the pods that it should evict and wait for.
type lookalike struct {
	state    preemption.ClusterState
	settings preemption.Evaluator
	cpus     int64 // of the preemptor, or of each member
	members  int   // zero for a single pod
	planner  preemption.Planner

	evicts, awaits, displaces []string
}

func (s lookalike) check(t *testing.T) {
	c, g := build(t, s.state), &preemption.Gang{Namespace: "ns", Name: "urgent", Priority: 10}
	for i := range max(s.members, 1) {
		g.Members = append(g.Members, pod(list("first", "second")[i], "", 10, s.cpus, 0, owned("Job", "urgent")))
		if len(s.state.Queues) > 0 {
			g.Members[i].Queue = "ml"
		}
	}
	var deleted, terminating, displaced []*preemption.Pod
	if s.members == 0 {
		r, err := s.settings.Preempt(t.Context(), c, g.Members[0])
		check(t, err)
		deleted, terminating, displaced = r.Delete, r.Terminating, r.ClearNominations
	} else {
		r, err := s.settings.PreemptGroup(t.Context(), c, g, s.planner)
		check(t, err)
		deleted, terminating, displaced = r.Delete, r.Terminating, r.ClearNominations
		if r.Budgets != s.settings.Budgets {
			t.Errorf("the plan has the policy %v", r.Budgets)
		}
	}
	want(t, deleted, s.evicts...)
	if !slices.Equal(names(terminating), s.awaits) || !slices.Equal(names(displaced), s.displaces) {
		t.Errorf("it waits for %v and displaces %v, want %v and %v", terminating, displaced, s.awaits, s.displaces)
	}
}

func checkAll(t *testing.T, lookalikes map[string]lookalike) {
	for name, s := range lookalikes {
		t.Run(name, s.check)
	}
}

func with(s preemption.ClusterState, changes ...func(*preemption.ClusterState)) preemption.ClusterState {
	for _, change := range changes {
		change(&s)
	}
	return s
}

func atNoon(s *preemption.ClusterState)          { s.Now = noon }
func byUpstreamRules(s *preemption.ClusterState) { s.AsKubeScheduler = true }

// amongTeams guarantees the preemptor's team everything, so all running pods borrow.
func amongTeams(s *preemption.ClusterState) {
	s.Queues = list(&preemption.Queue{Name: "ml", Guarantee: preemption.Resources{preemption.CPU: 99}})
}

func webAllows(evictions int32) func(*preemption.ClusterState) {
	return func(s *preemption.ClusterState) { s.DisruptionBudgets = pdb(selecting("web"), evictions) }
}

// task is a pod of a Job, which no rule spares.
func task(name, node string, priority int32, cpu int64, minutes int, changes ...func(*preemption.Pod)) *preemption.Pod {
	return pod(name, node, priority, cpu, minutes, append(changes, owned("Job", name))...)
}

var (
	deletedSoon    = ending(preemption.TerminatingOther, 20*time.Second)
	deletedLongAgo = ending(preemption.TerminatingOther, -time.Hour)
	evictedSoon    = ending(preemption.TerminatingByPreemption, 20*time.Second)
)

// startedAtNoon shows the time to a cluster that is not told it.
func startedAtNoon(s *preemption.ClusterState) {
	s.Pods = append(s.Pods, pod("agent-a", "a", 2000, 0, 0), pod("agent-b", "b", 2000, 0, 0))
}

// Two evicted pods that look stuck cast doubt on the clocks. Deleted pods do not, and neither do evicted ones that have time left.
func TestWhatCastsNoDoubtOnTheTime(t *testing.T) {
	pods := list(task("old-a", "a", 0, 1, 120, deletedLongAgo), task("old-b", "b", 0, 1, 120, deletedLongAgo), task("batch", "c", 1, 1, 120))
	slow := func(name, node string) *preemption.Pod {
		return task(name, node, 2000, 0, 180, evictedSoon, taking(2*time.Hour))
	}
	checkAll(t, map[string]lookalike{
		"deleted pods": {state: with(full(pods...), startedAtNoon), cpus: 1, evicts: list("batch")},
		"slow victims": {state: with(full(append(pods, slow("slow-a", "a"), slow("slow-b", "b"))...), startedAtNoon), cpus: 1, evicts: list("batch")},
	})
}

func TestNoPodIsStuckForKubeScheduler(t *testing.T) {
	lookalike{state: with(hangingJob(0), startedAtNoon, byUpstreamRules), cpus: 1, evicts: list("running"), awaits: list("hanging")}.check(t)

	for name, s := range map[string]preemption.ClusterState{
		"in a job": hangingJob(0), "alone": full(task("hanging", "a", 0, 1, 120, deletedLongAgo), task("running", "b", 1, 1, 120)),
	} {
		e := preemption.Evaluator{Contrast: true}
		r, err := e.Preempt(t.Context(), build(t, with(s, atNoon)), pod("urgent", "", 10, 1, 0))
		check(t, err)
		if awaited := names(r.Contrast.Upstream.Terminating); len(r.Terminating) > 0 || !slices.Equal(awaited, list("hanging")) {
			t.Errorf("%s: the library waits for %v, and kube-scheduler for %v", name, r.Terminating, awaited)
		}
		if evictsTheRest := len(r.Contrast.Upstream.Delete) > 0; evictsTheRest != (name == "in a job") {
			t.Errorf("%s: kube-scheduler evicts %v", name, r.Contrast.Upstream.Delete)
		}
	}
}

func TestOnlyATenantByDefaultEvictsToAvoidALongWait(t *testing.T) {
	slowOrHigher := func() preemption.ClusterState {
		return with(full(task("slow", "a", 0, 1, 9, deletedNow(time.Hour)), task("higher", "b", 1, 1, 9)), atNoon)
	}
	checkAll(t, map[string]lookalike{
		"a tenant":                  {state: with(slowOrHigher(), amongTeams), cpus: 1, evicts: list("higher")},
		"without tenants":           {state: slowOrHigher(), cpus: 1, awaits: list("slow")},
		"by kube-scheduler's rules": {state: with(slowOrHigher(), amongTeams, byUpstreamRules), cpus: 1, awaits: list("slow")},
		"the slow pod still runs": {
			state: with(full(task("slow", "a", 0, 1, 9, taking(time.Hour)), task("higher", "b", 1, 1, 9)), atNoon, amongTeams),
			cpus:  1, evicts: list("slow"),
		},
	})
}

func TestWhoSharesNoEarlierVictim(t *testing.T) {
	older, younger := task("older", "a", 0, 1, 60), task("younger", "b", 0, 1, 50)
	overdue := task("overdue", "a", 0, 1, 60, ending(preemption.TerminatingByPreemption, -30*time.Second))
	recent := preemption.Evaluator{RecentVictims: list(older)}
	checkAll(t, map[string]lookalike{
		"a pod does":            {state: full(older, younger), settings: recent, cpus: 1, evicts: list("older")},
		"a gang":                {state: full(older, younger), settings: recent, cpus: 1, members: 1, evicts: list("younger")},
		"the victim is overdue": {state: with(full(overdue, younger), atNoon), cpus: 1, evicts: list("younger")},
	})
}

// The deleted pod is overdue, but the caller's own clock will end the wait if it hangs.
func TestAGangWithSpareStuckWaitsForADeletedPod(t *testing.T) {
	lookalike{
		state:    full(task("running", "a", 0, 1, 1), task("deleted", "b", 0, 1, 60, ending(preemption.TerminatingOther, -30*time.Second))),
		settings: preemption.Evaluator{Eligible: preemption.SpareStuck(noon, 2*time.Minute)}, cpus: 1, members: 1, awaits: list("deleted"),
	}.check(t)
}

// The reprieve charges the PDB for the higher pod first, and so takes the lower one for a violation.
func TestCompareAndAPDBThatAllowsOneEviction(t *testing.T) {
	pair := func(highCPUs int64) preemption.ClusterState {
		return with(full(pod("high", "a", 1, highCPUs, 9, of("web")), pod("low", "a", 0, 2, 9, of("web"))), webAllows(1))
	}
	keepingYounger := func(a, b *preemption.Victim) int { return a.Pods[0].Start.Compare(b.Pods[0].Start) }
	anyPods := preemption.PodsFilter("Any", true, func(*preemption.Pod, *preemption.Node, []*preemption.Pod) preemption.Status {
		return preemption.Status{}
	})
	checkAll(t, map[string]lookalike{
		"Compare agrees with the best victim": {
			state: pair(2), settings: preemption.Evaluator{Compare: preemption.CompareImportance}, cpus: 1, evicts: list("low"),
		},
		"only the best victim makes room": {
			state: pair(1), settings: preemption.Evaluator{
				Compare: preemption.CompareImportance, Budgets: preemption.BudgetsRespected, Filters: append(preemption.DefaultFilters(), anyPods),
			},
			cpus: 2, evicts: list("low"),
		},
		"each victim violates it, so Compare decides": {
			state:    with(full(pod("older", "a", 0, 2, 9, of("web")), pod("younger", "a", 0, 1, 1, of("web")), pod("third", "b", 20, 1, 9, of("web"))), webAllows(0)),
			settings: preemption.Evaluator{Compare: keepingYounger}, cpus: 1, evicts: list("older"),
		},
	})
}

func TestGivenPlacementSearchesWhereKubeSchedulersMethodIsNotEnough(t *testing.T) {
	notLow := preemption.Evaluator{Accept: func(_ *preemption.Pod, _ *preemption.Node, victims []*preemption.Victim) preemption.Status {
		if slices.ContainsFunc(victims, func(v *preemption.Victim) bool { return v.Pods[0].Name == "low" }) {
			return preemption.Status{Code: preemption.Unschedulable}
		}
		return preemption.Status{}
	}}
	given, overdue := preemption.GivenPlacement{}, -30*time.Second
	checkAll(t, map[string]lookalike{
		"Accept refuses its victim": {
			state: full(task("low", "a", 0, 1, 9), task("high", "a", 1, 1, 9)), settings: notLow,
			cpus: 1, members: 1, planner: given, evicts: list("high"),
		},
		"Accept refuses the only victim among teams": {
			state: with(full(task("low", "a", 0, 1, 9)), amongTeams), settings: notLow, cpus: 1, members: 1, planner: given,
		},
		"it would take db down for a PDB whose pod is leaving": {
			state: with(full(
				pod("db", "a", 0, 2, 9, of("db")), pod("web-1", "b", 20, 1, 9, of("web")), pod("web-2", "c", 0, 1, 5, of("web")),
				pod("web-3", "c", 0, 1, 9, of("web"), ending(preemption.TerminatingByPreemption, overdue)),
			), webAllows(0)),
			cpus: 1, members: 1, planner: given, awaits: list("web-3"),
		},
	})
}

func TestWhichNomineesAWaiterLeavesAlone(t *testing.T) {
	waiting := preemption.Evaluator{WaitFor: preemption.EndingWithin(noon, time.Minute)}
	checkAll(t, map[string]lookalike{
		"a higher one": {
			state: full(
				task("old-a", "a", 0, 1, 9, deletedSoon), task("batch", "a", 0, 1, 9), task("lower", "", 3, 1, 0, nominatedTo("a")),
				task("old-b", "b", 0, 2, 9, deletedSoon), task("higher", "", 20, 1, 0, nominatedTo("b")), task("db", "b", 20, 1, 9),
				task("slow", "b", 0, 1, 9, deletedNow(time.Hour)), task("full", "c", 20, 1, 9), task("lowest", "", 1, 1, 0, nominatedTo("c")),
			),
			settings: waiting, cpus: 1, members: 2, planner: preemption.GivenPlacement{}, awaits: list("old-a", "old-b"), displaces: list("lower"),
		},
		"a lower one, if it evicts nobody anyway": {
			state: with(full(
				pod("web", "a", 0, 2, 9, of("web"), evictedSoon), task("slow", "a", 0, 2, 1, deletedNow(time.Hour)),
				task("lower", "", 3, 2, 0, nominatedTo("a")),
			), webAllows(0)),
			settings: preemption.Evaluator{WaitFor: waiting.WaitFor, Budgets: preemption.BudgetsRespected}, cpus: 2, awaits: list("slow"),
		},
	})
}

// The gang has a claim only without its lower teammate. So the borrower is a last resort too, and the priority decides.
func TestAGangThatWouldMakeItsTeamBorrowEvictsTheLowestPod(t *testing.T) {
	own := task("own", "a", 0, 2, 9)
	own.Queue = "ml"
	s := full(own, task("borrower", "a", 1, 2, 9))
	s.Queues = list(&preemption.Queue{Name: "ml", Guarantee: preemption.Resources{preemption.CPU: 2}})
	lookalike{state: s, cpus: 2, members: 1, planner: preemption.GivenPlacement{}, evicts: list("own")}.check(t)
}

// Among tenants the first legal plan is taken, unless it violates a PDB. Only the search that follows proves a plan the best.
func TestWhenATenantsPlanIsExact(t *testing.T) {
	for name, tt := range map[string]struct {
		allowed                int32
		asKubeScheduler, exact bool
	}{"no violation": {allowed: 1}, "a violation": {exact: true}, "by kube-scheduler's rules": {asKubeScheduler: true}} {
		s, urgent := with(full(pod("web", "a", 0, 1, 9, of("web"))), amongTeams, webAllows(tt.allowed)), pod("urgent", "", 10, 1, 0)
		s.AsKubeScheduler, urgent.Queue = tt.asKubeScheduler, "ml"
		if r := decide(t, build(t, s), urgent); r.Exact != tt.exact {
			t.Errorf("%s: Exact is %t", name, r.Exact)
		}
	}
}
