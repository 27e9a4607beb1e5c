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
