package decide

import (
	"context"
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
)

// retryPeriod is how often held-back pods are checked. It also limits how often a busy PDB
// sends a pod through the scheduler.
const retryPeriod = 500 * time.Millisecond

// heldPods are the pods that the policy keeps pending. No queueing hint can wake them: hints
// run only for plugins that rejected a pod, and a PostFilter plugin never counts as one.
type heldPods struct {
	mu         sync.Mutex
	pods       map[types.UID]heldPod
	unlabelled time.Time // when neverEvict last ceased to match a bound pod
}

type heldPod struct {
	pod            *v1.Pod
	hold           hold      // empty once the pod has been activated
	since, decided time.Time // the first attempt that was held back, and the start of the last
	free           bool      // the last attempt was not; since is kept in case the next one is
	logged         string
}

// setHold records what holds the pods back in an attempt that began then, or that nothing does. It
// logs what their events leave out, when that changes.
func (d *Decider) setHold(ctx context.Context, held hold, began time.Time, pods ...*v1.Pod) {
	h := &d.held
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, pod := range pods {
		p, known := h.pods[pod.UID]
		if len(held.rules) == 0 {
			if known {
				h.pods[pod.UID] = heldPod{pod: pod, since: p.since, free: true}
			}
			continue
		}
		if !known {
			p.since = began
		}
		if description := d.describe(held); description != p.logged {
			p.logged = description
			klog.FromContext(ctx).Info("A preemptor is held back", "pod", klog.KObj(pod), "by", description)
		}
		p.pod, p.hold, p.decided, p.free = pod, held, began, false
		h.pods[pod.UID] = p
	}
}

// watchLabels returns the handler that notices when a pod loses the protection of neverEvict.
func (h *heldPods) watchLabels(neverEvict labels.Selector) cache.ResourceEventHandler {
	return cache.ResourceEventHandlerFuncs{UpdateFunc: func(before, after any) {
		old, pod := before.(*v1.Pod), after.(*v1.Pod)
		if pod.Spec.NodeName != "" && neverEvict.Matches(labels.Set(old.Labels)) && !neverEvict.Matches(labels.Set(pod.Labels)) {
			h.mu.Lock()
			defer h.mu.Unlock()
			h.unlabelled = time.Now()
		}
	}}
}

// due returns the pods whose victims' protection may have ended, and forgets those that are no
// longer waiting.
func (h *heldPods) due(waiting func(*v1.Pod) bool, budgets func() *ledger.Budgets) (due []*v1.Pod) {
	h.mu.Lock()
	defer h.mu.Unlock()
	now := time.Now()
	relaxed := map[*ledger.Budget]bool{} // many pods watch the same budgets
	for uid, p := range h.pods {
		if !waiting(p.pod) {
			delete(h.pods, uid)
			continue
		}
		// The snapshot of an attempt may be a little older than the informer.
		ended := len(p.hold.rules) > 0 && !p.hold.rules.Has(RuleBackoff) && p.decided.Before(h.unlabelled.Add(patience))
		ended = ended || !p.hold.until.IsZero() && !now.Before(p.hold.until)
		for b := range p.hold.watched {
			if _, known := relaxed[b]; !known {
				relaxed[b] = budgets().Get(b.Name()).AllowsMore(b)
			}
			ended = ended || relaxed[b]
		}
		if ended {
			p.hold = hold{}
			h.pods[uid] = p
			due = append(due, p.pod)
		}
	}
	return due
}

// count returns how many pods are held back, and how long ago the oldest first was.
func (h *heldPods) count() (pods int, oldest time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, p := range h.pods {
		if !p.free {
			pods++
			oldest = max(oldest, time.Since(p.since))
		}
	}
	return pods, oldest
}

// retry activates pods that no event would wake, until the context ends.
func (d *Decider) retry(ctx context.Context) {
	reported := 0
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		d.evictions.prune(d.waiting)
		d.backoffs.prune(d.waiting)
		due := map[string]*v1.Pod{}
		for _, pod := range d.held.due(d.waiting, sync.OnceValue(d.evictions.ledger.Budgets)) {
			due[string(pod.UID)] = pod
		}
		for _, pod := range d.evictions.cleared(func(victim *v1.Pod) bool { return d.latest(victim) != nil }) {
			due[string(pod.UID)] = pod
		}
		if len(due) > 0 {
			d.handle.Activate(klog.FromContext(ctx), due)
		}
		count, oldest := d.held.count()
		if count != reported && d.policy.HeldBack != nil {
			d.policy.HeldBack(count)
			reported = count
		}
		d.policy.Reports.oldestHeldBack(oldest)
	}, retryPeriod)
}

// latest returns the informer's version of this very pod, nil if it is gone.
func (d *Decider) latest(pod *v1.Pod) *v1.Pod {
	latest, err := d.state.lister.Pods(pod.Namespace).Get(pod.Name)
	if err != nil || latest.UID != pod.UID {
		return nil
	}
	return latest
}

// waiting reports whether a pod still waits for a node, or for its resize if it had a node.
func (d *Decider) waiting(pod *v1.Pod) bool {
	latest := d.latest(pod)
	return latest != nil && (latest.Spec.NodeName == "" || pod.Spec.NodeName != "" && helpers.IsPodResizeDeferred(latest))
}
