package preemption_test

import (
	"fmt"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/size"
	"example.com/preemption/internal/testkit/world"
)

// The composable functions go by what the cluster has compiled: requests and the order of
// importance. They find what they find by the pods themselves, and run filters as often.
func TestCompiledIsAsRead(t *testing.T) {
	outcomes := map[preemption.Outcome]int{}
	for seed := range uint64(size.Of(80, 400)) {
		w := world.New(world.Seeded(seed, 13))
		w.Extend = w.OneIn(10)
		c, err := preemption.NewCluster(w.State(preemption.Release(w.Choose(4))))
		if err != nil {
			continue // sums that do not fit, ...
		}
		for range 6 {
			p := w.Preemptor(w.Known(c))
			for _, e := range slices.Concat(w.Evaluators(), w.Policies()) {
				read := *e
				read.Filters, read.Trace = world.ByPods(e.Filters), &preemption.Trace{}
				x, errRead := read.Examine(t.Context(), c, p)
				want := &preemption.Result{}
				if errRead == nil {
					want = &x.Result
				}
				for _, parallelism := range []int{1, 3} {
					e.Parallelism = parallelism
					got, err := preemption.PreemptSlow(e, c, p)
					if a, b := world.Decision(got, err), world.Decision(want, errRead); a != b || err == nil && got.FilterRuns != want.FilterRuns {
						t.Fatalf("seed %d: %s\n%+v\npreemptor %+v\ncompiled: %s\n    read: %s", seed, world.Describe(c), e, *p, a, b)
					}
				}
				outcomes[want.Outcome]++
			}
			w.Change(c)
		}
	}
	if outcomes[preemption.OutcomePreempt] < size.Of(200, 1000) {
		t.Errorf("few decisions preempt: %v", outcomes)
	}
}

// A caller's filter is told of the pods that go in their order on the node, and of those put
// back by importance.
func TestFiltersAreToldInOrder(t *testing.T) {
	state := preemption.ClusterState{Nodes: []*preemption.Node{{Name: "n"}}}
	for i, name := range []string{"low", "high", "middle"} {
		state.Pods = append(state.Pods, &preemption.Pod{Name: name, NodeName: "n", Priority: []int32{1, 3, 2}[i]})
	}
	var told []string
	note := func(what string) func(*preemption.Pod) error {
		return func(p *preemption.Pod) error { told = append(told, what+p.Name); return nil }
	}
	e := preemption.Evaluator{Filters: []preemption.Filter{fixture.OnePod{OnRemove: note("-"), OnAdd: note("+")}}}
	if _, err := preemption.PreemptSlow(&e, fixture.NewCluster(t, state), &preemption.Pod{Name: "preemptor", Priority: 10}); err != nil {
		t.Fatal(err)
	}
	if got, want := fmt.Sprint(told), "[-low -high -middle +high -high +middle -middle +low -low]"; got != want {
		t.Errorf("told of %s, want %s", got, want)
	}
}
