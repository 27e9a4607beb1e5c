package gangs

import (
	"context"
	"errors"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/size"
	"example.com/preemption/preemptiontest"
)

// Nearly all plans are the proved best, none is illegal, and none is wrongly exact.
func TestGangsAgainstGangs(t *testing.T) {
	cases := readCases(t)
	for _, way := range []struct {
		name                    string
		planner                 preemption.Planner
		queues, costs, affinity bool
		percent, missed         int
	}{
		{name: "best", planner: preemption.BestPlacement{}, percent: 97, missed: 2},
		{name: "default with queues", queues: true, percent: 88, missed: 4},
		{name: "rack as affinity", planner: preemption.BestPlacement{}, affinity: true, percent: 95, missed: 2},
		{name: "GPUs as cost", planner: preemption.BestPlacement{}, costs: true, percent: 95, missed: 2},
	} {
		t.Run(way.name, func(t *testing.T) {
			t.Parallel()
			e := preemption.Evaluator{Budgets: preemption.BudgetsExact}
			solvable, optimal, missed := 0, 0, 0
			for i, x := range cases {
				g := x.gang()
				skipped := i%size.Of(17, 1) > 0 || len(g.Members) == 1
				if skipped || way.queues && len(x.Queues) == 0 || way.affinity && g.Within == "" {
					continue
				}
				if way.affinity {
					constrain(g, &preemption.Constraints{PodAffinity: towardsJob(g.Within)})
					g.Within = ""
				}
				c, proved := x.cluster(t, way.costs), x.Best
				if way.costs {
					proved = x.Cheapest
				}
				r := legalPlan(t, t.Context(), e, c, g, way.planner)
				provedPlaced := len(slices.DeleteFunc(slices.Clone(proved.Nodes), func(n string) bool { return n == "" }))
				order := slices.Compare(x.rank(c, placed(r), names(r.Delete), way.costs), x.rank(c, provedPlaced, proved.Victims[0], way.costs))
				if len(x.Queues) > 0 {
					order = max(order, 0) // the stored plans evict no foreign pod without GPUs
				}
				if order < 0 || order > 0 && r.Exact {
					t.Errorf("%s: compares as %d with the proved plan, exact %t:\n%s", x.Name, order, r.Exact, r.Explain())
				}
				if provedPlaced == 0 {
					continue
				}
				solvable++
				if order == 0 {
					optimal++
				}
				if placed(r) == 0 {
					missed++
				}
			}
			t.Logf("%d of %d cases optimal, %d missed", optimal, solvable, missed)
			if solvable < size.Of(5, 30) || 100*optimal < way.percent*solvable || missed > way.missed {
				t.Errorf("want %d%% optimal, and at most %d missed", way.percent, way.missed)
			}
		})
	}
}

func legalPlan(t *testing.T, ctx context.Context, e preemption.Evaluator, c *preemption.Cluster, g *preemption.Gang, planner preemption.Planner) *preemption.GangResult {
	t.Helper()
	r, err := e.PreemptGroup(ctx, c, g, planner)
	if err == nil {
		err = preemptiontest.CheckGang(c, r, preemptiontest.Settings{Evaluator: e})
	}
	if err != nil {
		t.Fatalf("%s: %v", g, err)
	}
	return r
}

func placed(r *preemption.GangResult) int {
	return len(slices.DeleteFunc(slices.Clone(r.Assignments), func(a preemption.Assignment) bool { return a.Node == nil }))
}

func names(pods []*preemption.Pod) (list []string) {
	for _, p := range pods {
		list = append(list, p.Name)
	}
	return list
}

// endAfter is a context that ends once it was asked so many times.
type endAfter struct {
	context.Context
	left *int
}

func (c endAfter) Err() error {
	*c.left--
	if *c.left < 0 {
		return context.Canceled
	}
	return nil
}

// Wherever the context ends, there is a legal plan or the context's error. Once there has been a
// plan, a later end has one too. Without an end the same input gives the same plan.
func TestBestPlanSoFar(t *testing.T) {
	t.Parallel()
	early := map[bool]int{} // by whether there are queues
	for i, x := range readCases(t) {
		if i%size.Of(47, 11) > 0 || len(x.Preemptor.Members) == 1 || len(x.Best.Victims[0]) == 0 {
			continue
		}
		c, g, left := x.cluster(t, false), x.gang(), 1<<30
		whole := legalPlan(t, endAfter{t.Context(), &left}, preemption.Evaluator{}, c, g, preemption.BestPlacement{})
		if again := legalPlan(t, t.Context(), preemption.Evaluator{}, c.Clone(), g, preemption.BestPlacement{}); again.Explain() != whole.Explain() {
			t.Errorf("%s: two plans:\n%s\n%s", x.Name, whole.Explain(), again.Explain())
		}
		asked, had := 1<<30-left, false
		for n := 0; n < asked; n += 1 + asked/12 {
			left := n
			r, err := new(preemption.Evaluator).PreemptGroup(endAfter{context.Background(), &left}, c, g, preemption.BestPlacement{})
			if errors.Is(err, context.Canceled) && !had {
				continue
			}
			if err == nil {
				err = preemptiontest.CheckGang(c, r, preemptiontest.Settings{})
			}
			if err != nil || r.Outcome == preemption.OutcomeUnhelpful {
				t.Fatalf("%s, ended after %d of %d: %v, %+v", x.Name, n, asked, err, r)
			}
			had = true
			early[len(x.Queues) > 0]++
		}
	}
	if early[true] < 10 || early[false] < 10 {
		t.Errorf("plans after an early end, by whether there are queues: %v, want more", early)
	}
}
