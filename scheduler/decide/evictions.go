package decide

import (
	"context"
	"maps"
	"slices"
	"sync"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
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

// roundFor returns the round of a candidate that kube-scheduler's executor carries out, which it does
// only where no policy is enforced. Victims that kube-scheduler chose first become known here.
func (d *Decider) roundFor(c upstream.Candidate, preemptor upstream.ExecutorPreemptor) *round {
	d.evictions.mu.Lock()
	defer d.evictions.mu.Unlock()
	p := d.preemptors.of(preemptor.UID(), slices.Collect(maps.Values(preemptor.Pods()))...)
	r, victims := p.turn().round, c.Victims().Pods
	if r != nil && r.candidate != nil && r.candidate.Victims() == c.Victims() {
		return r
	}
	var shadow *comparison
	if d.policy.Shadow {
		shadow = d.compareWithIntent(p, d.newGuard(preemptor.GetNamespace(), preemptor.Priority()), victims)
	}
	if r == nil || r.candidate != nil || !slices.Equal(r.victims, victims) {
		reservation, _ := d.evictions.reserve(victims, false)
		r = d.newRound(nil, p, victims, reservation)
		r.node = c.Name()
		p.begin(r)
	}
	r.shadow, r.candidate, r.preemptor = shadow, c, preemptor
	return r
}

// running reports whether the evictions of a preemptor's round are under way.
func (e *evictions) running(preemptor types.UID, r *round) bool {
	return r.running.Load() || e.executor.IsPodRunningPreemption(preemptor)
}

func uidsOf(pods []*v1.Pod) []types.UID {
	uids := make([]types.UID, len(pods))
	for i, pod := range pods {
		uids[i] = pod.UID
	}
	return uids
}
