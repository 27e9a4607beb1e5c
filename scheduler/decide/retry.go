package decide

import (
	"context"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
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
	mu       sync.Mutex
	pods     map[types.UID]heldPod
	reported int
}

type heldPod struct {
	pod  *v1.Pod
	hold hold // empty once the pod has been activated
}

// set records what holds the pods back, or that nothing does.
func (h *heldPods) set(held hold, pods ...*v1.Pod) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, pod := range pods {
		if len(held.rules) == 0 {
			delete(h.pods, pod.UID)
		} else {
			h.pods[pod.UID] = heldPod{pod, held}
		}
	}
}

// due returns the pods whose hold has changed, and forgets those that are no longer waiting.
func (h *heldPods) due(waiting func(*v1.Pod) bool, budgets func() *ledger.Budgets) (due map[string]*v1.Pod, count int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	due, now := map[string]*v1.Pod{}, time.Now()
	for uid, p := range h.pods {
		if !waiting(p.pod) {
			delete(h.pods, uid)
			continue
		}
		changed := !p.hold.until.IsZero() && !now.Before(p.hold.until)
		for b := range p.hold.watched {
			changed = changed || budgets().Get(b.Name()) != b
		}
		if changed {
			due[string(uid)], h.pods[uid] = p.pod, heldPod{pod: p.pod}
		}
	}
	return due, len(h.pods)
}

// retry activates held-back pods until the context ends.
func (d *Decider) retry(ctx context.Context) {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		d.evictions.prune(func(pod *v1.Pod) bool { return pod.Spec.NodeName == "" && d.waiting(pod) })
		due, count := d.held.due(d.waiting, sync.OnceValue(d.evictions.ledger.Budgets))
		if len(due) > 0 {
			d.handle.Activate(klog.FromContext(ctx), due)
		}
		if count != d.held.reported && d.policy.HeldBack != nil {
			d.policy.HeldBack(count)
			d.held.reported = count
		}
	}, retryPeriod)
}

// waiting reports whether a pod still waits for a node, or for its resize if it had a node.
func (d *Decider) waiting(pod *v1.Pod) bool {
	latest, err := d.state.lister.Pods(pod.Namespace).Get(pod.Name)
	if err != nil || latest.UID != pod.UID {
		return false
	}
	return latest.Spec.NodeName == "" || pod.Spec.NodeName != "" && helpers.IsPodResizeDeferred(latest)
}
