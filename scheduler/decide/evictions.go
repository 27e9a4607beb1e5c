package decide

import (
	"context"
	"maps"
	"slices"
	"sync"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	fwk "k8s.io/kube-scheduler/framework"
	upstream "k8s.io/kubernetes/pkg/scheduler/framework/preemption"

	"example.com/preemption/kube/stable/ledger"
	informed "example.com/preemption/scheduler/internal/ledger"
)

type preemptPod = func(ctx context.Context, c upstream.Candidate, preemptor upstream.ExecutorPreemptor, victim *v1.Pod, plugin string) (bool, error)

// evictions follows the work of a profile's executor: the latest round of each preemptor.
type evictions struct {
	executor *upstream.Executor
	evict    preemptPod       // the executor's own
	ledger   *informed.Shared // nil without Enforce

	mu     sync.Mutex
	latest map[types.UID]*round // by preemptor
}

// attach routes the executor's evictions through their rounds.
func (d *Decider) attach(l *informed.Shared) {
	e := &d.evictions
	e.ledger, e.latest, e.evict = l, map[types.UID]*round{}, e.executor.PreemptPod
	e.executor.PreemptPod = func(ctx context.Context, c upstream.Candidate, preemptor upstream.ExecutorPreemptor, victim *v1.Pod, plugin string) (bool, error) {
		return d.roundFor(ctx, c, preemptor).evict(ctx, victim)
	}
}

// reserve is the ledger's Reserve, if any profile tracks budgets.
func (e *evictions) reserve(victims []*v1.Pod, respect bool) (*ledger.Reservation, []*ledger.Budget) {
	if e.ledger == nil || !e.ledger.Enabled() {
		return nil, nil
	}
	return e.ledger.Reserve(victims, respect)
}

// begin records the round, which may be nil, of a preemptor's next evictions.
func (e *evictions) begin(preemptor types.UID, r *round) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if r == nil || e.ledger == nil {
		delete(e.latest, preemptor)
		return
	}
	e.latest[preemptor] = r
}

// roundFor returns the round of a candidate. Victims that kube-scheduler chose without a guard
// first become known here.
func (d *Decider) roundFor(ctx context.Context, c upstream.Candidate, preemptor upstream.ExecutorPreemptor) *round {
	e := &d.evictions
	e.mu.Lock()
	defer e.mu.Unlock()
	r := e.latest[preemptor.UID()]
	if r == nil || r.candidate != nil && r.candidate.Victims() != c.Victims() {
		r = &round{node: c.Name()}
		e.latest[preemptor.UID()] = r
	}
	if r.candidate != nil {
		return r
	}
	g := d.newGuard(preemptor.GetNamespace(), preemptor.Priority())
	if d.policy.Shadow {
		d.reportShadow(ctx, g, r.intent, c, preemptor)
		g = nil
	}
	if r.reservation == nil {
		r.reservation, _ = e.reserve(c.Victims().Pods, false)
	}
	r.start(d, g, c, preemptor)
	return r
}

// running reports whether the evictions of a preemptor's round are under way.
func (e *evictions) running(preemptor types.UID, r *round) bool {
	return r.running.Load() || e.executor.IsPodRunningPreemption(preemptor)
}

// prune forgets the finished rounds of preemptors that are no longer pending.
func (e *evictions) prune(pending func(*v1.Pod) bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	maps.DeleteFunc(e.latest, func(uid types.UID, r *round) bool {
		return !slices.ContainsFunc(r.pods, pending) && !e.running(uid, r) && (r.reservation == nil || r.reservation.Settled())
	})
}

// cleared returns, once for each round, the preemptors whose victims are all gone. The queue ignores
// events for a pod while its evictions run, so if the last victim left in that time no event follows.
func (e *evictions) cleared(exists func(*v1.Pod) bool) (pods []*v1.Pod) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for uid, r := range e.latest {
		if r.woken || r.candidate == nil || e.running(uid, r) || slices.ContainsFunc(r.candidate.Victims().Pods, exists) {
			continue
		}
		r.woken = true
		pods = append(pods, r.pods...)
	}
	return pods
}

// waitsOn returns the node on which a pod's own victims are still leaving, or "". kube-scheduler
// asks the same of the pod's status and the snapshot, both of which may not show it yet.
func (e *evictions) waitsOn(handle fwk.Handle, pod *v1.Pod, statuses fwk.NodeToStatusReader) string {
	e.mu.Lock()
	defer e.mu.Unlock()
	r := e.latest[pod.UID]
	if r != nil && (r.running.Load() || statuses.Get(r.node).Code() == fwk.Unschedulable && r.clears(handle, r.node)) {
		return r.node
	}
	return ""
}

// groupWaitsOn is waitsOn for a pod group. It returns the group's placement, or nil.
func (e *evictions) groupWaitsOn(handle fwk.Handle, group types.UID) *fwk.PodGroupPostFilterResult {
	e.mu.Lock()
	defer e.mu.Unlock()
	r := e.latest[group]
	if r == nil || r.placement == nil {
		return nil
	}
	for _, to := range r.placement.NominatingInfos {
		if r.running.Load() || r.clears(handle, to.NominatedNodeName) {
			return r.placement
		}
	}
	return nil
}

// clears reports whether the snapshot still has a victim on a node that is still a preemptor's. A
// pod that is resized has its node without a nomination.
func (r *round) clears(handle fwk.Handle, name string) bool {
	node, err := handle.SnapshotSharedLister().NodeInfos().Get(name)
	if err != nil || !slices.ContainsFunc(node.GetPods(), r.evicts) {
		return false
	}
	isPreemptor := func(p fwk.PodInfo) bool {
		return slices.ContainsFunc(r.pods, func(pod *v1.Pod) bool { return pod.UID == p.GetPod().UID })
	}
	resized := func(pod *v1.Pod) bool { return pod.Spec.NodeName == name }
	return slices.ContainsFunc(r.pods, resized) || slices.ContainsFunc(handle.NominatedPodsForNode(name), isPreemptor)
}

// evicts reports whether the round has evicted a pod, or is about to. Without a reservation it does
// not know which victims a failure has spared.
func (r *round) evicts(p fwk.PodInfo) bool {
	uid := p.GetPod().UID
	if r.reservation != nil {
		return r.reservation.Evicts(uid)
	}
	return r.candidate != nil && r.stopped.Err() == nil &&
		slices.ContainsFunc(r.candidate.Victims().Pods, func(victim *v1.Pod) bool { return victim.UID == uid })
}
