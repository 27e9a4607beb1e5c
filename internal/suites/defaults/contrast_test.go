package defaults

import (
	"testing"

	"example.com/preemption"
)

// kube-scheduler sees no protection of db in any of these clusters, and the default rules do.
func TestAContrastFollowsKubeSchedulersRules(t *testing.T) {
	notAPI := &preemption.Selector{MatchExpressions: []preemption.Requirement{{Key: "app", Operator: preemption.SelectorNotIn, Values: list("api")}}}
	for name, change := range map[string]func(s *preemption.ClusterState, db *preemption.Pod){
		"an empty selector": func(s *preemption.ClusterState, _ *preemption.Pod) {
			s.DisruptionBudgets = pdb(&preemption.Selector{}, 0)
		},
		"a pod without labels": func(s *preemption.ClusterState, db *preemption.Pod) {
			s.DisruptionBudgets, db.Labels = pdb(notAPI, 0), nil
		},
		"an invalid label": func(s *preemption.ClusterState, db *preemption.Pod) {
			s.DisruptionBudgets, db.Labels = pdb(selecting("shop/db"), 0), labels{"app": "shop/db"}
		},
		"a group's priority": func(s *preemption.ClusterState, db *preemption.Pod) {
			s.PodGroups, db.Group = list(&preemption.PodGroup{Namespace: "ns", Name: "db", Priority: 2000}), "db"
		},
	} {
		t.Run(name, func(t *testing.T) {
			db, api := pod("db", "a", 100, 1, 9, of("db")), pod("api", "b", 500, 1, 9, of("api"))
			api.Namespace = "other"
			s := preemption.ClusterState{Release: preemption.Release135, Nodes: list(node("a", 1, ""), node("b", 1, "")), Pods: list(db, api)}
			change(&s, db)
			r, err := (&preemption.Evaluator{Contrast: true}).Preempt(t.Context(), build(t, s), pod("urgent", "", 1000, 1, 0))
			check(t, err)
			want(t, r.Delete, "api")
			want(t, r.Contrast.Upstream.Delete, "db")
			if r.Contrast.Violations != len(s.DisruptionBudgets) {
				t.Errorf("kube-scheduler's victim counts as %d violations, want %d", r.Contrast.Violations, len(s.DisruptionBudgets))
			}
		})
	}
}

// kube-scheduler 1.35 knows no groups, so it evicts half of the job.
func TestAContrastSplitsAGroupAsKubeSchedulerDoes(t *testing.T) {
	c := build(t, preemption.ClusterState{
		Release: preemption.Release135, Nodes: list(node("a", 1, ""), node("b", 1, "")),
		Pods:      list(pod("w1", "a", 10, 1, 9, in("train")), pod("w2", "b", 10, 1, 99, in("train"))),
		PodGroups: list(&preemption.PodGroup{Namespace: "ns", Name: "train", Priority: 10, DisruptionMode: preemption.DisruptAll}),
	})
	r, err := (&preemption.Evaluator{Contrast: true}).Preempt(t.Context(), c, pod("urgent", "", 1000, 1, 0))
	check(t, err)
	want(t, r.Delete, "w1", "w2")
	want(t, r.Contrast.Upstream.Delete, "w1")
}

func TestAContrastCountsViolationsAsARespectedPDBDoes(t *testing.T) {
	c := build(t, preemption.ClusterState{
		AsKubeScheduler: true, Release: preemption.Release135, Nodes: list(node("a", 1, "")),
		Pods: list(pod("db", "a", 100, 1, 9, of("db"))), DisruptionBudgets: pdb(&preemption.Selector{}, 0),
	})
	r, err := (&preemption.Evaluator{Contrast: true, Budgets: preemption.BudgetsRespected}).Preempt(t.Context(), c, pod("urgent", "", 1000, 1, 0))
	check(t, err)
	if want(t, r.Delete); r.Contrast.Violations != 1 {
		t.Errorf("kube-scheduler's victim counts as %d violations, want 1", r.Contrast.Violations)
	}
}

// The decision evicts search. Only the contrast would evict checkout, whose PDB lacks its namespace.
func TestAContrastDoesNotFailADecision(t *testing.T) {
	state := full(alone("checkout", 1, of("checkout")), alone("search-1", 9, of("search")), alone("search-2", 8, of("search")))
	state.DisruptionBudgets = list(&preemption.PodDisruptionBudget{Name: "checkout", Selector: selecting("checkout")})
	r, err := (&preemption.Evaluator{Contrast: true}).Preempt(t.Context(), build(t, state), pod("urgent", "", 1000, 2, 0))
	check(t, err)
	want(t, r.Delete, "search-2")
	want(t, r.Contrast.Upstream.Delete, "checkout")
}

// Before 1.37 a pod uses up all its PDBs. So first takes the allowance that it shares with second, although it violates its own.
func TestAContrastChargesPDBsAsItsReleaseDoes(t *testing.T) {
	state := full(pod("first", "a", 200, 1, 9, of("first")), pod("second", "a", 100, 1, 9, of("second")))
	both := &preemption.Selector{MatchExpressions: list(preemption.Requirement{Key: "app", Operator: preemption.SelectorExists})}
	state.Release = preemption.Release134
	state.DisruptionBudgets = append(pdb(selecting("first"), 0), &preemption.PodDisruptionBudget{Namespace: "ns", Name: "both", Allowed: 1, Selector: both})
	r, err := (&preemption.Evaluator{Contrast: true}).Preempt(t.Context(), build(t, state), pod("urgent", "", 1000, 2, 0))
	check(t, err)
	if got := r.Contrast.Upstream.Violations; got != 2 {
		t.Errorf("kube-scheduler counts %d violations, want 2", got)
	}
}
