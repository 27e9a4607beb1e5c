package mistakes_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// stated returns the state with each PDB as a caller would have to count it: by the rules of the disruption controller and
// of the Eviction API.
func stated(state preemption.ClusterState) preemption.ClusterState {
	state.DisruptionBudgets = slices.Clone(state.DisruptionBudgets)
	for i, b := range state.DisruptionBudgets {
		if b.MinAvailable == nil {
			continue
		}
		ready, leaving, unready := 0, []string{}, []string{}
		for _, p := range state.Pods {
			switch {
			case p.NodeName == "" || p.Namespace != b.Namespace || !b.Selector.Matches(p.Labels):
			case p.Termination != preemption.NotTerminating:
				leaving = append(leaving, p.Name)
			case p.NotReady:
				unready = append(unready, p.Name)
			default:
				ready++
			}
		}
		if ready >= b.MinAvailable.Value {
			leaving = append(leaving, unready...)
		}
		slices.Sort(leaving)
		state.DisruptionBudgets[i] = &preemption.PodDisruptionBudget{
			Namespace: b.Namespace, Name: b.Name, Selector: b.Selector, Allowed: int32(max(ready-b.MinAvailable.Value, 0)), Disrupted: leaving,
		}
	}
	return state
}

// Pods come, change, go and are evicted, some evictions are taken back, and PDBs change their limits, their pods and
// their kind. The cluster is often replaced by its clone, and the one that is left behind must not change.
func TestMinAvailableEqualsACountByHand(t *testing.T) {
	apps, preemptions := list("web", "api", "db"), 0
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 0))
		pick := func(from ...string) string { return from[r.IntN(len(from))] }
		anyPod := func() *preemption.Pod {
			p := pod(fmt.Sprint(pick(apps...), "-", r.IntN(4)), pick("a", "b", "c", ""), int32(r.IntN(3)), 1)
			p.Labels["app"], p.NotReady = pick(p.Labels["app"], pick(apps...)), r.IntN(4) == 0
			if r.IntN(6) == 0 {
				p.Termination = preemption.TerminatingOther
			}
			return p
		}
		anyPDB := func() *preemption.PodDisruptionBudget {
			b := list(keeping(r.IntN(4), pick(apps...)), pdb(pick(apps...), 1))[r.IntN(5)/4]
			if b.Name = pick("one", "two", "three"); r.IntN(5) == 0 {
				b.Selector = &preemption.Selector{}
			}
			return b
		}
		play(t, func(s *scene) {
			s.load(preemption.ClusterState{Nodes: nodes("a", "b", "c"), AsKubeScheduler: seed%4 == 0})
			e := preemption.Evaluator{Budgets: list(preemption.BudgetsRespected, preemption.BudgetsExact)[seed%3%2]}
			left := s.Clone()
			for step := range 120 {
				switch p := anyPod(); r.IntN(12) {
				case 0:
					s.ok(s.SetBudget(anyPDB()))
				case 1:
					_ = s.RemoveBudget("shop", pick("one", "none", "none")) // it may not be there
				case 2:
					_ = s.RemovePod("shop", p.Name)
				case 3:
					left, s.Cluster = s.Cluster, s.Clone()
				case 4:
					s.load(s.State())
				case 5, 6:
					result := s.commit(e, pod("urgent", "", 9, int64(2+r.IntN(3))))
					for _, victim := range result.Delete[:r.IntN(len(result.Delete)+1)] {
						s.ok(s.UpdatePod(victim))
					}
					preemptions += min(len(result.Delete), 1)
					_ = s.RemovePod("shop", "urgent")
				default:
					if s.Pod("shop", p.Name) == nil {
						s.ok(s.AddPod(p))
					} else {
						s.ok(s.UpdatePod(p))
					}
				}
				for _, c := range list(s.Cluster, left) {
					if difference := differenceFromCountByHand(t, &e, c); difference != "" {
						t.Fatalf("seed %d, step %d: %s", seed, step, difference)
					}
				}
			}
		})
	}
	if preemptions < 1000 {
		t.Errorf("only %d decisions have evicted", preemptions)
	}
}

func differenceFromCountByHand(t *testing.T, e *preemption.Evaluator, c *preemption.Cluster) string {
	want := stated(c.State())
	for i, got := range c.DisruptionBudgets() {
		if b := want.DisruptionBudgets[i]; got.Allowed != b.Allowed || !slices.Equal(got.Disrupted, b.Disrupted) {
			return fmt.Sprintf("%s allows %d beside %v, want %d beside %v", got, got.Allowed, got.Disrupted, b.Allowed, b.Disrupted)
		}
	}
	answer := func(c *preemption.Cluster) string {
		r, err := e.Preempt(ctx, c, pod("probe", "", 9, 4))
		if err != nil {
			t.Fatal(err)
		}
		return fmt.Sprint(r.Outcome, r.Node, r.Delete, r.Violations)
	}
	if got, want := answer(c), answer(fixture.NewCluster(t, want)); got != want {
		return fmt.Sprintf("the answer is %s, want %s", got, want)
	}
	return ""
}
