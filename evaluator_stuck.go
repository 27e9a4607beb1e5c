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

// A preemptor whose victims hang evicts others. If those hang too, the cause is probably no node, but a clock or a controller.
// So it evicts nobody more while victims of three of its decisions are stuck. That count holds whatever the clocks say.
const (
	mostStuckDecisions = 3
	reasonStuckVictims = "it evicts nobody more, because victims of three of its decisions are stuck: " +
		"remove those pods, or correct the clock that dates them"
)

// stopEvictions reports whether a pod or gang has that many decisions with stuck victims.
func (s stuckPods) stopEvictions(c *Cluster, members []*Pod) bool {
	if s.dueBefore.IsZero() && s.byCaller == nil {
		return false
	}
	decisions, stuck := c.victimsByDecision(members), 0
	if len(decisions) < mostStuckDecisions {
		return false
	}
	for _, victims := range decisions {
		if slices.ContainsFunc(victims, func(id int32) bool { return s.has(c.pods.at(id).pod, c.slotOf(id).node) }) {
			stuck++
		}
	}
	return stuck >= mostStuckDecisions
}

func onlyTerminating(_ *Pod, v *Victim, _ *Node) bool {
	return !slices.ContainsFunc(v.Pods, func(p *Pod) bool { return p.Termination == NotTerminating })
}
