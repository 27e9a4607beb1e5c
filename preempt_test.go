package preemption_test

import (
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/best"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/world"
)

// Near the limit of VictimsBest's steps, Examine has Preempt's decision, explains it, and leaves as many steps to later searches.
func TestExamineAdoptsTheDecisionOfPreempt(t *testing.T) {
	t.Parallel()
	passedOver, unproved := 0, 0
	for seed := range uint64(48) {
		state, p := world.Hard(rand.New(rand.NewPCG(seed/4, 34)), false)
		e := &preemption.Evaluator{Victims: preemption.VictimsBest, Orders: []preemption.Order{preemption.LowestPrioritySum}}
		switch seed % 4 {
		case 1:
			e.Sampling = &preemption.Sampling{Min: 2} // the engine declines
		case 2:
			e.Budgets = preemption.BudgetsRespected
			state.DisruptionBudgets = []*preemption.PodDisruptionBudget{{Namespace: "ns", Name: "all", Selector: &preemption.Selector{}, Allowed: 5}}
		case 3: // the engine proves this node the best without searching the others
			state.Nodes = append(state.Nodes, &preemption.Node{Name: "cheap", Allocatable: preemption.Resources{preemption.PodCount: 1}})
			state.Pods = append(state.Pods, &preemption.Pod{Name: "cheap", NodeName: "cheap", Priority: math.MinInt32})
			maps.Copy(state.Nodes[len(state.Nodes)-1].Allocatable, p.Requests)
		}
		for _, earlier := range []int{best.SearchSteps - 1, best.SearchSteps} {
			r, x, steps, err := preemption.SearchBothWays(e, fixture.NewCluster(t, state), p, earlier)
			if err != nil {
				t.Fatal(err)
			}
			if x.Node != r.Node || !slices.Equal(x.Delete, r.Delete) || x.Exact != r.Exact || steps[0] != steps[1] {
				t.Errorf("seed %d after %d steps: Preempt has %+v, Examine %+v; the steps are %v", seed, earlier, *r, x.Result, steps)
			}
			if steps[0] < earlier || earlier < best.SearchSteps && !r.Exact && steps[0] == earlier {
				t.Errorf("seed %d: %d steps before the search, and %d after it", seed, earlier, steps[0])
			}
			if x.Node == nil && !x.Exact {
				unproved++
			}
			want := ""
			if cheapest, by := preemption.PickOneNode(x.Candidates, e.Orders...); cheapest != nil && cheapest.Node != x.Node {
				want = "a search that was cut short"
				passedOver++
			} else if by >= 0 {
				want = e.Orders[by].Name
			}
			chosen := func(k *preemption.Candidate) bool { return k.Node == x.Node && slices.Equal(k.Pods(), x.Delete) }
			if x.DecidedBy != want || x.Node != nil && !slices.ContainsFunc(x.Candidates, chosen) {
				t.Errorf("seed %d after %d steps: want the victims among the candidates, and chosen by %q:\n%s", seed, earlier, want, x.Explain())
			}
		}
	}
	if passedOver == 0 || unproved == 0 {
		t.Errorf("%d searches have missed a better candidate, and %d refusals are not proved; want some of each", passedOver, unproved)
	}
}
