package pools

import (
	"flag"
	"fmt"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/size"
	"example.com/preemption/relocate"
)

// These tests ask the same question on a pool alone, and among foreign nodes whose pods share nothing with the preemptor.

var worlds = flag.Int("worlds", size.ByLevel(3, 12, 36), "how many random pools the tests of padding try")

type answer struct {
	refused, exact bool
	cost           []int64 // compared from left to right; nil where nothing is promised
}

// questions are asked of both clusters. They are listed by name.
type questions map[string]func(*preemption.Cluster) answer

// costOf returns the violations, whether a victim is in the preemptor's queue, the top priority, the number of victims
// and the sum of their priorities.
func costOf(violations int, victims []*preemption.Pod) []int64 {
	var own, top, sum int64
	for _, p := range victims {
		top = max(top, int64(p.Priority))
		sum += int64(p.Priority)
		if p.Queue == ownQueue {
			own = 1
		}
	}
	return []int64{int64(violations), own, top, int64(len(victims)), sum}
}

func checkPadding(t *testing.T, seeds int, idle float64, questionsFor func(*world) questions) {
	t.Parallel()
	asked, plans := 0, 0
	for seed := range uint64(seeds) {
		w, foreign := newWorld(seed, idle), 500
		if seed%5 == 0 {
			foreign = 5000
		}
		alone, padded := w.padded(t, 0), w.padded(t, foreign)
		for name, ask := range questionsFor(w) {
			want, got := ask(alone), ask(padded)
			worse := !want.refused && (got.refused || slices.Compare(got.cost, want.cost) > 0)
			if worse || want.exact && !got.exact {
				t.Errorf("seed %d, %s: the answer is %+v among %d foreign nodes, but %+v alone", seed, name, got, foreign, want)
			}
			asked++
			if !want.refused {
				plans++
			}
		}
	}
	if plans < asked/4 {
		t.Errorf("only %d of %d questions have a plan", plans, asked)
	}
}

func TestPaddingCostsAPodNothing(t *testing.T) {
	checkPadding(t, *worlds, 0, func(w *world) questions {
		list := questions{}
		for _, kind := range []string{"single", "spread among victims"} {
			for name, e := range map[string]*preemption.Evaluator{
				"zero": {}, "advised": advised(), "waiting": waiting(),
				"best": {Victims: preemption.VictimsBest, Budgets: preemption.BudgetsRespected},
			} {
				list[kind+"/"+name] = func(c *preemption.Cluster) answer {
					r := preempt(t, e, c, w.gang(kind, 1).Members[0])
					return answer{refused: r.Node == nil, exact: r.Exact, cost: costOf(r.Violations, r.Delete)}
				}
			}
		}
		return list
	})
}

func TestPaddingCostsEqualMembersNothing(t *testing.T) {
	checkPadding(t, *worlds, 0.08, func(w *world) questions {
		return gangQuestions(t, w, "equal", "within a rack", "affinity", "anti-affinity", "spread")
	})
}

// Some attempts for these gangs are made only in a small cluster, so their plans may cost more in a large one.
func TestPaddingRefusesNoHarderGang(t *testing.T) {
	checkPadding(t, *worlds, 0.08, func(w *world) questions {
		list := gangQuestions(t, w, "launcher", "mixed", "two roles", "slices", "spread among victims")
		for name, ask := range list {
			list[name] = func(c *preemption.Cluster) answer {
				a := ask(c)
				a.cost = nil
				return a
			}
		}
		return list
	})
}

func gangQuestions(t *testing.T, w *world, kinds ...string) questions {
	list := questions{}
	for _, kind := range kinds {
		for _, planner := range bothPlanners {
			var e preemption.Evaluator
			if w.seed/2%2 == 0 {
				e.Budgets = preemption.BudgetsRespected
			}
			list[fmt.Sprintf("%s/%T", kind, planner)] = func(c *preemption.Cluster) answer {
				r, err := e.PreemptGroup(fixture.Strict(t), c, w.gang(kind, len(w.pool.Nodes)/2), planner)
				check(t, err)
				return answer{refused: r.Outcome == preemption.OutcomeUnhelpful, exact: r.Exact, cost: costOf(r.Violations, r.Delete)}
			}
		}
	}
	return list
}

func TestPaddingCostsARelocationNothing(t *testing.T) {
	mover := relocate.Mover{Movable: anyPod}
	// Relocations are quick, and few of them are hard enough to show a difference.
	checkPadding(t, *worlds*5, 0.2, func(w *world) questions {
		list := questions{}
		for _, kind := range []string{"single", "equal", "within a rack", "spread", "two roles"} {
			list[kind] = func(c *preemption.Cluster) answer {
				plan, err := mover.Plan(t.Context(), c, w.gang(kind, len(w.pool.Nodes)/4))
				check(t, err)
				if plan == nil {
					return answer{refused: true}
				}
				return answer{cost: []int64{int64(len(plan.Moves))}}
			}
		}
		return list
	})
}
