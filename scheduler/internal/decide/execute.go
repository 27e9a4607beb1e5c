package decide

import (
	"context"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	fwk "k8s.io/kube-scheduler/framework"
	upstream "k8s.io/kubernetes/pkg/scheduler/framework/preemption"
	"k8s.io/kubernetes/pkg/scheduler/metrics"
)

// handOver returns an executor that evicts nothing, but passes the candidate to take. It does so
// only if a victim is still running.
//
// kube-scheduler's own executor would keep the preemptor out of the queue while the evictions run, so
// that the preemptor would miss a node that is added meanwhile. This one is synchronous, because the
// next decision has to see the victims.
func (d *Decider) handOver(take func(upstream.Candidate, upstream.ExecutorPreemptor) error) *upstream.Executor {
	features := d.features
	features.EnableAsyncPreemption = false
	handle := &handOverHandle{Handle: d.handle}
	executor := upstream.NewExecutor(handle, features)
	var once sync.Once
	var err error
	executor.PreemptPod = func(_ context.Context, c upstream.Candidate, preemptor upstream.ExecutorPreemptor,
		_ *v1.Pod, _ string) (bool, error) {
		once.Do(func() { handle.evicts, err = true, take(c, preemptor) })
		return false, err
	}
	return executor
}

// A handOverHandle shows the executor no nominees unless somebody is evicted. The synchronous executor
// would clear the nominations of lower pods each time that a preemptor only waits for terminating ones.
type handOverHandle struct {
	fwk.Handle
	evicts bool
}

func (h *handOverHandle) NominatedPodsForNode(node string) []fwk.PodInfo {
	if !h.evicts {
		return nil
	}
	return h.Handle.NominatedPodsForNode(node)
}

// executor returns the executor for kube-scheduler's search, which tells nobody else the victims. It has
// the guard admit them, and prepares the round for carryOut.
func (g *guard) executor(p *preemptor) (*upstream.Executor, *round) {
	r := g.d.newRound(g, p, nil, nil)
	return g.d.handOver(func(c upstream.Candidate, preemptor upstream.ExecutorPreemptor) (err error) {
		r.victims, r.candidate, r.preemptor = c.Victims().Pods, c, preemptor
		r.reservation, err = g.admit(r.victims)
		return err
	}), r
}

// carryOut evicts the victims that a guard has admitted. Like kube-scheduler it does so outside the
// scheduling cycle, unless asynchronous preemption is turned off.
func (r *round) carryOut(ctx context.Context) error {
	if r.candidate == nil { // all victims are leaving already
		return nil
	}
	r.open, r.known = r.openNodes(), r.knownPods()
	r.makeRoom()
	r.nameDecision()
	r.running.Store(true)
	r.owner.begin(r)
	r.owner.lookAgainAt(time.Now().Add(recheck))
	if !r.d.features.EnableAsyncPreemption {
		_, err := r.run(ctx)
		return err
	}
	go r.runInBackground(ctx)
	return nil
}

// runInBackground records the metrics and has the preemptor tried again, as kube-scheduler's executor does.
func (r *round) runInBackground(ctx context.Context) {
	started, result := time.Now(), metrics.GoroutineResultSuccess
	inMemory, err := r.run(ctx)
	if err != nil {
		result = metrics.GoroutineResultError
	}
	metrics.PreemptionGoroutinesDuration.WithLabelValues(result).Observe(metrics.SinceInSeconds(started))
	metrics.PreemptionGoroutinesExecutionTotal.WithLabelValues(result).Inc()
	if inMemory || err != nil {
		r.owner.requestRetry()
	}
}
