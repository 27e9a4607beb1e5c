package explain

import (
	"context"
	"slices"

	"example.com/preemption"
	"example.com/preemption/internal/library"
	"example.com/preemption/scheduler/internal/kubectl/situation"
	"example.com/preemption/simulate"
)

// This file explains the decisions in which the plugin spares a last replica, a unique pod, a pinned one, or devices.

func withoutSparing(e preemption.Evaluator) *preemption.Evaluator {
	e.Contrast = false
	return new(library.Rules.WithoutSparing(e))
}

// spares reports whether a decision would have had other victims without the rule.
func spares(ctx context.Context, s *situation.Situation, e preemption.Evaluator, c *preemption.Cluster, r *preemption.Result) (bool, error) {
	if r == nil || r.Outcome != preemption.OutcomePreempt || !s.LibraryDecidesFor(r.Preemptor) {
		return false, nil
	}
	first, err := withoutSparing(e).Preempt(ctx, c, r.Preemptor)
	return err == nil && !slices.Equal(first.Delete, r.Delete), err
}

// markSpared finds the nodes that only the rule keeps from being candidates.
func (r *Report) markSpared(ctx context.Context, s *situation.Situation) error {
	e := *s.EvaluatorFor(r.Pod)
	changed, err := spares(ctx, s, e, s.Cluster, &r.Examination.Result)
	if !changed {
		return err
	}
	first, err := withoutSparing(e).Examine(ctx, s.Cluster, r.Pod)
	if err != nil {
		return err
	}
	r.Spares, r.sparedNodes = true, map[string]bool{}
	for i, was := range first.Nodes {
		if was.Candidate != nil && r.Examination.Nodes[i].Candidate == nil {
			r.sparedNodes[was.Node.Name] = true
		}
	}
	return nil
}

// noteSpared names the workload that a cycle of a simulation spares, if there is one.
func noteSpared(ctx context.Context, s *situation.Situation, d simulate.Decision) error {
	changed, err := spares(ctx, s, d.Evaluator, d.Cluster, d.Result)
	if !changed {
		return err
	}
	x, err := d.Evaluator.Examine(ctx, d.Cluster, d.Result.Preemptor)
	if err != nil {
		return err
	}
	s.Note("the victims of %s are chosen for %s", x.Preemptor, x.DecidedBy)
	return nil
}
