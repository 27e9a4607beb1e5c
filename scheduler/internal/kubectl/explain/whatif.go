package explain

import (
	"context"
	"slices"
	"strings"

	"example.com/preemption"
	"example.com/preemption/scheduler/explanation"
	"example.com/preemption/scheduler/internal/kubectl/situation"
)

// WhatIf describes the changes and the decision without them. It must be called before they
// are made.
func WhatIf(ctx context.Context, s *situation.Situation, pod *preemption.Pod, changes []situation.Change) (*explanation.WhatIf, error) {
	without, err := resultFor(ctx, s, pod)
	if err != nil {
		return nil, err
	}
	w := &explanation.WhatIf{Without: decision(without)}
	for _, c := range changes {
		w.Changes = append(w.Changes, c.String())
	}
	w.Change = strings.Join(w.Changes, ", ")
	return w, s.Require(pod, without.Outcome)
}

// resultFor decides on a pod, which shares the decision of its gang if it has one.
func resultFor(ctx context.Context, s *situation.Situation, pod *preemption.Pod) (*preemption.Result, error) {
	g, err := GangOf(s, pod)
	if err != nil {
		return nil, err
	}
	if g == nil || !slices.Contains(g.Members, pod) {
		return s.EvaluatorFor(pod).Preempt(ctx, s.Cluster, pod)
	}
	decided, err := g.decide(ctx, s)
	if err != nil {
		return nil, err
	}
	decided = g.shareOf(pod, decided)
	for _, a := range decided.Assignments {
		if a.Pod == pod && a.Node != nil {
			return &preemption.Result{Outcome: decided.Outcome, Node: a.Node, Victims: decided.Victims, Violations: decided.Violations}, nil
		}
	}
	if decided.Outcome == preemption.OutcomeIneligible || decided.Outcome == preemption.OutcomeWaiting {
		return &preemption.Result{Outcome: decided.Outcome}, nil
	}
	return &preemption.Result{Outcome: preemption.OutcomeUnhelpful}, nil // the gang may start without this member
}
