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

// evictions connects a profile's executor to the rounds.
type evictions struct {
	executor *upstream.Executor
	evict    preemptPod       // the executor's own
	ledger   *informed.Shared // nil without Enforce

	mu sync.Mutex // the executor asks for a round once for each victim, concurrently
}

// attach routes the executor's evictions through their rounds. Its first call runs the whole round.
func (d *Decider) attach(l *informed.Shared) {
	e := &d.evictions
	e.ledger, e.evict = l, e.executor.PreemptPod
	e.executor.PreemptPod = func(ctx context.Context, c upstream.Candidate, preemptor upstream.ExecutorPreemptor,
		_ *v1.Pod, _ string) (bool, error) {
		return d.roundFor(c, preemptor).run(ctx)
	}
}

// reserve is the ledger's Reserve, if any profile tracks budgets.
func (e *evictions) reserve(victims []*v1.Pod, respect bool) (*ledger.Reservation, []*ledger.Budget) {
	if e.ledger == nil || !e.ledger.Enabled() {
		return nil, nil
	}
	return e.ledger.Reserve(victims, respect)
}

// roundFor returns the round of a candidate. Victims that kube-scheduler chose without a guard
// first become known here.
func (d *Decider) roundFor(c upstream.Candidate, preemptor upstream.ExecutorPreemptor) *round {
	d.evictions.mu.Lock()
	defer d.evictions.mu.Unlock()
	p := d.preemptors.of(preemptor.UID(), slices.Collect(maps.Values(preemptor.Pods()))...)
	r, victims := p.turn().round, c.Victims().Pods
	if r != nil && r.candidate != nil && r.candidate.Victims() == c.Victims() {
		return r
	}
	g := d.newGuard(preemptor.GetNamespace(), preemptor.Priority())
	if r == nil || r.candidate != nil || !slices.Equal(r.victims, victims) {
		reservation, _ := d.evictions.reserve(victims, false)
		r = d.newRound(p, victims, reservation)
		r.node = c.Name()
		p.begin(r)
	}
	if d.policy.Shadow {
		r.shadow, g = p.comparison(g), nil
	}
	r.prepare(g, c, preemptor)
	return r
}

// running reports whether the evictions of a preemptor's round are under way.
func (e *evictions) running(preemptor types.UID, r *round) bool {
	return r.running.Load() || e.executor.IsPodRunningPreemption(preemptor)
}

// waitsOn returns the node on which a pod's own victims are still leaving, or "". kube-scheduler
// asks the same of the pod's status and the snapshot, both of which may not show it yet.
func (t turn) waitsOn(statuses fwk.NodeToStatusReader) string {
	r := t.round
	if r != nil && (r.running.Load() || statuses.Get(r.node).Code() == fwk.Unschedulable && t.clears(r.node)) {
		return r.node
	}
	return ""
}

// groupWaitsOn is waitsOn for a pod group. It returns the group's placement, or nil.
func (t turn) groupWaitsOn() *fwk.PodGroupPostFilterResult {
	r := t.round
	if r != nil && r.placement != nil && (r.running.Load() || slices.ContainsFunc(nodesOf(r.placement), t.clears)) {
		return r.placement
	}
	return nil
}

// clears reports whether the snapshot still has a victim on a node that is still the preemptor's. A
// pod that is resized has its node without a nomination, and one that waits has given its round up.
func (t turn) clears(name string) bool {
	handle := t.round.d.handle
	node, err := handle.SnapshotSharedLister().NodeInfos().Get(name)
	if err != nil || t.phase == phaseWaiting || !slices.ContainsFunc(node.GetPods(), t.round.evicts) {
		return false
	}
	isPreemptor := func(p fwk.PodInfo) bool { return slices.Contains(uidsOf(t.pods), p.GetPod().UID) }
	resized := func(pod *v1.Pod) bool { return pod.Spec.NodeName == name }
	return slices.ContainsFunc(t.pods, resized) || slices.ContainsFunc(handle.NominatedPodsForNode(name), isPreemptor)
}

func uidsOf(pods []*v1.Pod) []types.UID {
	uids := make([]types.UID, len(pods))
	for i, pod := range pods {
		uids[i] = pod.UID
	}
	return uids
}
