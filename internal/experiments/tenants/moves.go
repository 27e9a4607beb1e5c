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
func (s *scheduler) moveFor(ctx context.Context, j *job) error {
	if s.now.Sub(j.queued) < moveAfter || s.now.Before(s.nextPlan[j.shape]) {
		return nil
	}
	mover := relocate.Mover{Movable: func(*preemption.Pod) bool { return true }}
	plan, err := mover.Plan(ctx, s.cluster, j.gang())
	if err != nil {
		return err
	}
	if plan == nil || j.waited(s.now) < totalCost(movedPods(plan)) {
		s.nextPlan[j.shape] = s.now.Add(moveAfter)
		return nil
	}
	if err := plan.Commit(ctx, s.cluster); err != nil {
		return err
	}
	for _, m := range plan.Moves {
		owner := jobOf(m.Pod)
		owner.moves = append(owner.moves, m)
		s.evicted(m.Pod)
	}
	return nil
}

func movedPods(plan *relocate.Plan) (pods []*preemption.Pod) {
	for _, m := range plan.Moves {
		pods = append(pods, m.Pod)
	}
	return pods
}
