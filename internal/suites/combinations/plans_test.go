package combinations

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/dropped"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/preemptiontest"
)

// The nominee holds against the workers, but not against the launcher.
func TestByPriorityGangFitsItsPlan(t *testing.T) {
	nominee := pod("nominee", "team", "", 0, size(2, 1))
	nominee.NominatedNode = "n"
	c := cluster(t, padded("plain", state{
		Nodes: list(node("n", size(4, 8))),
		Queues: list(queue("team", resources{gpu: 2, preemption.CPU: 0}),
			&preemption.Queue{Name: "plain", ByPriority: true}),
		Pods: append(pods(2, "low", "plain", "n", 0, gpus(2)), nominee),
	}))
	members := append(list(pod("launcher", "plain", "", 9, size(0, 1))), pods(2, "worker", "plain", "", 9, gpus(1))...)
	for _, planner := range list[preemption.Planner](preemption.GivenPlacement{}, preemption.BestPlacement{}) {
		r, err := new(preemption.Evaluator).PreemptGroup(fixture.Strict(t), c, gang("train", 9, members...), planner)
		if err == nil {
			err = preemptiontest.CheckGang(c, r, preemptiontest.Settings{})
		}
		if err != nil || r.Outcome != preemption.OutcomePreempt {
			t.Fatalf("%T: %v; want a legal plan", planner, err)
		}
		if len(r.ClearNominations) > 0 && r.Assignments[1].Node == r.Assignments[0].Node {
			t.Errorf("%T clears %v, which holds against the workers", planner, r.ClearNominations)
		}
	}
}

// A scheduler ages its pending pods in place.
func TestCommitAfterANomineeHasAged(t *testing.T) {
	waiting := pod("waiting", "", "", 1, gpus(1))
	waiting.NominatedNode = "n"
	c := cluster(t, state{Nodes: list(node("n", gpus(1))), Pods: list(pod("low", "", "n", 0, gpus(1)), waiting)})
	waiting.Priority++
	defer func() {
		if x := recover(); x != nil {
			t.Error("panic: ", x)
		}
	}()
	commit(t, c, pod("urgent", "", "", 9, gpus(1)))
}

// A pod on another node repels the member from the zone. Without the queue both planners evict it.
func TestUnusedQueueLosesNoPlan(t *testing.T) {
	free, other := node("free", gpus(2)), node("other", gpus(1))
	free.Labels, other.Labels = map[string]string{"zone": "z"}, map[string]string{"zone": "z"}
	low, member := pod("low", "", "other", 0, nil), pod("member", "", "", 9, gpus(2))
	member.Labels = map[string]string{"app": "web"}
	low.Constraints = &preemption.Constraints{
		PodAntiAffinity: list(preemption.PodAffinityTerm{TopologyKey: "zone", Selector: selecting(member)}),
	}
	c := cluster(t, padded("", state{Nodes: list(free, other), Queues: list(queue("unused", nil)), Pods: list(low)}))
	wantDeleted(t, decideGang(t, c, gang("train", 9, member)), "low")
}

// An extender adds a victim under an exhausted PDB.
func TestExtenderDoesNotBreakARespectedPDB(t *testing.T) {
	n, db := node("n", gpus(2)), pod("db", "", "n", 0, gpus(1))
	db.Labels = map[string]string{"app": "db"}
	c := cluster(t, state{
		Nodes: list(n), Pods: list(db, pod("low", "", "n", 0, gpus(1))),
		DisruptionBudgets: list(&preemption.PodDisruptionBudget{Namespace: "ns", Name: "db", Selector: selecting(db)}),
	})
	adds := func(_ context.Context, _ *preemption.Pod, in []*preemption.Candidate) ([]*preemption.Candidate, error) {
		return list(&preemption.Candidate{
			Node: n, Victims: append(list(preemption.NewPodVictim(db, n)), in[0].Victims...),
		}), nil
	}
	e := preemption.Evaluator{
		Budgets: preemption.BudgetsRespected, Extenders: list(preemption.Extender{Name: "adds", Process: adds}),
	}
	if r, err := e.Preempt(t.Context(), c, pod("urgent", "", "", 9, gpus(1))); err != nil ||
		slices.Contains(r.Delete, db) {
		t.Errorf("%v, %v; want db spared", r, err)
	}
}

// kube-scheduler never evicts a higher priority.
func TestContrastIsKubeSchedulers(t *testing.T) {
	c := cluster(t, state{Nodes: list(node("n", gpus(1))), Pods: list(pod("high", "", "n", 100, gpus(1)))})
	all := func(*preemption.Pod, *preemption.Victim, *preemption.Node) bool { return true }
	e := preemption.Evaluator{AnyPriority: true, Eligible: all, Contrast: true}
	r, err := e.Preempt(t.Context(), c, pod("low", "", "", 1, gpus(1)))
	if err != nil || r.Contrast.Upstream.Outcome == preemption.OutcomePreempt || r.Contrast.By != "" {
		t.Errorf("%v, %v; want kube-scheduler to find no victim", r, err)
	}
	want(t, "the contrast of a fit", askPod(t, e, c, pod("small", "", "", 1, nil)).Contrast, nil)

	prepared := 0
	e = preemption.Evaluator{Contrast: true, Filters: list[preemption.Filter](fixture.OnePod{OnPrepare: func() error {
		prepared++
		return fixture.FailIf(prepared > 1)
	}})}
	_, err = e.Examine(t.Context(), c, pod("top", "", "", 200, nil))
	want(t, "a filter's error in the second decision", errors.Is(err, fixture.ErrHook), true)
}

// The victim terminates already, and its PDB allows nothing. Among tenants only running pods count against a PDB.
func TestContrastCountsViolationsAsTheClusterDoes(t *testing.T) {
	s := protecting(0, state{Nodes: machines("a"), Pods: list(deleted(0, pod("old", "", "a", 1, gpus(8))))})
	for tenants, violations := range list(1, 0) {
		s.Queues = withAndWithoutTenants[tenants]
		r := askPod(t, preemption.Evaluator{Contrast: true}, cluster(t, s), pod("train", "", "", 9, gpus(8)))
		want(t, "violations", r.Contrast.Violations, violations)
	}
}

// A spread never counted the terminating pod, so its removal gains nothing, and the member cannot run.
func TestNoRunningPodIsEvictedInVain(t *testing.T) {
	s, member := spreadOverHosts()
	wantNoPlan(t, decideGang(t, cluster(t, s), gang("train", 9, member))[1:]) // BestPlacement
}

func spreadOverHosts() (state, *preemption.Pod) {
	full, empty := node("full", gpus(3)), node("empty", size(0, 1))
	full.Labels, empty.Labels = map[string]string{"host": "full"}, map[string]string{"host": "empty"}
	stays, leaving := pod("stays", "", "full", 99, nil), pod("leaving", "", "full", 0, nil)
	member := pod("member", "", "", 9, gpus(1))
	member.Labels = map[string]string{"app": "web"}
	stays.Labels, leaving.Labels, leaving.Termination = member.Labels, member.Labels, preemption.TerminatingOther
	member.Constraints = &preemption.Constraints{
		TopologySpread: list(preemption.TopologySpreadConstraint{
			TopologyKey: "host", MaxSkew: 1, Selector: selecting(member),
		}),
	}
	return state{Nodes: list(full, empty), Pods: list(stays, leaving, pod("job", "", "full", 0, gpus(3)))}, member
}

// The same for one pod with VictimsBest, and with tenants. kube-scheduler evicts the job.
func TestNoRunningPodIsEvictedInVainForAPod(t *testing.T) {
	s, member := spreadOverHosts()
	wantNoPlan(t, decide(t, cluster(t, s), member))
	s = asKubeScheduler(s)
	answers := decide(t, cluster(t, s), member)
	wantDeleted(t, answers[:1], "job")
	wantNoPlan(t, answers[1:])
	s.Queues = list(queue("unused", nil))
	wantNoPlan(t, append(decide(t, cluster(t, s), member), decideGang(t, cluster(t, s), gang("train", 9, member))...))
}

// The placer takes the nodes with the fewest victims, which a PDB or Accept does not allow together.
func TestDefaultPlannerSearchesBeforeItGivesUp(t *testing.T) {
	running := list(pod("a", "", "n1", 0, gpus(1)), pod("b", "", "n2", 0, gpus(1)), pod("large", "", "n3", 1, gpus(2)))
	for _, p := range running {
		p.Labels, p.Owner.Name = map[string]string{"app": "db"}, "db"
	}
	c := cluster(t, state{
		Nodes: list(node("n1", gpus(1)), node("n2", gpus(1)), node("n3", gpus(2))), Pods: running,
		DisruptionBudgets: list(&preemption.PodDisruptionBudget{
			Namespace: "ns", Name: "db", Selector: selecting(running[0]), Allowed: 1,
		}),
	})
	one := preemption.VictimsPerOwner(func(string, preemption.Owner) int { return 1 })
	for _, e := range []preemption.Evaluator{{Budgets: preemption.BudgetsRespected}, {Accept: one}} {
		r, err := e.PreemptGroup(fixture.Strict(t), c, gang("train", 9, pods(2, "worker", "", "", 9, gpus(1))...), nil)
		if err != nil || !slices.Equal(names(r.Delete), list("large")) {
			t.Errorf("%v, %v; want the large pod evicted", r.Explain(), err)
		}
	}
}

// With tenants a veto does not rule the node out.
func TestPodTriesOtherVictimsAfterAVeto(t *testing.T) {
	c := cluster(t, padded("", state{
		Nodes: list(node("n", gpus(4))), Queues: list(queue("unused", nil)),
		Pods: append(pods(2, "small", "", "n", 0, gpus(1)), pod("large", "", "n", 1, gpus(2))),
	}))
	e := preemption.Evaluator{Accept: func(
		_ *preemption.Pod, _ *preemption.Node, victims []*preemption.Victim,
	) preemption.Status {
		return preemption.Status{Code: preemption.Code(min(len(victims)-1, 1))}
	}}
	if r, err := e.Preempt(fixture.Strict(t), c, pod("urgent", "", "", 9, gpus(2))); err != nil ||
		!slices.Equal(names(r.Delete), list("large")) {
		t.Errorf("%+v, %v; want the large pod evicted", r, err)
	}
}

// Here the searches are misled by an Accept that changes its mind about node n1. The last check drops
// their plan, and the next is taken.
func TestLastCheckDropsAPlan(t *testing.T) {
	c := cluster(t, state{
		Nodes: list(node("n1", gpus(1)), node("n2", gpus(1))), Queues: list(queue("unused", nil)),
		Pods: list(pod("cheap", "", "n1", 0, gpus(1)), pod("costly", "", "n2", 1, gpus(1))),
	})
	p, lies, drops := pod("urgent", "", "", 9, gpus(1)), 0, 0
	e := preemption.Evaluator{Accept: func(
		_ *preemption.Pod, n *preemption.Node, _ []*preemption.Victim,
	) preemption.Status {
		if n.Name == "n1" && lies == 0 {
			return preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"no"}}
		}
		if n.Name == "n1" {
			lies--
		}
		return preemption.Status{}
	}}
	ctx := dropped.Watch(t.Context(), func(string, string) { drops++ })
	lies = 2 // the search asks, and so does the choice of candidates
	r, err := e.Preempt(ctx, c, p)
	if err != nil || !slices.Equal(names(r.Delete), list("costly")) || drops != 1 {
		t.Errorf("%+v, %v, %d plans dropped; want costly evicted after one drop", r, err, drops)
	}
	lies = 1
	g, err := e.PreemptGroup(ctx, c, gang("urgent", 9, p), nil)
	if err != nil || !slices.Equal(names(g.Delete), list("costly")) || drops != 2 {
		t.Errorf("%+v, %v, %d plans dropped; want costly evicted after another drop", g, err, drops)
	}
}

func TestRefusalOfAGangNamesTheProtection(t *testing.T) {
	web := pod("web", "", "n", 0, gpus(1))
	web.Labels = map[string]string{"app": "web"}
	pdb := &preemption.PodDisruptionBudget{Namespace: web.Namespace, Name: "web", Selector: selecting(web)}
	c := cluster(t, state{Nodes: list(node("n", gpus(1))), Pods: list(web), DisruptionBudgets: list(pdb)})
	veto := func(*preemption.Pod, *preemption.Node, []*preemption.Victim) preemption.Status {
		return preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"not today"}}
	}
	g := gang("train", 9, pod("worker", "", "", 9, gpus(1)))
	for want, e := range map[string]preemption.Evaluator{
		"budget": {Budgets: preemption.BudgetsRespected}, "not today": {Accept: veto},
	} {
		for _, planner := range list[preemption.Planner](preemption.GivenPlacement{}, preemption.BestPlacement{}) {
			r, err := e.PreemptGroup(t.Context(), c, g, planner)
			if err != nil || !strings.Contains(r.Reason, want) {
				t.Errorf("%T: %q, %v; want %q in the reason", planner, r.Reason, err, want)
			}
		}
	}
}
