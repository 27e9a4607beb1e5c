package preemption

import (
	"slices"
	"testing"
)

// The orders are written out by hand, so nothing else keeps them consistent with each other.
func TestOrdersOfAttemptsAgree(t *testing.T) {
	for _, queues := range [][]*Queue{nil, {{Name: "ml"}}} {
		c, err := NewCluster(ClusterState{Queues: queues})
		if err != nil {
			t.Fatal(err)
		}
		for _, budgets := range []BudgetPolicy{BudgetsAsUpstream, BudgetsRespected} {
			for _, placer := range []Placer{nil, FirstNode()} {
				e := &Evaluator{Budgets: budgets}
				given, best := attemptNames(e, c, GivenPlacement{placer}), attemptNames(e, c, BestPlacement{placer})
				for _, name := range given {
					if !slices.Contains(best, name) {
						t.Errorf("BestPlacement can be the worse planner, because %q lacks %q", best, name)
					}
				}
				if i := slices.Index(best, exactSearch.name); i >= 0 && slices.Index(best, upstream.name) != i+1 {
					t.Errorf("in %q the exact search does not pause for %s", best, upstream.name)
				}
			}
		}
	}
}

func attemptNames(e *Evaluator, c *Cluster, planner Planner) (names []string) {
	q := &gangQuery{Evaluator: e, cluster: c, plannerSettings: planner.plan()}
	for _, a := range q.attemptsInOrder(true) {
		names = append(names, a.name)
	}
	return names
}
