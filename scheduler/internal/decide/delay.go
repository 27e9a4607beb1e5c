package decide

import (
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	fwk "k8s.io/kube-scheduler/framework"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"
	"k8s.io/kubernetes/pkg/scheduler/framework"

	"example.com/preemption"
	"example.com/preemption/internal/waiting"
	"example.com/preemption/kube"
	"example.com/preemption/scheduler/internal/statustext"
)

// With PreemptionDelay each attempt decides as usual. While a new node could spare the victims, the pod evicts nobody. It
// has no nomination either, because autoscalers add no node for a nominee.
//
// A group evicts as soon as it may. But while it has to wait for minRunTime anyway, it goes without nominations too.

// delay returns a pod's whole delay, which is zero if it is exempt. A member has the priority of its group.
func (g *guard) delay(object *v1.Pod) time.Duration {
	policy := &g.d.policy
	if policy.PreemptionDelay <= 0 {
		return 0
	}
	pod, err := kube.Pod(object, nil)
	if err != nil { // nothing shows that it is exempt
		return policy.PreemptionDelay
	}
	needsOwnNode := pod.NodeName != "" || pod.Pinned()
	skips := policy.SkipDelayFromPriority != nil && g.priority >= *policy.SkipDelayFromPriority
	if skips || pod.PreemptionPolicy == preemption.PreemptNever || !waiting.MayDelay(g.priority, needsOwnNode) {
		return 0
	}
	return policy.PreemptionDelay
}

// noteRefusal remembers when the delay begins. That is the first refusal, because no autoscaler acts on a pod behind a
// scheduling gate. A new leader reads that time from the pods, unless a wrong clock has put it in the future.
func (p *preemptor) noteRefusal(now time.Time, pods ...*v1.Pod) {
	if !p.firstRefused.IsZero() {
		return
	}
	p.firstRefused = now
	for _, pod := range pods {
		_, c := podutil.GetPodCondition(&pod.Status, v1.PodScheduled)
		if c != nil && c.Reason == v1.PodReasonUnschedulable && !c.LastTransitionTime.IsZero() && c.LastTransitionTime.Time.Before(p.firstRefused) {
			p.firstRefused = c.LastTransitionTime.Time
		}
	}
}

// readDelay finds out when the pod's delay ends.
func (a *attempt) readDelay() {
	p := a.turn.preemptor
	p.noteRefusal(a.guard.now, a.pod)
	a.delayEnds = p.firstRefused.Add(a.guard.delay(a.pod))
}

// groupDelayEnds returns until when a group that waits for minRunTime goes without nominations. It is zero if the group has
// room to lose, or if all its members are exempt.
func (g *guard) groupDelayEnds(t turn, soFar progress) time.Time {
	isDelayed := func(pod *v1.Pod) bool { return g.delay(pod) > 0 }
	if !g.held.rules.Has(RuleMinRunTime) || soFar.begun() || !slices.ContainsFunc(t.pods, isDelayed) {
		return time.Time{}
	}
	return t.preemptor.firstRefused.Add(g.d.policy.PreemptionDelay)
}

func (a *attempt) inDelay() bool { return a.guard != nil && a.guard.now.Before(a.delayEnds) }

// victimsEndSoon reports whether the decision deletes nobody, and WaitForTerminating accepts all its victims. A delay would
// then only give their room to other pods.
func (a *attempt) victimsEndSoon() bool {
	accepts := a.waitFor()
	mayHang := func(p *preemption.Pod) bool { return !accepts(p, nil) }
	return len(a.choice.Delete) == 0 && !slices.ContainsFunc(a.choice.Terminating, mayHang)
}

// awaitNode ends a delayed attempt.
func (a *attempt) awaitNode() (*fwk.PostFilterResult, *fwk.Status) {
	d, h := &a.decision, hold{until: a.delayEnds}
	d.Outcome, d.Node, d.Victims, d.Violations = Delayed, "", nil, 0
	h.endBy(a.guard.held.until) // a placeholder's minRunTime may end sooner
	a.turn.end(phaseIdle, h)
	return framework.NewPostFilterResultWithNominatedNode(""), fwk.NewStatus(fwk.Unschedulable, statustext.Delayed(a.delayEnds))
}
