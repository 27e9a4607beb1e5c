package bursts

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

var planners = []preemption.Planner{preemption.GivenPlacement{}, preemption.BestPlacement{}}

// shop has the only replica of checkout on its last node.
func shop() preemption.ClusterState {
	return onePerNode("search-1 ReplicaSet/search", "search-2 ReplicaSet/search", "report Job/report", "checkout ReplicaSet/checkout")
}

func gangOf(members int, millicores int64) *preemption.Gang {
	g := &preemption.Gang{Name: "gang", Priority: 1000}
	for i := range members {
		g.Members = append(g.Members, urgent(100+i, millicores))
	}
	return g
}

func TestSpareReplicaGoesInsteadOfTheLast(t *testing.T) {
	wantVictims(t, preemption.Evaluator{}, shop(), 1000, "checkout")
	wantVictims(t, preemption.Evaluator{SpareLastReplicas: true}, shop(), 1000, "search-2")
}

func TestLastReplicaGoesIfTheOthersCostTooMuch(t *testing.T) {
	split := func(pods int64) func(*preemption.ClusterState, *preemption.Evaluator) {
		return func(s *preemption.ClusterState, _ *preemption.Evaluator) {
			for _, p := range s.Pods[:2] {
				p.Requests = preemption.Resources{preemption.CPU: 1000 / pods}
				for i := range int(pods) - 1 {
					part := p.Clone()
					part.Name += strings.Repeat("+", 1+i)
					s.Pods = append(s.Pods, part)
				}
			}
		}
	}
	costing := func(cost int64) func(*preemption.ClusterState, *preemption.Evaluator) {
		return func(s *preemption.ClusterState, e *preemption.Evaluator) {
			e.Orders = append(preemption.DefaultOrders(), preemption.LowestCost)
			s.Pods[0].Cost, s.Pods[1].Cost, s.Pods[3].Cost = cost, cost, 10
		}
	}
	for name, c := range map[string]struct {
		change func(*preemption.ClusterState, *preemption.Evaluator)
		want   string
	}{
		"twice the pods":       {split(2), "search-2 search-2+"},
		"three times the pods": {split(3), "checkout"},
		"twice the cost":       {costing(20), "search-2"},
		"more than that":       {costing(21), "checkout"},
		"a higher priority":    {func(s *preemption.ClusterState, _ *preemption.Evaluator) { s.Pods[3].Priority = -1 }, "checkout"},
		"a PDB":                {func(s *preemption.ClusterState, _ *preemption.Evaluator) { protect(s, "search", 0) }, "checkout"},
		"the other replica is a recent victim": {func(s *preemption.ClusterState, e *preemption.Evaluator) {
			s.Nodes[0].Unschedulable, e.RecentVictims = true, s.Pods[:1]
		}, "checkout"},
	} {
		t.Run(name, func(t *testing.T) {
			state, e := shop(), preemption.Evaluator{SpareLastReplicas: true}
			c.change(&state, &e)
			wantVictims(t, e, state, 1000, strings.Fields(c.want)...)
		})
	}
}

func TestSparedWorkloadIsExplained(t *testing.T) {
	underBothRules(t, func(t *testing.T, newCluster clusterMaker) {
		const want = "chosen by: sparing the last replica of ReplicaSet/checkout"
		state := shop()
		state.Nodes[0].Unschedulable = true // a single candidate needs the explanation too
		c := newCluster(state)
		e := preemption.Evaluator{SpareLastReplicas: true, Victims: preemption.VictimsBest, Contrast: true}
		x, err := e.Examine(t.Context(), c, urgent(0, 1000))
		check(t, err)
		if text := x.Explain(); !strings.Contains(text, want) || !strings.Contains(text, "too few spare replicas") {
			t.Errorf("the explanation is:\n%s", text)
		}
		if x.Exact || x.Contrast.Upstream.Delete[0].Name != "checkout" || x.Contrast.Better {
			t.Errorf("exact: %t; %v", x.Exact, x.Contrast)
		}
		r, err := e.PreemptGroup(t.Context(), c, gangOf(1, 1000), preemption.BestPlacement{})
		check(t, err)
		if r.Exact || !strings.Contains(r.Explain(), want) {
			t.Errorf("exact: %t, and the gang's explanation is:\n%s", r.Exact, r.Explain())
		}
	})
}

func TestExtenderIsNotAskedAboutASecondDecision(t *testing.T) {
	calls := 0
	e := preemption.Evaluator{SpareLastReplicas: true}
	e.Extenders = []preemption.Extender{{Process: func(_ context.Context, _ *preemption.Pod, all []*preemption.Candidate) ([]*preemption.Candidate, error) {
		calls++
		return all, nil
	}}}
	wantVictims(t, e, shop(), 1000, "checkout")
	if calls != 4 {
		t.Errorf("under both sets of rules, Preempt and Examine have called the extender %d times", calls)
	}
}

// onEachTest is a filter that refuses no node. It only calls a function.
type onEachTest func() error

func (onEachTest) Name() string { return "OnEachTest" }

func (f onEachTest) Prepare(*preemption.Pod, preemption.View) (preemption.Prepared, error) {
	return f, nil
}

func (f onEachTest) Begin(*preemption.Node) (preemption.DryRun, error) { return f, nil }

func (onEachTest) Add(*preemption.Pod, *preemption.Node) error { return nil }

func (onEachTest) Remove(*preemption.Pod, *preemption.Node) error { return nil }

func (f onEachTest) Fits() (preemption.Status, error) { return preemption.Status{}, f() }

func TestTroubleInTheSecondDecision(t *testing.T) {
	state := onePerNode("checkout ReplicaSet/checkout", "search-1 ReplicaSet/search", "search-2 ReplicaSet/search")
	state.Pods[0].Start = state.Pods[2].Start.Add(1) // so every planner chooses it
	c := fixture.NewCluster(t, state)
	var e preemption.Evaluator
	ways := make(map[string]func(context.Context) ([]*preemption.Pod, error))
	for name, decide := range fixture.BothWays(&e) {
		ways[name] = func(ctx context.Context) ([]*preemption.Pod, error) {
			r, err := decide(ctx, c, urgent(0, 1000))
			if err != nil {
				return nil, err
			}
			return r.Delete, nil
		}
	}
	for i, name := range []string{"GivenPlacement", "BestPlacement"} {
		ways[name] = func(ctx context.Context) ([]*preemption.Pod, error) {
			r, err := e.PreemptGroup(ctx, c, gangOf(1, 1000), planners[i])
			if err != nil {
				return nil, err
			}
			return r.Delete, nil
		}
	}
	for name, decide := range ways {
		// withTrouble lets the trouble begin once the filter has had the calls of a decision without the rule.
		withTrouble := func(ctx context.Context, trouble func() error) ([]*preemption.Pod, error) {
			calls := 0
			e = preemption.Evaluator{Filters: append(preemption.DefaultFilters(), onEachTest(func() error { calls++; return nil }))}
			_, err := decide(ctx)
			check(t, err)
			e = preemption.Evaluator{SpareLastReplicas: true, Filters: append(preemption.DefaultFilters(), onEachTest(func() error {
				calls--
				if calls < 0 {
					return trouble()
				}
				return nil
			}))}
			return decide(ctx)
		}
		victims, err := withTrouble(t.Context(), func() error { return errors.New("the filter fails") })
		if err != nil || len(victims) != 1 || victims[0].Name != "checkout" {
			t.Errorf("%s with a failing filter: %v, %v; want the first decision", name, victims, err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		victims, err = withTrouble(ctx, func() error { cancel(); return nil })
		if keepsPlan := name == "BestPlacement"; keepsPlan != (len(victims) == 1) || keepsPlan == errors.Is(err, context.Canceled) {
			t.Errorf("%s with a context that ends: %v, %v", name, victims, err)
		}
	}
}

// Every service of several pods has a PDB that allows one eviction, so the default planner prefers the single pods.
func TestGangTakesTheSpareReplicasThatPDBsAllow(t *testing.T) {
	down := make(map[bool]int)
	for seed := range uint64(40) {
		state := burst{nodes: 40}.cluster(rand.New(rand.NewPCG(seed, 14)))
		for owner, replicas := range countByOwner(state.Pods) {
			if replicas > 1 {
				protect(&state, owner.Name, 1)
			}
		}
		c := fixture.NewCluster(t, state)
		for _, spares := range []bool{false, true} {
			e := preemption.Evaluator{SpareLastReplicas: spares}
			r, err := e.PreemptGroup(t.Context(), c, gangOf(3, 1000), nil)
			check(t, err)
			down[spares] += len(newLastReplicas(c, nil).outages(r.Delete))
			if r.Budgets != e.Budgets || preemption.CountViolations(r.Victims, state.DisruptionBudgets) > 0 {
				t.Errorf("seed %d: %v are evicted under the policy %v", seed, r.Delete, r.Budgets)
			}
		}
	}
	if down[true] > 0 || down[false] < 10 {
		t.Errorf("%d services go down with the rule, and %d without it", down[true], down[false])
	}
}

// protect gives the pods of an owner a PDB.
func protect(state *preemption.ClusterState, owner string, allowed int32) {
	labels := map[string]string{"app": owner}
	for _, p := range state.Pods {
		if p.Owner.Name == owner {
			p.Labels = labels
		}
	}
	pdb := &preemption.PodDisruptionBudget{Name: owner, Allowed: allowed, Selector: &preemption.Selector{MatchLabels: labels}}
	state.DisruptionBudgets = append(state.DisruptionBudgets, pdb)
}

// The two pods of model would go together, so neither is spare.
func TestReplicaInTheSameAtomicGroupDoesNotStay(t *testing.T) {
	state := fullNodes("web-0 critical", "web-1, web-2", "model-1", "model-2", "checkout")
	state.PodGroups = []*preemption.PodGroup{{Name: "model", DisruptionMode: preemption.DisruptAll}}
	state.Pods[3].Group, state.Pods[4].Group = "model", "model"
	wantVictims(t, preemption.Evaluator{SpareLastReplicas: true}, state, 1200, "web-1", "web-2")
}

// kube-scheduler's count charges the allowed eviction to cart, which stays. So both nodes report one violation, but only
// that of web is real.
func TestRealViolationDoesNotReplaceAnImaginedOne(t *testing.T) {
	state := fullNodes("web-0 critical, web-1", "cart, checkout")
	protect(&state, "web", 0)
	protect(&state, "checkout", 1)
	cart, checkout := state.Pods[2], state.Pods[3]
	cart.Labels = checkout.Labels
	cart.Requests[preemption.CPU], checkout.Requests[preemption.CPU] = 200, 1000
	wantVictims(t, preemption.Evaluator{SpareLastReplicas: true}, state, 600, "checkout")
}

// Clearing node-1 would end the job, and with it both replicas of web. That outage is as bad as the one of checkout.
func TestAnOutageDoesNotReplaceOneOfItsPriority(t *testing.T) {
	state := fullNodes("api-0 critical", "web-1, api-1", "web-2, db critical", "api-2, checkout")
	state.PodGroups = []*preemption.PodGroup{{Name: "job", DisruptionMode: preemption.DisruptAll}}
	state.Pods[2].Group, state.Pods[3].Group = "job", "job"
	wantVictims(t, preemption.Evaluator{SpareLastReplicas: true}, state, 1200, "api-2", "checkout")
}

// Compare puts checkout first among the victims, but the outage of db is the worst. Only that one can be avoided.
func TestTheWorstOutageIsAvoided(t *testing.T) {
	state := fullNodes("web-0 critical", "web-1 high, cache", "db high, checkout")
	e := preemption.Evaluator{SpareLastReplicas: true, Compare: func(a, b *preemption.Victim) int { return preemption.CompareImportance(b, a) }}
	wantVictims(t, e, state, 1200, "cache", "web-1")
}

func TestLastReplicaIsSparedBesideAStuckPod(t *testing.T) {
	state := shop()
	state.Queues, state.Pods[2].Termination, state.Pods[2].TerminatesAt = []*preemption.Queue{{Name: "team"}}, preemption.TerminatingOther, time.Unix(1, 0)
	wantVictims(t, advisedWith(nil), state, 1000, "search-2")
}

// The decision for checkout's node is made again. Each row says what the examination then reports of node-0.
func TestWhyANodeIsNoCandidateOfTheSecondDecision(t *testing.T) {
	underBothRules(t, func(t *testing.T, newCluster clusterMaker) {
		veto := func(_ *preemption.Pod, _ *preemption.Node, victims []*preemption.Victim) (s preemption.Status) {
			if victims[0].Pods[0].Name == "api-1" {
				s = preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"a veto"}}
			}
			return s
		}
		for _, row := range []struct {
			name, node, want string
			e                preemption.Evaluator
		}{
			{name: "a last replica", node: "cart", want: "too few spare replicas"},
			{name: "a spare replica", node: "api-1", want: "Insufficient cpu"},
			{name: "it never was one", node: "cart, db critical, mail critical", want: "Insufficient cpu"},
			{name: "Accept refuses the substitute", node: "api-1, cart", want: "a veto", e: preemption.Evaluator{Accept: veto}},
			{name: "a PDB protects it", node: "db-1, cart", want: preemption.ReasonProtectedBy, e: preemption.Evaluator{Budgets: preemption.BudgetsRespected}},
		} {
			t.Run(row.name, func(t *testing.T) {
				state := fullNodes(row.node, "api-0 critical, db-0 critical", "api-2", "checkout")
				protect(&state, "db", 0)
				state.Pods[len(state.Pods)-1].Owner, row.e.SpareLastReplicas = preemption.Owner{}, true
				x, err := row.e.Examine(t.Context(), newCluster(state), urgent(0, 600))
				check(t, err)
				if x.DecidedBy != "sparing pod /checkout, which has no owner to replace it" || !strings.Contains(x.Nodes[0].Status.Message(), row.want) {
					t.Errorf("the node's status is %v, want %q:\n%s", x.Nodes[0].Status, row.want, x.Explain())
				}
			})
		}
	})
}

// The second decision has a sample of its own. In the first cluster it goes past cart, which it spares. In the second it ends
// on node-0, whose PDB is no longer charged for cart, and so says nothing of checkout. In the third it passes a critical pod.
func TestSecondDecisionReportsItsOwnSample(t *testing.T) {
	longer, shorter := fullNodes("checkout", "cart", "web-1", "web-2"), fullNodes("cart, web-1", "checkout", "web-0 critical")
	protect(&shorter, "web", 1)
	shorter.Pods[0].Labels, shorter.Pods[0].Requests[preemption.CPU], shorter.Pods[1].Requests[preemption.CPU] = shorter.Pods[1].Labels, 200, 1000
	critical := fullNodes("checkout", "db critical", "web-1", "web-2")
	for state, want := range map[*preemption.ClusterState]string{
		&longer: "true node(s) had too few spare replicas", &shorter: "false Insufficient cpu", &critical: "true No preemption victims",
	} {
		e := preemption.Evaluator{SpareLastReplicas: true, Sampling: &preemption.Sampling{Min: 1}}
		x, err := e.Examine(t.Context(), fixture.NewCluster(t, *state), urgent(0, 600))
		check(t, err)
		if got := fmt.Sprint(x.Nodes[1].Examined, " ", x.Nodes[1].Status.Message()); x.Delete[0].Owner.Name != "web" || !strings.HasPrefix(got, want) {
			t.Errorf("%v are evicted, and node-1 has %q; want web and %q", x.Delete, got, want)
		}
	}
}

// All other pods borrow too. Sparing checkout costs an older one.
func TestContrastAmongTenantsGoesByTheirOrders(t *testing.T) {
	underBothRules(t, func(t *testing.T, newCluster clusterMaker) {
		state := shop()
		state.Queues, state.Pods[3].Queue = []*preemption.Queue{{Name: "ads", Guarantee: preemption.Resources{preemption.CPU: 9000}}, {Name: "lab"}}, "lab"
		p := urgent(0, 1000)
		p.Queue, state.Pods[0].Queue, state.Pods[1].Queue, state.Pods[2].Queue = "ads", "lab", "lab", "lab"
		r, err := (&preemption.Evaluator{SpareLastReplicas: true, Contrast: true}).Preempt(t.Context(), newCluster(state), p)
		check(t, err)
		if !strings.HasSuffix(r.Contrast.String(), "; that is better by: "+preemption.LatestStart.Name) {
			t.Errorf("%v are evicted, and %v", r.Delete, r.Contrast)
		}
	})
}
