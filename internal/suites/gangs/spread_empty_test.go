package gangs

import (
	"math/rand/v2"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/size"
)

// Before 1.38, kube-scheduler's PreFilter counts no pod for a spread's empty selector. It runs anew for each member
// of a gang, so the members do not count each other either.

// Zone 0 has room for all three members. Zone 1 has none, unless a pod there is evicted.
func TestEmptySelectorSpreadsAGangOnlyWhereItCounts(t *testing.T) {
	for _, test := range []struct {
		name      string
		release   preemption.Release
		labelKeys []string
		evictable int // in zone 1
		want      preemption.Outcome
	}{
		{"1.37 refuses nothing", preemption.Release137, nil, 0, preemption.OutcomeFits},
		{"1.37 evicts nobody", preemption.Release137, nil, 2, preemption.OutcomeFits},
		{"label keys fill the selector", preemption.Release137, []string{"job"}, 2, preemption.OutcomePreempt},
		{"1.38 counts the members", preemption.Release138, nil, 0, preemption.OutcomeUnhelpful},
	} {
		x := spreadWithoutNodes(3, 1)
		x.Release = test.release
		x.workersSpread().Selector, x.workersSpread().MatchLabelKeys = &preemption.Selector{}, test.labelKeys
		x.addNode(0, 0, 0, 0).Allocatable["gpu"] = 3
		x.addNode(1, 0, test.evictable, 0)
		for _, planner := range []preemption.Planner{nil, preemption.BestPlacement{}} {
			r := legalPlan(t, t.Context(), preemption.Evaluator{}, fixture.NewCluster(t, x.ClusterState), x.gang, planner)
			if r.Outcome != test.want {
				t.Errorf("%s, planner %T: want %v:\n%s", test.name, planner, test.want, r.Explain())
			}
			if planner != nil && r.Outcome == preemption.OutcomeUnhelpful && !r.Exact {
				t.Errorf("%s: the refusal is not proved:\n%s", test.name, r.Explain())
			}
		}
	}
}

// A nil selector counts no pod on any release, so it has to give as good a plan. Only nominees tell the two apart,
// because kube-scheduler adds them after PreFilter. Beside them the plan just has to be legal.
func TestEmptySelectorCostsAGangNothingBefore138(t *testing.T) {
	t.Parallel()
	for i, variant := range spreadVariants {
		for seed := range uint64(size.Of(8, 60)) {
			plan := func(selector *preemption.Selector) *preemption.GangResult {
				r := rand.New(rand.NewPCG(seed, uint64(i)))
				x := newSpreadCase(r)
				x.Release, x.workersSpread().Selector = preemption.Release137, selector
				variant.change(x, r)
				e := preemption.Evaluator{Budgets: oneOf(r, preemption.BudgetsAsUpstream, preemption.BudgetsRespected)}
				planner := oneOf[preemption.Planner](r, nil, preemption.BestPlacement{})
				return legalPlan(t, t.Context(), e, fixture.NewCluster(t, x.ClusterState), x.gang, planner)
			}
			got, want := plan(&preemption.Selector{}), plan(nil)
			same := placed(got) == placed(want) && len(got.Victims) == len(want.Victims) && got.Violations == want.Violations
			if !same && variant.name != "nominated pods" {
				t.Errorf("%s, seed %d: got\n%s\nwant\n%s", variant.name, seed, got.Explain(), want.Explain())
			}
		}
	}
}
