package defaults

import (
	"cmp"
	"context"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// These tests have the default rules beside a caller's own functions.

// refusing returns an evaluator whose filter refuses a node while it has the pod of that name.
func refusing(name string) *preemption.Evaluator {
	filter := preemption.PodsFilter("custom", true, func(_ *preemption.Pod, _ *preemption.Node, others []*preemption.Pod) preemption.Status {
		if slices.Contains(names(others), name) {
			return preemption.Status{Code: preemption.Unschedulable}
		}
		return preemption.Status{}
	})
	return &preemption.Evaluator{Filters: append(preemption.DefaultFilters(), filter)}
}

// For a pod of two CPUs the reprieve takes web-3 and web-2, but web-2 alone is the best victim.
func unequalReplicas(t *testing.T) *preemption.Cluster {
	return build(t, preemption.ClusterState{
		Nodes: list(node("a", 6, "")), DisruptionBudgets: pdb(selecting("web"), 1),
		Pods: list(pod("web-0", "a", 400, 2, 9, of("web")), pod("web-1", "a", 300, 1, 9, of("web")),
			pod("web-2", "a", 200, 2, 9, of("web")), pod("web-3", "a", 100, 1, 9, of("web"))),
	})
}

func TestTheBestVictimsHaveToPassACustomFilter(t *testing.T) {
	for _, policy := range list(preemption.BudgetsAsUpstream, preemption.BudgetsRespected) {
		for refused, victim := range map[string]string{"nobody": "web-2", "web-0": "web-0"} {
			e, urgent := refusing(refused), pod("urgent", "", 1000, 2, 0)
			e.Budgets = policy
			r, err := e.Preempt(t.Context(), unequalReplicas(t), urgent)
			check(t, err)
			want(t, r.Delete, victim)

			x, err := e.Examine(t.Context(), unequalReplicas(t), urgent)
			check(t, err)
			if want(t, x.Delete, victim); refused == "nobody" && len(x.Nodes[0].Steps) > 0 {
				t.Errorf("the report has the steps %v of a reprieve that did not decide", x.Nodes[0].Steps)
			}
		}
	}
}

// The reprieve violates the PDB. web-2 alone would free enough, but the filter wants the ownerless pod gone as well.
func TestBestVictimsThatACustomFilterRefusesAreNotTaken(t *testing.T) {
	c := build(t, preemption.ClusterState{
		Nodes: list(node("a", 4, "")), DisruptionBudgets: pdb(selecting("web"), 1),
		Pods: list(pod("web-1", "a", 300, 1, 9, of("web")), pod("web-2", "a", 200, 2, 9, of("web")), pod("web-3", "a", 100, 1, 9, of("web")),
			pod("licence", "a", 0, 0, 9)),
	})
	r, err := refusing("licence").Preempt(t.Context(), c, pod("urgent", "", 1000, 2, 0))
	check(t, err)
	want(t, r.Delete, "licence", "web-2")
}

// The best set would be the large pod alone, but these functions of the caller get the reprieve's victims.
func TestAHookIsNotOverruledByTheBestVictims(t *testing.T) {
	c := build(t, preemption.ClusterState{
		Nodes: list(node("a", 4, "")), Pods: list(pod("large", "a", 100, 2, 99), pod("small-1", "a", 100, 1, 9), pod("small-2", "a", 100, 1, 9)),
	})
	keepAll := func(_ context.Context, _ *preemption.Pod, all []*preemption.Candidate) ([]*preemption.Candidate, error) {
		return all, nil
	}
	for name, e := range map[string]preemption.Evaluator{
		"Compare": {Compare: func(a, b *preemption.Victim) int { return b.Pods[0].Start.Compare(a.Pods[0].Start) }},
		"Accept": {Accept: func(_ *preemption.Pod, _ *preemption.Node, victims []*preemption.Victim) (s preemption.Status) {
			if victims[0].Pods[0].Name == "large" {
				s.Code = preemption.Unschedulable
			}
			return s
		}},
		"Extenders": {Extenders: list(preemption.Extender{Name: "idle", Process: keepAll})},
	} {
		t.Run(name, func(t *testing.T) {
			r, err := e.Preempt(t.Context(), c, pod("urgent", "", 1000, 2, 0))
			check(t, err)
			want(t, r.Delete, "small-1", "small-2")
		})
	}
}

func TestAnIdleHookCostsNoVictim(t *testing.T) {
	c := build(t, preemption.ClusterState{
		Nodes: list(node("a", 4, "")), Pods: list(pod("large", "a", 100, 2, 99), pod("small-1", "a", 100, 1, 9), pod("small-2", "a", 100, 1, 9)),
	})
	indifferent := preemption.Order{Name: "indifferent", Compare: func(_, _ *preemption.Candidate) int { return 0 }}
	for name, e := range map[string]preemption.Evaluator{
		"Accept": {Accept: func(*preemption.Pod, *preemption.Node, []*preemption.Victim) preemption.Status {
			return preemption.Status{}
		}},
		"Orders":    {Orders: slices.Insert(preemption.DefaultOrders(), 4, indifferent)},
		"Extenders": {Extenders: list(preemption.Extender{Name: "for other pods", Interested: func(*preemption.Pod) bool { return false }})},
	} {
		t.Run(name, func(t *testing.T) {
			for _, decide := range fixture.BothWays(&e) {
				r, err := decide(t.Context(), c, pod("urgent", "", 1000, 2, 0))
				check(t, err)
				want(t, r.Delete, "large")
			}
		})
	}
}

// Compare keeps the younger train, and also a pod of a lower priority. Two small pods have a PDB that no choice comes near.
func TestAnUnrelatedPDBDoesNotOverruleCompare(t *testing.T) {
	isTrain := func(v *preemption.Victim) int { return map[string]int{"train": 1}[v.Pods[0].Labels["app"]] }
	trainFirst := func(a, b *preemption.Victim) int {
		return cmp.Or(isTrain(a)-isTrain(b), preemption.CompareImportance(a, b))
	}
	for name, x := range map[string]struct {
		compare func(a, b *preemption.Victim) int
		change  func(train *preemption.Pod)
	}{
		"the same priority": {trainFirst, func(*preemption.Pod) {}},
		"a lower priority":  {trainFirst, func(p *preemption.Pod) { p.Priority = 50 }},
		"a pinned pod":      {preemption.CompareSparingPinned, func(p *preemption.Pod) { p.Owner.Kind = "DaemonSet" }},
	} {
		t.Run(name, func(t *testing.T) {
			state := preemption.ClusterState{Nodes: list(node("a", 42, "")), DisruptionBudgets: pdb(selecting("log"), 1), Pods: list(
				pod("train", "a", 100, 20, 1, of("train"), owned("Job", "train"), x.change), pod("batch", "a", 100, 20, 60, owned("Job", "batch")),
				pod("log-1", "a", 0, 1, 60, of("log")), pod("log-2", "a", 0, 1, 60, of("log")),
			)}
			for _, decide := range fixture.BothWays(&preemption.Evaluator{Compare: x.compare}) {
				r, err := decide(t.Context(), build(t, state), pod("urgent", "", 1000, 20, 0))
				check(t, err)
				want(t, r.Delete, "batch")
			}
		})
	}
}

// The reprieve would evict the two small pods. One large pod of their priority is the better choice.
func TestWhichSettingsKeepTheBestVictimsAndTheirProof(t *testing.T) {
	tied := preemption.Order{Name: "tied", Compare: func(_, _ *preemption.Candidate) int { return 0 }}
	accepting := func(code preemption.Code) func(*preemption.Pod, *preemption.Node, []*preemption.Victim) preemption.Status {
		return func(*preemption.Pod, *preemption.Node, []*preemption.Victim) preemption.Status {
			return preemption.Status{Code: code}
		}
	}
	for name, tt := range map[string]struct {
		preemption.Evaluator
		victims []string
		exact   bool
	}{
		"the built-in filters":          {preemption.Evaluator{Filters: preemption.DefaultFilters()}, list("large"), true},
		"an Accept that takes any":      {preemption.Evaluator{Accept: accepting(preemption.Status{}.Code)}, list("large"), false},
		"an Accept that refuses both":   {preemption.Evaluator{Accept: accepting(preemption.Unschedulable)}, nil, false},
		"an order after the pods' sum":  {preemption.Evaluator{Orders: list(preemption.LowestPrioritySum, tied)}, list("large"), false},
		"an order after their number":   {preemption.Evaluator{Orders: list(preemption.FewestPods, tied)}, list("large"), false},
		"an order before both of these": {preemption.Evaluator{Orders: list(tied, preemption.FewestPods)}, list("small-1", "small-2"), false},
	} {
		t.Run(name, func(t *testing.T) {
			job := owned("Job", "batch")
			c := build(t, full(pod("large", "a", 0, 2, 60, job), pod("small-1", "a", 0, 1, 9, job), pod("small-2", "a", 0, 1, 9, job)))
			r, err := tt.Preempt(t.Context(), c, pod("urgent", "", 1000, 2, 0))
			check(t, err)
			if want(t, r.Delete, tt.victims...); len(r.Delete) > 0 && r.Exact != tt.exact {
				t.Errorf("Exact is %t", r.Exact)
			}
		})
	}
}
