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

// delay returns the pod's whole delay, which is zero if it is exempt.
func (a *attempt) delay() time.Duration {
	if a.policy.PreemptionDelay <= 0 {
		return 0
	}
	pod, err := kube.Pod(a.pod, nil)
	if err != nil { // nothing shows that it is exempt
		return a.policy.PreemptionDelay
	}
	needsOwnNode := pod.NodeName != "" || pod.Pinned()
	skips := a.policy.SkipDelayFromPriority != nil && pod.Priority >= *a.policy.SkipDelayFromPriority
	if skips || pod.PreemptionPolicy == preemption.PreemptNever || !waiting.MayDelay(pod.Priority, needsOwnNode) {
		return 0
	}
	return a.policy.PreemptionDelay
}

// readDelay finds out when the delay ends. It begins at the first refusal, because no autoscaler acts on a pod behind a
// scheduling gate. A new leader reads that time from the pod, unless a wrong clock has put it in the future.
func (a *attempt) readDelay() {
	p := a.turn.preemptor
	if p.firstRefused.IsZero() {
		p.firstRefused = a.guard.now
		_, c := podutil.GetPodCondition(&a.pod.Status, v1.PodScheduled)
		if c != nil && c.Reason == v1.PodReasonUnschedulable && !c.LastTransitionTime.IsZero() && c.LastTransitionTime.Time.Before(a.guard.now) {
			p.firstRefused = c.LastTransitionTime.Time
		}
	}
	a.delayEnds = p.firstRefused.Add(a.delay())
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
