package preemptiontest

import (
	"slices"
	"strings"
	"time"

	"example.com/preemption"
)

// awaitOldPods gives an evaluator the hooks that a restarted job has without any setting.
func (g groupRules) awaitOldPods(e *preemption.Evaluator, members ...*preemption.Pod) {
	isAwaited := func(p *preemption.Pod) bool {
		inTime := !p.TerminatesAt.IsZero() && g.state.Now.Sub(p.TerminatesAt) <= 10*time.Second
		return p.NodeName != "" && p.Termination == preemption.TerminatingOther && inTime &&
			slices.ContainsFunc(members, func(m *preemption.Pod) bool { return g.replaces(m, p) })
	}
	if !g.own || g.state.Now.IsZero() || !slices.ContainsFunc(g.state.Pods, isAwaited) {
		return
	}
	if e.WaitFor == nil {
		e.WaitFor = func(p *preemption.Pod, _ []*preemption.Pod) bool { return isAwaited(p) }
	}
	if eligible := e.Eligible; eligible != nil && g.hasTenants {
		e.Eligible = func(p *preemption.Pod, v *preemption.Victim, n *preemption.Node) bool {
			return isAwaited(v.Pods[0]) || eligible(p, v, n)
		}
	}
}

// replaces reports whether a deleted pod is of a member's job. A service's replica is so only within an atomic group.
func (g groupRules) replaces(member, old *preemption.Pod) bool {
	if member.Namespace != old.Namespace {
		return false
	}
	sameGroup, sameOwner := old.Group != "" && old.Group == member.Group, old.Owner != preemption.Owner{} && old.Owner == member.Owner
	isReplica := old.Owner != preemption.Owner{} && !strings.HasSuffix(old.Owner.Kind, "Job") && old.Owner.Kind != "Workflow" && !old.Pinned()
	if (sameGroup || sameOwner) && !isReplica {
		return true
	}
	if g.hasTenants { // a terminating pod has left its group
		return false
	}
	isAtomic := func(x *preemption.PodGroup) bool {
		return x.Namespace == old.Namespace && x.Name == old.Group && x.DisruptionMode == preemption.DisruptAll
	}
	above := g.highestAtomicAbove(old)
	return sameGroup && slices.ContainsFunc(g.state.PodGroups, isAtomic) || above != "" && above == g.highestAtomicAbove(member)
}
