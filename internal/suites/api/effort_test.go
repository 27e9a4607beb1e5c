package api_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/world"
)

// How often a pod of 2,400 is looked at for a gang of 30, of which a node takes one member or
// several: what costs more than a distribution that is known is left out.
func TestEffortOfAGang(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 12))
	var state preemption.ClusterState
	for n := range 200 {
		node := &preemption.Node{Name: fmt.Sprint("n", n), Allocatable: preemption.Resources{preemption.PodCount: 110}}
		for i := range 12 {
			cpu := 100 + r.Int64N(2000)
			node.Allocatable[preemption.CPU] += cpu
			state.Pods = append(state.Pods, &preemption.Pod{Name: fmt.Sprint(n, "-", i), NodeName: node.Name, Priority: r.Int32N(3), Requests: preemption.Resources{preemption.CPU: cpu}})
		}
		state.Nodes = append(state.Nodes, node)
	}
	c := fixture.NewCluster(t, state)
	gang := &preemption.Gang{Priority: 9}
	for i := range 30 {
		gang.Members = append(gang.Members, &preemption.Pod{Name: fmt.Sprint("member ", i), Priority: 9, Requests: preemption.Resources{preemption.CPU: 2000}})
	}
	asked := calls{}
	if _, err := (&preemption.Evaluator{Eligible: asked.eligible}).PreemptGroup(t.Context(), c, gang, preemption.BestPlacement{}); err != nil {
		t.Fatal(err)
	}
	if asked["Eligible"] > 1900 {
		t.Errorf("Eligible was asked %d times, want at most 1900", asked["Eligible"])
	}
}

// FilterRuns are the runs of a filter that lets everything pass, and is asked first.
func TestFilterRunsAreAllRuns(t *testing.T) {
	always := preemption.FilterFunc(func(*preemption.Pod, *preemption.Node, []*preemption.Pod) preemption.Status {
		return preemption.Status{}
	})
	for seed := range uint64(200) {
		w := world.New(world.Seeded(seed, 78))
		c, err := preemption.NewCluster(w.State(w.GangRelease()))
		if err != nil {
			continue // as in TestAllWaysAgree
		}
		p := w.Preemptor(nil)
		for _, compare := range []func(a, b *preemption.Victim) int{nil, preemption.CompareImportance} {
			preempt, examine := calls{}, calls{}
			e := &preemption.Evaluator{Compare: compare, Filters: append(preempt.of(always), preemption.DefaultFilters()...)}
			r, err := e.Preempt(t.Context(), c, p)
			if err != nil {
				t.Fatal(err)
			}
			e.Filters = append(examine.of(always), preemption.DefaultFilters()...)
			x, err := e.Examine(t.Context(), c, p)
			if err != nil {
				t.Fatal(err)
			}
			if searched := x.Outcome == preemption.OutcomePreempt || x.Outcome == preemption.OutcomeUnhelpful; searched && !c.State().AsKubeScheduler {
				examine["Fits"] -= r.FilterRuns // Examine repeats the search of Preempt to agree with it, and counts only its own
			}
			if r.FilterRuns != preempt["Fits"] || x.FilterRuns != examine["Fits"] {
				t.Errorf("seed %d: %d and %d filter runs, want %d and %d", seed, r.FilterRuns, x.FilterRuns, preempt["Fits"], examine["Fits"])
			}
		}
	}
}

// calls count what filters and hooks are asked.
type calls map[string]int

func (c calls) eligible(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
	c["Eligible"]++
	return v.Pods[0].Labels["app"] != "y"
}

// of returns filters that answer as these do, and count.
func (c calls) of(filters ...preemption.Filter) []preemption.Filter {
	for i, f := range filters {
		filters[i] = counted{f, c}
	}
	return filters
}

type counted struct {
	preemption.Filter
	calls calls
}

func (f counted) Prepare(p *preemption.Pod, v preemption.View) (preemption.Prepared, error) {
	f.calls["Prepare"]++
	prepared, err := f.Filter.Prepare(p, v)
	if prepared == nil {
		return nil, err
	}
	return countedPrepared{prepared, f.calls}, err
}

type countedPrepared struct {
	preemption.Prepared
	calls calls
}

func (f countedPrepared) Monotone() bool {
	m, ok := f.Prepared.(interface{ Monotone() bool })
	return ok && m.Monotone()
}

func (f countedPrepared) Begin(n *preemption.Node) (preemption.DryRun, error) {
	f.calls["Begin"]++
	run, err := f.Prepared.Begin(n)
	return countedRun{run, f.calls}, err
}

type countedRun struct {
	preemption.DryRun
	calls calls
}

func (r countedRun) Add(p *preemption.Pod, on *preemption.Node) error {
	r.calls["Add"]++
	return r.DryRun.Add(p, on)
}

func (r countedRun) Remove(p *preemption.Pod, on *preemption.Node) error {
	r.calls["Remove"]++
	return r.DryRun.Remove(p, on)
}

func (r countedRun) Fits() (preemption.Status, error) {
	r.calls["Fits"]++
	return r.DryRun.Fits()
}
