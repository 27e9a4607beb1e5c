package predict

import (
	"cmp"
	"context"

	"k8s.io/apimachinery/pkg/util/sets"

	"example.com/preemption"
	"example.com/preemption/scheduler/internal/kubectl/situation"
	"example.com/preemption/scheduler/internal/kubectl/workload"
	"example.com/preemption/simulate"
)

// cycles are the first scheduling cycles of a pod group.
type cycles struct {
	bound map[string]*preemption.Node // the members that are bound at once, by name
	last  *preemption.GangResult      // the decision on the others, if there was one
}

// Group plays the cycles of one pod group while nothing else happens, and returns them as one decision.
func Group(ctx context.Context, s *situation.Situation, g *preemption.Gang) (*preemption.GangResult, error) {
	members := sets.New[string]()
	m, err := newModel(s, workload.NewIndex(s), func(p *preemption.Pod) bool { return !members.Has(p.String()) })
	if err != nil {
		return nil, err
	}
	for _, p := range g.Members {
		members.Insert(p.String())
		if err := m.Enter(p); err != nil {
			return nil, err
		}
	}
	// No pod goes before the decision. Its victims then go at once, which shows whether the members compete for devices.
	m.SkipGrace = true
	m.Condition = func(p *preemption.Pod) simulate.Condition { return m.condition(p) | simulate.Stuck }

	c := cycles{bound: map[string]*preemption.Node{}}
	m.Observe = func(d simulate.Decision) error {
		if c.last == nil && d.Outcome() != preemption.OutcomeFits {
			c.last = d.Gang
		}
		return nil
	}
	m.Hooks.Bind = func(view *preemption.Cluster, p *preemption.Pod, n *preemption.Node) error {
		if c.last == nil {
			c.bound[p.Name] = n
		}
		return m.bind(view, p, n)
	}
	if _, err := m.Play(ctx); err != nil {
		return nil, err
	}
	return c.asOne(g, s.State.Release), nil
}

func (c cycles) asOne(g *preemption.Gang, release preemption.Release) *preemption.GangResult {
	last := cmp.Or(c.last, &preemption.GangResult{Release: release, Outcome: preemption.OutcomeUnhelpful})
	r := *last
	if len(c.bound) > 0 && last.Outcome != preemption.OutcomePreempt && last.Outcome != preemption.OutcomeWaiting {
		r = preemption.GangResult{Release: last.Release, Outcome: preemption.OutcomeFits}
	}
	planned, ready := map[string]preemption.Assignment{}, sets.KeySet(c.bound)
	for _, a := range last.Assignments {
		planned[a.Pod.Name] = a
	}
	for _, a := range last.Ready {
		ready.Insert(a.Pod.Name)
	}
	r.Gang, r.Assignments, r.Ready = g, nil, nil
	for _, p := range g.Members {
		a := preemption.Assignment{Pod: p, Node: cmp.Or(c.bound[p.Name], planned[p.Name].Node), Reason: planned[p.Name].Reason}
		switch {
		case a.Node == nil && r.Outcome == preemption.OutcomeFits:
			a.Reason = cmp.Or(a.Reason, last.Reason)
		case ready.Has(p.Name) && r.Outcome != preemption.OutcomeFits:
			r.Ready = append(r.Ready, a)
		}
		r.Assignments = append(r.Assignments, a)
	}
	return &r
}
