package decide

import (
	"context"
	"slices"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/tools/cache"
	helpers "k8s.io/component-helpers/resource"
	"k8s.io/klog/v2"

	"example.com/preemption/kube/stable/ledger"
	"example.com/preemption/scheduler/internal/recent"
)

// retryPeriod is how often preemptors are checked. It also limits how often a busy PDB sends a pod
// through the scheduler.
const retryPeriod = 500 * time.Millisecond

// retry activates the preemptors whose phase is over, until the context ends. No queueing hint can:
// hints run only for plugins that rejected a pod, and a PostFilter plugin never counts as one.
func (d *Decider) retry(ctx context.Context) {
	reported := 0
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		c := &checkup{Decider: d, now: time.Now(), budgets: sync.OnceValue(d.evictions.ledger.Budgets),
			relaxed: map[*ledger.Budget]bool{}, nominees: d.former.recent()}
		d.preemptors.sweep(c.visit)
		d.failures.prune(d.exists)
		d.present.prune(d.latest)
		d.deletions.keepOnly(d.index.terminating)
		d.cleared.forgetOlder(recent.Period)
		d.refills.forgetOlder(refillMemory)
		d.siblings.requests.prune(d.exists)
		d.leavingVictims() // it forgets the others
		d.findCrowd()
		batch := d.siblings.takeBatch()
		if len(batch) > 0 {
			d.handle.Activate(klog.FromContext(ctx), batch)
		}
		if c.heldBack != reported && d.policy.HeldBack != nil {
			d.policy.HeldBack(c.heldBack)
			reported = c.heldBack
		}
		d.policy.Reports.oldestHeldBack(c.oldest)
	}, retryPeriod)
}

// A checkup is one look at all preemptors.
type checkup struct {
	*Decider
	now      time.Time
	budgets  func() *ledger.Budgets
	relaxed  map[*ledger.Budget]bool // many preemptors watch the same budgets
	nominees []formerNominee

	heldBack int
	oldest   time.Duration
}

// visit reports whether the preemptor has to be remembered.
func (c *checkup) visit(uid types.UID, p *preemptor) bool {
	r := p.round
	if !slices.ContainsFunc(p.pods, c.pending) {
		if r != nil {
			r.abandon()
		}
		return r != nil && (c.evictions.running(uid, r) || !r.reservation.Settled())
	}
	if p.phase.heldBack() {
		c.heldBack += len(p.pods)
		c.oldest = max(c.oldest, c.now.Sub(p.since))
	}
	if !p.woken && c.over(uid, p) {
		p.woken = true
		p.retry.request(c.now)
	}
	if p.phase == phaseClearing && !p.lookAgain.IsZero() && !c.now.Before(p.lookAgain) {
		p.lookAgain = time.Time{}
		p.retry.request(c.now)
	}
	if p.phase == phaseClearing || p.phase == phaseWaiting {
		c.wakeForLateMembers(p)
	}
	return true
}

// wakeForLateMembers has a group tried again once it has gained members. The queue would keep them until its victims are gone.
func (c *checkup) wakeForLateMembers(p *preemptor) {
	first := p.pods[0]
	if !c.features.EnableGenericWorkload || first.Spec.SchedulingGroup == nil || first.Spec.SchedulingGroup.PodGroupName == nil {
		return
	}
	group, err := c.handle.PodGroupManager().PodGroupStates().Get(first.Namespace, *first.Spec.SchedulingGroup.PodGroupName)
	if err != nil { // it has been deleted
		return
	}
	if n := len(group.UnscheduledPods()); n > len(p.pods) && n != p.wokenAtSize {
		p.wokenAtSize = n
		p.retry.request(c.now)
	}
}

// over reports whether the preemptor should be tried again.
func (c *checkup) over(uid types.UID, p *preemptor) bool {
	if c.nodeChanged(p.hold.node) || c.nominationEnded(uid, p) || c.stillNominated(p) {
		return true
	}
	switch r := p.round; p.phase {
	case phaseHeld, phaseWaiting:
		// The snapshot of an attempt may be a little older than the informer.
		unlabelled := c.unlabelled.Load()
		return c.lifted(p.hold) || unlabelled != nil && p.decided.Before(unlabelled.Add(patience))
	case phaseIdle, phaseBackingOff:
		return c.lifted(p.hold)
	case phaseClearing:
		if r == nil || c.evictions.running(uid, r) {
			return false
		}
		// An attempt during the round has only waited, whatever had changed. In shadow mode the queue has dropped
		// the pod's events, and no other follows the last victim's deletion. After a step the next attempt finds
		// out which PDB to wait for. Any further attempt would double the pod's back-off in the queue, so that
		// lower pods would take free room before it.
		return r.awaited.Load() || r.planned != nil || !slices.ContainsFunc(r.victims, c.exists)
	}
	return false
}

func (c *checkup) lifted(h hold) bool {
	if !h.until.IsZero() && !c.now.Before(h.until) || h.behind != nil && !c.pending(h.behind) {
		return true
	}
	for pod := range h.stuck {
		if !c.exists(pod) {
			return true
		}
	}
	for b := range h.watched {
		if _, known := c.relaxed[b]; !known {
			c.relaxed[b] = c.budgets().Get(b.Name()).AllowsMore(b)
		}
		if c.relaxed[b] {
			return true
		}
	}
	return false
}

// watchLabels returns the handler that notices when a pod loses the protection of neverEvict.
func (d *Decider) watchLabels(neverEvict labels.Selector) cache.ResourceEventHandler {
	return cache.ResourceEventHandlerFuncs{UpdateFunc: func(before, after any) {
		old, pod := before.(*v1.Pod), after.(*v1.Pod)
		lost := neverEvict.Matches(labels.Set(old.Labels)) && !neverEvict.Matches(labels.Set(pod.Labels))
		if lost && pod.Spec.NodeName != "" {
			d.unlabelled.Store(new(time.Now()))
		}
	}}
}

// latest returns the informer's version of this very pod, nil if it is gone.
func (d *Decider) latest(pod *v1.Pod) *v1.Pod {
	latest, err := d.state.lister.Pods(pod.Namespace).Get(pod.Name)
	if err != nil || latest.UID != pod.UID {
		return nil
	}
	return latest
}

func (d *Decider) exists(pod *v1.Pod) bool { return d.latest(pod) != nil }

// pending reports whether a pod still waits for a node, or for its resize if it had a node.
func (d *Decider) pending(pod *v1.Pod) bool {
	latest := d.latest(pod)
	return latest != nil && running(latest) &&
		(latest.Spec.NodeName == "" || pod.Spec.NodeName != "" && helpers.IsPodResizeDeferred(latest))
}
