package main

import (
	"context"
	"time"

	"example.com/preemption"
	"example.com/preemption/relocate"
)

// moveAfter is how long a job waits before it asks for moves. Planning reads the whole cluster, so
// it is also the pause after an attempt that has failed.
const moveAfter = 5 * time.Minute

// moveFor moves running pods for a job that is within its guarantee and cannot start by evicting.
// It reports whether it has committed a plan.
func (s *scheduler) moveFor(ctx context.Context, j *job) (moved bool, err error) {
	due := s.now.Sub(j.queued) >= moveAfter && !s.now.Before(s.nextPlan[j.shape])
	if !s.moving || !due || !s.withinGuarantee(j) {
		return false, nil
	}
	if err := s.updateCosts(); err != nil {
		return false, err
	}
	mover := relocate.Mover{Movable: func(p *preemption.Pod) bool { return !s.isStuck(p) }}
	plan, err := mover.Plan(ctx, s.cluster, j.gang())
	if err != nil {
		return false, err
	}
	if plan == nil || j.waited(s.now) < totalCost(movedPods(plan)) {
		s.nextPlan[j.shape] = s.now.Add(moveAfter)
		return false, nil
	}
	if err := plan.Commit(ctx, s.cluster); err != nil {
		return false, err
	}
	for _, m := range plan.Moves {
		owner := m.Pod.Object.(*job)
		owner.moves = append(owner.moves, m)
	}
	return true, s.evict(movedPods(plan))
}

// isStuck reports whether a terminating pod is overdue. A plan must not count on its room.
func (s *scheduler) isStuck(p *preemption.Pod) bool {
	return !p.TerminatesAt.IsZero() && s.now.Sub(p.TerminatesAt) > stuckAfter
}

func movedPods(plan *relocate.Plan) (pods []*preemption.Pod) {
	for _, m := range plan.Moves {
		pods = append(pods, m.Pod)
	}
	return pods
}
