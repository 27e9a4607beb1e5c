package preemption

import (
	"context"
	"slices"
	"time"
)

// stuckPods are the terminating pods that only take up room. The cluster's time says which they are, unless the caller's
// Eligible has a clock of its own, as [SpareStuck] has.
type stuckPods struct {
	dueBefore time.Time // zero if the cluster's time makes no pod stuck
	// byCaller is nil without an Eligible. It asks about one pod at a time, because most decisions need no answer.
	byCaller func(p *Pod, on *Node) bool
}

// findStuckPods is the part of resolveRules that asks Eligible about its clock.
func (e *Evaluator) findStuckPods(ctx context.Context, c *Cluster, m mode, preemptor *Pod) (stuck stuckPods) {
	if len(c.leaving) == 0 {
		return stuck
	}
	if eligible := e.Eligible; eligible != nil {
		stuck.byCaller = func(p *Pod, on *Node) bool { return ctx.Err() == nil && isStuck(eligible, preemptor, p, on) }
	}
	if !m.follows(overduePodsAreStuck) {
		return stuck
	}
	due := c.stuckBefore()
	for p, on := range c.overduePods(due) {
		if stuck.callerWouldNotice(p, on) {
			return stuckPods{byCaller: stuck.byCaller}
		}
		stuck.dueBefore = due
	}
	return stuck
}

func (s stuckPods) has(p *Pod, on *Node) bool {
	return p.wasDueBefore(s.dueBefore) || s.byCaller != nil && s.byCaller(p, on)
}

// hangingBeside returns a test for the victims that are stuck if the starts of a candidate's pods are right. Nobody should go there
// only to spare that candidate, because nothing might end the wait. It returns nil if the cluster knows better.
func (r ruleSet) hangingBeside(c *Cluster, k *Candidate) func(*Victim) bool {
	if len(c.leaving) == 0 || !r.mode.follows(overduePodsAreStuck) || c.knowsTime() {
		return nil
	}
	due, stuck := latestStartIn(k).Add(-stuckAfter), r.stuck
	return func(v *Victim) bool {
		return slices.ContainsFunc(v.Pods, func(p *Pod) bool { return p.wasDueBefore(due) && !stuck.callerWouldNotice(p, v.Nodes[0]) })
	}
}

func latestStartIn(k *Candidate) time.Time {
	return slices.MaxFunc(k.Pods(), func(a, b *Pod) int { return a.Start.Compare(b.Start) }).Start
}

// callerWouldNotice reports whether Eligible would take a terminating pod for stuck if that were long overdue.
func (s stuckPods) callerWouldNotice(p *Pod, on *Node) bool {
	if s.byCaller == nil {
		return false
	}
	overdue := *p
	overdue.TerminatesAt = p.TerminatesAt.AddDate(-100, 0, 0)
	return s.byCaller(&overdue, on)
}
