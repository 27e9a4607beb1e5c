package preemption

import (
	"math"
	"slices"
	"time"
)

// SpareStuck returns an Eligible that spares pods which are stuck in termination: at the time now, their
// [Pod.TerminatesAt] has passed by more than overdue. A pod without that time is never stuck, so update a
// victim when its deletion timestamp is known.
//
// A stuck pod only takes up room. Nobody waits for it, even if it was moved ([Pod.AwaitedOn]), and the other
// pods of its atomic group can be evicted without it.
//
// Use it wherever waiting is preferred to evicting, as with [BestPlacement] or [Sampling.TiesOnly], or preemptors
// wait for ever. While an atomic group has a stuck pod, each decision may clone the cluster.
func SpareStuck(now time.Time, overdue time.Duration) func(*Pod, *Victim, *Node) bool {
	stuck := func(p *Pod) bool {
		return p.Termination != NotTerminating && !p.TerminatesAt.IsZero() && now.Sub(p.TerminatesAt) > overdue
	}
	return func(_ *Pod, v *Victim, _ *Node) bool { return !slices.ContainsFunc(v.Pods, stuck) }
}

// isStuck reports whether Eligible refuses a terminating pod because of its TerminatesAt, as [SpareStuck] does.
// The library has no clock, so it asks again without that time. [PriorityGap] or [SpareSelected] could refuse
// the pod both times, so it is also shown with the lowest priority and without its labels.
func isStuck(eligible func(*Pod, *Victim, *Node) bool, preemptor, p *Pod, on *Node) bool {
	if eligible == nil || p.Termination == NotTerminating || p.TerminatesAt.IsZero() {
		return false
	}
	accepts := func(shown *Pod) bool { return eligible(preemptor, NewPodVictim(shown, on), on) }
	if accepts(p) {
		return false
	}
	lowest, bare := *p, *p
	lowest.Priority, bare.Priority, bare.Labels = math.MinInt32, math.MinInt32, nil
	return slices.ContainsFunc([]Pod{*p, lowest, bare}, func(timed Pod) bool {
		timeless := timed
		timeless.TerminatesAt = time.Time{}
		return accepts(&timeless) && !accepts(&timed)
	})
}

// withoutStuckPods returns a victim without those pods of its atomic group that are stuck. It returns nil if no
// other pod of the group is on the case's node.
func (c *NodeCase) withoutStuckPods(v *Victim) *Victim {
	terminating := func(p *Pod) bool { return p.Termination != NotTerminating }
	if v.Group == "" || c.Eligible == nil || !slices.ContainsFunc(v.Pods, terminating) {
		return v
	}
	rest := &Victim{Kind: v.Kind, Group: v.Group, Priority: v.Priority}
	here := false
	for i, p := range v.Pods {
		if !isStuck(c.Eligible, c.Preemptor, p, v.Nodes[i]) {
			rest.join(p, v.Nodes[i], v.Priority)
			here = here || c.Node == nil || sameNode(v.Nodes[i], c.Node)
		}
	}
	switch {
	case len(rest.Pods) == len(v.Pods):
		return v
	case here:
		return rest
	}
	return nil
}
