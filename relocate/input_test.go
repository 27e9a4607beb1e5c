package relocate_test

import (
	"context"
	"errors"
	"reflect"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/relocate"
)

func TestBadInput(t *testing.T) {
	for want, spoil := range map[string]func(*question){
		"has no Movable":     func(q *question) { q.mover.Movable = nil },
		"Tries is -1":        func(q *question) { q.mover.Tries = -1 },
		"filter 0 is nil":    func(q *question) { q.mover.Filters = []preemption.Filter{nil} },
		"the cluster is nil": func(q *question) { q.cluster = nil },
		"no nodes":           func(q *question) { q.cluster = new(preemption.Cluster) },
		"the job is nil":     func(q *question) { q.job = nil },
		"has no members":     func(q *question) { q.job.Members = nil },
		"member 1 is nil":    func(q *question) { q.job.Members = append(q.job.Members, nil) },
		"is listed twice":    func(q *question) { q.job.Members = append(q.job.Members, q.job.Members[0]) },
		"MinCount is 2":      func(q *question) { q.job.MinCount = 2 },
		"Required is -1":     func(q *question) { q.job.Required = -1 },
		"gpu is negative":    func(q *question) { q.job.Members[0].Requests[gpu] = -1 },
		"queue nowhere":      func(q *question) { q.job.Members[0].Queue = "nowhere" },
		"is bound to a node": func(q *question) { q.job.Members[0].Name = "p" },
		"Policy is 9":        func(q *question) { q.job.Policy = 9 },
		"or terminating":     func(q *question) { q.job.Members[0].Termination = preemption.TerminatingOther },
		"members in one queue": func(q *question) {
			q.job.Members = append(q.job.Members, pod{Name: "second", Queue: "other"}.build())
		},
	} {
		q := guarded().question(t)
		spoil(&q)
		plan, err := q.mover.Plan(t.Context(), q.cluster, q.job)
		if plan != nil || err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v, want one with %q and no plan", err, want)
		}
	}
}

func TestBadPlan(t *testing.T) {
	for name, spoil := range map[string]func(*relocate.Plan) *relocate.Plan{
		"nil":                   func(*relocate.Plan) *relocate.Plan { return nil },
		"made by hand":          func(p *relocate.Plan) *relocate.Plan { return &relocate.Plan{Moves: p.Moves} },
		"without a destination": func(p *relocate.Plan) *relocate.Plan { p.Moves[0].To = nil; return p },
		"without assignments":   func(p *relocate.Plan) *relocate.Plan { p.Assignments = nil; return p },
		"without its move":      func(p *relocate.Plan) *relocate.Plan { p.Moves = nil; return p },
		"with a move twice": func(p *relocate.Plan) *relocate.Plan {
			p.Moves = append(p.Moves, p.Moves[0])
			return p
		},
	} {
		q := twoHalves().question(t)
		before := q.cluster.State()
		if err := spoil(q.plan(t)).Commit(t.Context(), q.cluster); err == nil {
			t.Errorf("a plan %s is committed", name)
		}
		if !reflect.DeepEqual(q.cluster.State(), before) {
			t.Errorf("a plan %s has changed the cluster", name)
		}
	}
}

func TestBadReplacement(t *testing.T) {
	q := twoHalves().question(t)
	plan, next := q.plan(t), pod{Name: "p-2", GPU: 4}.build()
	move := plan.Moves[0]
	refused := func(want string, move relocate.Move, replacement *preemption.Pod) {
		t.Helper()
		before := q.cluster.State()
		if err := move.Replace(q.cluster, replacement); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v, want one with %q", err, want)
		}
		if !reflect.DeepEqual(q.cluster.State(), before) {
			t.Errorf("the error %q has changed the cluster", want)
		}
	}
	refused("commit the plan", move, next)
	must(t, plan.Commit(t.Context(), q.cluster))
	refused("a committed plan", relocate.Move{}, next)
	refused("nil", move, nil)
	refused("is the stand-in", move, move.StandIn)
	refused("is bound", move, pod{Name: "p", GPU: 4}.build())
	must(t, move.Replace(q.cluster, next))
	refused("each pod once", move, next)
}

func TestResourcesCountWithoutTheirFilter(t *testing.T) {
	for _, filters := range [][]preemption.Filter{{}, {preemption.NodeSelector()}} {
		q := twoHalves().question(t)
		q.mover.Filters = filters
		if to := destinations(q.plan(t)); to["p"] != "b1" || to["job"] != "a1" {
			t.Errorf("with %d filters the plan is %v", len(filters), to)
		}
	}
}

// A tripwire is a filter that accepts everything, and calls a function whenever it is asked about a node.
type tripwire func() error

func (tripwire) Name() string { return "tripwire" }

func (f tripwire) Prepare(*preemption.Pod, preemption.View) (preemption.Prepared, error) {
	return f, nil
}
func (f tripwire) Begin(*preemption.Node) (preemption.DryRun, error) { return f, f() }
func (tripwire) Add(*preemption.Pod, *preemption.Node) error         { return nil }
func (tripwire) Remove(*preemption.Pod, *preemption.Node) error      { return nil }
func (tripwire) Fits() (preemption.Status, error)                    { return preemption.Status{}, nil }
func (tripwire) Monotone() bool                                      { return true }

func TestRefusalNoticesTheEndOfItsContext(t *testing.T) {
	q := fragmented(500, 0, 2, 2, 2).withJob(1, false).withPods(func(p *pod, _ int) { p.Apart = true }).question(t)
	for _, last := range []int{1, 10, 1000} {
		ctx, cancel := context.WithCancel(t.Context())
		calls := 0
		q.mover.Filters = append(preemption.DefaultFilters(), tripwire(func() error {
			calls++
			if calls == last {
				cancel()
			}
			return nil
		}))
		_, err := q.mover.Plan(ctx, q.cluster, q.job)
		cancel()

		// It may finish the node that it is looking at.
		if !errors.Is(err, context.Canceled) || calls > last+1 {
			t.Errorf("cancelled at call %d, it makes %d calls and returns %v", last, calls, err)
		}
	}
}

func TestFailuresChangeNothing(t *testing.T) {
	var failure error
	q := twoHalves().question(t)
	q.mover.Filters = append(preemption.DefaultFilters(), tripwire(func() error { return failure }))
	plan, before := q.plan(t), q.cluster.State()
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if err := plan.Commit(ended, q.cluster); !errors.Is(err, context.Canceled) {
		t.Errorf("Commit returns %v, want the end of the context", err)
	}
	failure = errors.New("the filter is broken")
	if err := plan.Commit(t.Context(), q.cluster); !errors.Is(err, failure) {
		t.Errorf("Commit returns %v, want the filter's error", err)
	}
	if _, err := q.mover.Plan(t.Context(), q.cluster, q.job); !errors.Is(err, failure) {
		t.Errorf("Plan returns %v, want the filter's error", err)
	}
	if !reflect.DeepEqual(q.cluster.State(), before) {
		t.Error("the cluster has changed")
	}
}
