package decide

import (
	"math"
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"

	"example.com/preemption/scheduler/internal/gate"
)

// kube-scheduler's filters ignore lower nominees. So a waiter would take the room that comes free for a lower pod, which
// would then wait for the waiter's room, and lose that to the next waiter. PostFilter comes too late to prevent this. So
// PreEnqueue keeps a waiter out of the scheduling queue while such room is free and its own wait is still good.

// queueGate has a private name, so that embedding it adds nothing to the Decider's API.
type queueGate = gate.Gate

// keepsWaiting answers PreEnqueue. The queue may never ask again, so the answer is noted for reopen.
func (d *Decider) keepsWaiting(pod *v1.Pod) bool {
	p := d.preemptors.find(pod.UID)
	if p == nil {
		return false
	}
	lowest := int32(math.MaxInt32)
	if len(p.turn().hold.awaited) > 0 { // other pods are spared the search
		lowest = d.lowestWithFreedRoom()
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.gated = d.yieldsTo(lowest, p)
	return p.gated
}

// reopen has a gated waiter activated once it need not yield any more. The caller has its lock.
func (c *checkup) reopen(p *preemptor) {
	if p.gated && !c.yieldsTo(c.lowestFreed, p) {
		p.gated = false
		p.retry.request(c.now)
	}
}

// yieldsTo reports whether a waiter leaves a nominee of that priority its room. It does not once a pod that it awaits is
// gone, or once its wait has to be decided again. The caller has its lock.
func (d *Decider) yieldsTo(priority int32, p *preemptor) bool {
	waits := len(p.hold.awaited) > 0 && !p.woken && !d.anyGone(p.hold.awaited)
	return waits && priority < corev1helpers.PodPriority(p.pods[0])
}

// lowestWithFreedRoom returns the lowest priority of the nominees whose room has begun to come free, or MaxInt32.
func (d *Decider) lowestWithFreedRoom() int32 {
	lowest := int32(math.MaxInt32)
	d.siblings.each(func(_ types.UID, p *preemptor) {
		if d.anyGone(p.awaited()) && slices.ContainsFunc(p.pods, d.pending) {
			lowest = min(lowest, corev1helpers.PodPriority(p.pods[0]))
		}
	})
	return lowest
}

// awaited returns the pods whose room a nominee is to get. The caller has its lock.
func (p *preemptor) awaited() []*v1.Pod {
	if p.phase == phaseClearing && p.round != nil {
		return p.round.victims
	}
	return p.hold.awaited
}

func (d *Decider) anyGone(pods []*v1.Pod) bool {
	return slices.ContainsFunc(pods, func(pod *v1.Pod) bool { return !d.exists(pod) })
}
