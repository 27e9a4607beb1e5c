package preemption

import (
	"context"
	"errors"
	"sync"
	"testing"

	"example.com/preemption/internal/testkit/size"
)

// Whichever hook ends the context, at whichever call, few calls follow: at most those for one node
// or one placement, never a loop over all nodes or candidates.
func TestHooksAreNotAskedAfterTheContextEnds(t *testing.T) {
	t.Parallel()
	c, p := gpuCluster(t, gpuState(300, 0, false)), gpuPod("a", 8, 2)
	refused := Status{Code: Unschedulable}
	tie := func(call func()) Order { return Order{"tie", func(_, _ *Candidate) int { call(); return 0 }} }
	with := func(f Filter) Evaluator { return Evaluator{Filters: append(DefaultFilters(), f)} }
	hooks := map[string]func(call func()) Evaluator{
		"order first": func(call func()) Evaluator { return Evaluator{Orders: []Order{tie(call)}} },
		"order later": func(call func()) Evaluator { return Evaluator{Orders: []Order{FewestViolations, tie(call)}} },
		"Eligible": func(call func()) Evaluator {
			return Evaluator{Eligible: func(_ *Pod, v *Victim, _ *Node) bool { call(); return v.Pods[0].Requests[benchGPU] == 0 }}
		},
		"Accept": func(call func()) Evaluator {
			return Evaluator{Accept: func(*Pod, *Node, []*Victim) Status { call(); return refused }}
		},
		"Compare": func(call func()) Evaluator {
			return Evaluator{Compare: func(a, b *Victim) int { call(); return CompareImportance(b, a) }}
		},
		"Statuses": func(call func()) Evaluator {
			return Evaluator{Statuses: func(*Node) (Status, bool) { call(); return refused, true }}
		},
		"NodeFilter": func(call func()) Evaluator {
			return with(NodeFilter("no", func(*Pod, *Node) Status { call(); return refused }))
		},
		"NodeFilterBy": func(call func()) Evaluator {
			return with(NodeFilterBy("no", func(*Pod) int { return 0 }, func(int, *Node) Status { call(); return refused }))
		},
		"PodsFilter": func(call func()) Evaluator {
			return with(PodsFilter("yes", false, func(*Pod, *Node, []*Pod) Status { call(); return Status{} }))
		},
	}
	g := gpuGang(true)
	g.Members = g.Members[:3]
	ways := map[string]func(ctx context.Context, e *Evaluator) error{
		"Preempt": func(ctx context.Context, e *Evaluator) error { _, err := e.Preempt(ctx, c, p); return err },
		"Examine": func(ctx context.Context, e *Evaluator) error { _, err := e.Examine(ctx, c, p); return err },
		"given":   func(ctx context.Context, e *Evaluator) error { _, err := e.PreemptGroup(ctx, c, g, nil); return err },
		"best": func(ctx context.Context, e *Evaluator) error {
			_, err := e.PreemptGroup(ctx, c, g, BestPlacement{})
			return err
		},
	}
	for hook, evaluator := range hooks {
		most := 65
		if hook == "Compare" {
			most = 250 // a sort of one node's pods
		}
		for way, ask := range ways {
			for _, last := range []int{1, 100, 1000} {
				ctx, cancel := context.WithCancel(t.Context())
				calls := 0
				e := evaluator(func() {
					if calls++; calls == last {
						cancel()
					}
				})
				if err := ask(ctx, &e); calls > last+most || err != nil && !errors.Is(err, context.Canceled) {
					t.Errorf("%s, %s: %d calls after call %d ended the context; %v", way, hook, calls-last, last, err)
				}
				cancel()
			}
		}
	}
}

// The first queries after updates compute what these left stale. They do so at the same time here,
// with no query before them; run it with -race.
func TestFirstQueriesRace(t *testing.T) {
	s := workload{nodes: 150, pods: 8, budgets: 100, covered: 0.3, groups: true}.state(benchSeed)
	c, twin := gpuCluster(t, s), gpuCluster(t, s)
	p, g := asking(16, 32), benchGang(4)
	e := &Evaluator{Filters: append(DefaultFilters(), NodeFilterBy("any", func(*Pod) int { return 0 }, func(int, *Node) Status { return Status{} }))}
	preempt := func(c *Cluster) string {
		r, err := e.Preempt(t.Context(), c, p)
		if err != nil {
			return err.Error()
		}
		return inShort(r)
	}
	queries := []func(c *Cluster) string{
		preempt,
		func(c *Cluster) string { return preempt(c.Clone()) },
		func(c *Cluster) string {
			x, err := e.Examine(t.Context(), c, p)
			if err != nil {
				return err.Error()
			}
			return inShort(&x.Result)
		},
		func(c *Cluster) string {
			r, err := e.PreemptGroup(t.Context(), c, g, BestPlacement{})
			if err != nil {
				return err.Error()
			}
			return r.Explain()
		},
	}
	for round := range size.Of(3, 10) {
		budget, node := *s.DisruptionBudgets[round], *s.Nodes[round]
		budget.Allowed = int32(round % 2)
		for _, c := range []*Cluster{c, twin} {
			for i := round; i < len(s.Pods); i += 17 {
				replacePod(t, c, s.Pods[i])
			}
			if err := errors.Join(c.SetBudget(&budget), c.UpdateNode(&node)); err != nil {
				t.Fatal(err)
			}
		}
		got, start := make([]string, 2*len(queries)), make(chan struct{})
		var all sync.WaitGroup
		for i := range got {
			all.Add(1)
			go func() {
				defer all.Done()
				<-start
				got[i] = queries[i%len(queries)](c)
			}()
		}
		close(start)
		all.Wait()
		for i := range got {
			if want := queries[i%len(queries)](twin); got[i] != want {
				t.Fatalf("round %d, query %d: %s\nwant %s", round, i, got[i], want)
			}
		}
	}
}
