package situation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"example.com/preemption"
	"example.com/preemption/simulate"
)

// A Play is what happens next, as frames to scrub through.
type Play struct {
	Ending  string  `json:"ending"`
	Summary string  `json:"summary"`
	Frames  []Frame `json:"frames"`
}

// A Frame is what happens to one pod, and where all pods are then.
type Frame struct {
	At   float64 `json:"at"` // seconds
	Pod  string  `json:"pod"`
	Text string  `json:"text"`
	// Node is where the pod is afterwards, "" if it is pending or gone; State is
	// pending, running, terminating or gone.
	Node  string `json:"node,omitempty"`
	State string `json:"state"`
	// Like is the pod that it was created in the place of, if it is new, and the
	// same pod if it arrives.
	Like string `json:"like,omitempty"`
}

// Play simulates the situation for at most an hour.
func (s *Situation) Play(ctx context.Context) (*Play, error) {
	c, e, pending, err := s.build()
	if err != nil {
		return nil, err
	}
	w := simulate.World{Cluster: c, Horizon: time.Hour, Policy: simulate.Policy{Evaluator: *e}}
	if s.Gang != nil {
		g, planner := s.gang(pending)
		// The answer's minimum is one of pending members, while the simulation also counts those that run.
		g.MinCount = cmp.Or(g.MinCount, len(pending))
		for _, p := range s.Pods {
			if p.Group == g.Name && !p.Terminating && !p.Deleted {
				g.MinCount++
			}
		}
		w.Gangs, w.Planner = []*preemption.Gang{g}, planner
	} else {
		// The answer is about the first of equal pods, and names the first node that takes it.
		w.QueueOrder = func(a, b *preemption.Pod) int { return slices.Index(pending, a) - slices.Index(pending, b) }
		w.Hooks.Choose = firstFeasible
	}
	for i := range s.Budgets {
		// The time line starts from what the PDB allows on the page, as the decision does.
		spec := simulate.Budget{PodDisruptionBudget: s.Budgets[i].budget(), Observed: true}
		if spec.MinAvailable, spec.MaxUnavailable, err = s.Budgets[i].limits(); err != nil {
			return nil, fmt.Errorf("budget %s: %w", s.Budgets[i].Name, err)
		}
		if spec.MinAvailable != nil || spec.MaxUnavailable != nil {
			w.Budgets = append(w.Budgets, spec)
		}
	}
	r, err := simulate.Run(ctx, w)
	if errors.Is(err, preemption.ErrGangRelease) {
		return nil, errNoGangs
	}
	if err != nil {
		return nil, err
	}
	var summary strings.Builder
	if err := r.WriteSummary(ctx, &summary); err != nil {
		return nil, err
	}
	p := &Play{Ending: r.Ending(), Summary: summary.String()}
	isAllowed := func(p *preemption.Pod) bool {
		return !slices.ContainsFunc(r.Violations, func(v simulate.Violation) bool { return v.Victim.Name == p.Name })
	}
	for i := range r.Events {
		event := &r.Events[i]
		// The rules may count more violations than the evictions cause.
		event.Violations = min(event.Violations, len(slices.DeleteFunc(slices.Clone(event.Pods), isAllowed)))
		p.Frames = append(p.Frames, frame(r, event))
	}
	return p, nil
}

func firstFeasible(_ *preemption.Cluster, p *preemption.Pod, feasible iter.Seq2[*preemption.Node, error]) (*preemption.Node, error) {
	for n, err := range feasible {
		return n, err
	}
	return nil, fmt.Errorf("no node takes pod %s", p.Name)
}

func frame(r *simulate.Report, e *simulate.Event) Frame {
	f := Frame{At: e.At.Seconds(), Pod: e.Pod.Name, Text: e.Pod.Name + " " + r.Describe(e), State: "pending"}
	switch e.Kind {
	case simulate.Arrives:
		f.Like = e.Pod.Name
	case simulate.Recreated:
		f.Like = e.Of.Name
	case simulate.Placed, simulate.Healthy:
		f.State, f.Node = "running", e.Node
	case simulate.Evicted:
		f.State, f.Node = "terminating", e.Node
	case simulate.Gone, simulate.Departs:
		f.State = "gone"
	}
	return f
}
