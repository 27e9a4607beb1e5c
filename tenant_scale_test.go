package preemption

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	"example.com/preemption/internal/score"
)

// A confined gang gets the best of the plans that it gets rack by rack.
func TestGangGetsTheBestRack(t *testing.T) {
	t.Parallel()
	const racks = 8
	for name, s := range map[string]ClusterState{"no queues": gpuState(racks*nodesPerRack, 0, false), "queues": tenantState(racks*nodesPerRack, 0.3)} {
		c := gpuCluster(t, s)
		cost := func(change func(g *Gang, m *Pod)) score.Plan {
			g := gpuGang(false)
			for _, m := range g.Members {
				if change(g, m); s.Queues != nil {
					m.Queue = lender
				}
			}
			r, err := new(Evaluator).PreemptGroup(t.Context(), c, g, BestPlacement{})
			if err != nil {
				t.Fatal(err)
			}
			if r.Outcome != OutcomePreempt {
				return score.Unreachable
			}
			return new(Evaluator).newTenancy(t.Context(), c, g.Priority, g.Members...).costOf(r.Victims...)
		}
		var each []score.Plan
		for rack := range racks {
			each = append(each, cost(func(_ *Gang, m *Pod) { m.NodeSelector = map[string]string{"rack": fmt.Sprint(rack)} }))
		}
		want := slices.MinFunc(each, score.Plan.Compare)
		if got := cost(func(g *Gang, _ *Pod) { g.Within = "rack" }); got != want || !want.Reachable() {
			t.Errorf("%s: the plan costs %+v, want %+v", name, got, want)
		}
	}
}

// A bound that is lost changes no answer, only how many of 1,000 nodes are searched.
func TestTenantBoundsPrune(t *testing.T) {
	t.Parallel()
	for _, queue := range []string{lender, "leaf-0", "leaf-2"} {
		for _, limited := range []bool{false, true} {
			c, searched := gpuCluster(t, tenantState(1000, 0.3)), 0
			if q := *c.Queues()[c.queueIndex(queue)]; limited {
				q.Limit = c.QueueUse(queue)
				if err := c.SetQueue(&q); err != nil {
					t.Fatal(err)
				}
			}
			e := &Evaluator{Filters: append(DefaultFilters(), hooked{hook: func(step string) {
				if step == "Begin" {
					searched++
				}
			}})}
			for _, p := range gpuPreemptors(0) {
				p.Queue = queue
				if r, err := e.Preempt(t.Context(), c, p); err != nil || r.Outcome != OutcomePreempt {
					t.Fatalf("%s, limited %t: %+v, %v", queue, limited, r, err)
				}
			}
			if searched > 180 {
				t.Errorf("%s, limited %t: %d nodes searched for three pods, want at most 180", queue, limited, searched)
			}
		}
	}
}

// If the context ends, at whichever call of Eligible, that is the last call, and no decision rests
// on the calls that were left out.
func TestTenantsHonourTheContext(t *testing.T) {
	t.Parallel()
	c, p, g := gpuCluster(t, tenantState(200, 0.3)), inLender(gpuPreemptors(0))[0], gpuGang(false)
	inLender(g.Members)
	for way, ask := range map[string]func(context.Context, *Evaluator) error{
		"Preempt": func(ctx context.Context, e *Evaluator) error { _, err := e.Preempt(ctx, c, p); return err },
		"Examine": func(ctx context.Context, e *Evaluator) error { _, err := e.Examine(ctx, c, p); return err },
		"gang": func(ctx context.Context, e *Evaluator) error {
			_, err := e.PreemptGroup(ctx, c, g, BestPlacement{})
			return err
		},
	} {
		for _, last := range []int{1, 20} {
			ctx, cancel := context.WithCancel(t.Context())
			calls := 0
			err := ask(ctx, &Evaluator{Eligible: func(*Pod, *Victim, *Node) bool {
				if calls++; calls == last {
					cancel()
				}
				return true
			}})
			if cancel(); calls != last || !errors.Is(err, context.Canceled) {
				t.Errorf("%s: %d calls, %v; want %d and the context's error", way, calls, err, last)
			}
		}
	}
}
