package preemption

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"example.com/preemption/internal/testkit/size"
)

// hooked is a monotone filter that gives one answer to every pod; the hook is
// called first at each step.
type hooked struct {
	hook   func(step string)
	answer Status
}

func (hooked) Name() string { return "Hooked" }

func (f hooked) Prepare(*Pod, View) (Prepared, error) { f.hook("Prepare"); return f, nil }
func (hooked) Monotone() bool                         { return true }
func (f hooked) Begin(*Node) (DryRun, error)          { f.hook("Begin"); return f, nil }
func (f hooked) Add(*Pod, *Node) error                { f.hook("Add"); return nil }
func (f hooked) Remove(*Pod, *Node) error             { f.hook("Remove"); return nil }
func (f hooked) Fits() (Status, error)                { f.hook("Fits"); return f.answer, nil }

// Whatever a callback does to a decision of the engine by panicking, those after
// it, which use the same memory, are not affected.
func TestEngineAfterPanics(t *testing.T) {
	c := workload{nodes: 100, pods: 10, budgets: 100, covered: 0.9, groups: true, nominated: true}.cluster(benchSeed)
	p := asking(16, 32)
	noneOfNs0 := shuns{func(p *Pod) bool { return p.Namespace == "ns-0" }, new(int)}
	sound := []*Evaluator{{}, {Filters: append(DefaultFilters(), noneOfNs0)}}
	var want []string // by the composable functions
	for _, e := range sound {
		r, err := e.preemptSlow(context.Background(), c, p)
		if err != nil {
			t.Fatal(err)
		}
		want = append(want, inShort(r))
	}
	for _, step := range []string{"Prepare", "Begin", "Add", "Remove", "Fits", "Eligible"} {
		for calls := 1; calls <= 40; calls += 13 {
			count := 0
			hook := func(s string) {
				if s == step {
					if count++; count == calls {
						panic(step)
					}
				}
			}
			e := &Evaluator{
				Filters:  append(DefaultFilters(), hooked{hook: hook}),
				Eligible: func(*Pod, *Victim, *Node) bool { hook("Eligible"); return true },
			}
			func() {
				defer func() {
					if x := recover(); x != step && (x != nil || calls == 1) {
						t.Errorf("%s, call %d: recovered %v", step, calls, x)
					}
				}()
				_, _ = e.Preempt(context.Background(), c, p)
			}()
			for i, e := range sound {
				r, fast := e.preemptFast(context.Background(), c, p)
				if !fast {
					t.Fatalf("%s, call %d: not decided by the engine afterwards", step, calls)
				}
				if got := inShort(r); got != want[i] {
					t.Errorf("%s, call %d: afterwards %s, want %s", step, calls, got, want[i])
				}
			}
		}
	}
}

// A context that is done in the middle of a decision of the engine ends it.
func TestEngineCancelled(t *testing.T) {
	c := workload{nodes: 100, pods: 10}.cluster(benchSeed)
	cause := errors.New("enough")
	ctx, cancel := context.WithCancelCause(context.Background())
	begun := 0
	e := &Evaluator{Filters: append(DefaultFilters(), hooked{func(step string) {
		if step == "Begin" {
			begun++
			cancel(cause)
		}
	}, Status{Code: Unschedulable}})}
	if r, err := e.Preempt(ctx, c, asking(16, 32)); !errors.Is(err, cause) {
		t.Errorf("Preempt = %v, %v, want %v", r, err, cause)
	}
	if begun != 1 {
		t.Errorf("%d dry runs were begun, want none after the context was done", begun)
	}
}

// The memory that decisions of the engine share holds on to nothing of the
// caller's once they are made.
func TestEngineKeepsNothing(t *testing.T) {
	c := workload{nodes: 100, pods: 10}.cluster(benchSeed)
	var gone atomic.Int64
	func() {
		p := new(Pod)
		*p = *asking(16, 32)
		p.HostPorts = []HostPort{{Port: 80}}
		e := &Evaluator{Filters: append(DefaultFilters(), hooked{hook: func(string) {}}), Eligible: func(*Pod, *Victim, *Node) bool { return true }}
		runtime.AddCleanup(p, func(int) { gone.Add(1) }, 0)
		runtime.AddCleanup(e, func(int) { gone.Add(1) }, 0)
		r, err := e.Preempt(context.Background(), c, p)
		if err != nil || r.Outcome != OutcomePreempt {
			t.Fatal(r, err)
		}
		runtime.AddCleanup(r.Victims[0], func(int) { gone.Add(1) }, 0)
	}()
	f := c.engine.borrow() // held across the collection, which empties the pool
	if f.preemptor != nil || f.Evaluator != nil || f.cluster != nil || f.prepared != nil || f.ctx != nil || f.ports != nil || f.leaders != nil {
		t.Errorf("the search keeps %v", fmt.Sprint(f.preemptor, f.Evaluator, f.cluster != nil, f.prepared, f.ctx, f.ports))
	}
	for range 100 {
		if runtime.GC(); gone.Load() == 3 {
			break
		}
	}
	if gone.Load() != 3 {
		t.Errorf("%d of 3 objects are gone: preemptor, evaluator, victim", gone.Load())
	}
	runtime.KeepAlive(f)
}

// inShort writes out what a result decides.
func inShort(r *Result) string {
	return fmt.Sprint(r.Outcome, " ", r.Reason, " ", r.Node, " ", r.Violations, r.Victims, r.Delete, r.ClearNominations)
}

// A budget finds its pods among many of its namespace, whatever its selector was and
// becomes, as looking at each pod by itself does.
func TestBudgetsFindTheirPodsAmongMany(t *testing.T) {
	t.Parallel()
	r := rand.New(rand.NewPCG(7, 7))
	for _, release := range []Release{ReleaseNewest, Release136} {
		s := workload{nodes: size.Of(4, 60), pods: 50}.state(1)
		s.Release = release
		for i, p := range s.Pods {
			p.Namespace = fmt.Sprint("ns-", r.IntN(2))
			p.Labels = []map[string]string{nil, {}, {"app": fmt.Sprint("app-", r.IntN(3))}, {"app": "app-1", "tier": "front"}, {"tier": "back"}}[r.IntN(5)]
			if i%50 == 0 {
				p.NodeName = "" // pending
			}
		}
		c, err := NewCluster(s)
		if err != nil {
			t.Fatal(err)
		}
		selectors := []*Selector{
			nil, {}, {MatchLabels: map[string]string{"not a label!": "x"}},
			{MatchLabels: map[string]string{"app": "app-1"}},
			{MatchLabels: map[string]string{"app": "app-1", "tier": "front"}},
			{MatchExpressions: []Requirement{{"app", SelectorExists, nil}}},
			{MatchExpressions: []Requirement{{"app", SelectorDoesNotExist, nil}}},
			{MatchLabels: map[string]string{"app": "app-2"}, MatchExpressions: []Requirement{{"tier", SelectorNotIn, []string{"front"}}}},
		}
		for step := range size.Of(20, 60) {
			b := &PodDisruptionBudget{Namespace: fmt.Sprint("ns-", r.IntN(3)), Name: fmt.Sprint(r.IntN(3)), Allowed: int32(r.IntN(2)), Selector: selectors[r.IntN(len(selectors))]}
			if r.IntN(3) == 0 {
				for range 20 {
					b.Disrupted = append(b.Disrupted, s.Pods[r.IntN(len(s.Pods))].Name)
				}
			}
			if err := c.SetBudget(b); err != nil {
				t.Fatal(err)
			}
			for id := range c.pods.entries {
				e := c.pods.at(int32(id))
				var want []*PodDisruptionBudget
				for _, b := range c.DisruptionBudgets() {
					if e.home != none && b.Namespace == e.pod.Namespace && b.Selector.Validate() == nil && b.Selector != nil &&
						release.selects(b.Selector, e.pod.Labels) && !slices.Contains(b.Disrupted, e.pod.Name) {
						want = append(want, b)
					}
				}
				is := func(have *budgetEntry, want *PodDisruptionBudget) bool { return have.budget == want }
				if have := c.covers.budgets(e.cover); !slices.EqualFunc(have, want, is) {
					t.Fatalf("%v, step %d: %d budgets over %v with labels %v, want %v", release, step, len(have), e.pod, e.pod.Labels, want)
				}
			}
			if err := CheckEngine(c); err != nil {
				t.Fatalf("%v, step %d: %v", release, step, err)
			}
		}
	}
}

// A list has room for a pod that comes, and for a few more if it is long.
func TestRoomForMore(t *testing.T) {
	for n := range 1000 {
		if room := roomFor(n); room <= n || room > n+n/16+1 {
			t.Fatalf("room for %d pods is %d", n, room)
		}
	}
}

// Starts are nanoseconds as far as an int64 holds them, and stay at its ends beyond.
func TestStartsAtTheEndsOfTime(t *testing.T) {
	for _, d := range []time.Duration{0, 1, time.Second, time.Hour} {
		for _, test := range []struct {
			start time.Time
			want  int64
		}{
			{minStart.Add(-d), math.MinInt64 + 1}, {minStart.Add(d), math.MinInt64 + 1 + int64(d)},
			{time.Unix(0, 0).Add(-d), -int64(d)}, {time.Unix(0, 0).Add(d), int64(d)},
			{maxStart.Add(-d), math.MaxInt64 - int64(d)}, {maxStart.Add(d), notStarted},
			{time.Time{}, notStarted},
		} {
			if got := startOf(test.start); got != test.want {
				t.Errorf("startOf(%v) = %d, want %d", test.start, got, test.want)
			}
		}
	}
}

// The index finds the budgets whose selectors match, for all sets of keys that budgets go by and
// that a pod has: fewer, more and others.
func TestBudgetIndexByKeys(t *testing.T) {
	keys := []string{"c", "a", "d", "b"}
	for filed := range 1 << len(keys) {
		for labelled := range 1 << len(keys) {
			x, p := newBudgetIndex(), &Pod{Labels: map[string]string{}}
			var want []*budgetEntry
			for i, key := range keys {
				if labelled>>i&1 > 0 {
					p.Labels[key] = "x"
				}
				e := x.add(&PodDisruptionBudget{Name: key, Selector: &Selector{MatchLabels: map[string]string{key: "x"}}})
				if filed>>i&1 == 0 {
					x.remove(e)
				} else if e.budget.Selector.Matches(p.Labels) {
					want = append(want, e)
				}
			}
			if got := x.over(Release138, p); !slices.Equal(got, want) {
				t.Errorf("budgets for keys %04b, labels %v: %v, want %v", filed, p.Labels, got, want)
			}
		}
	}
}
