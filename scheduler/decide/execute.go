package decide

import (
	"context"
	"sync"
	"sync/atomic"

	v1 "k8s.io/api/core/v1"
	"k8s.io/klog/v2"
	upstream "k8s.io/kubernetes/pkg/scheduler/framework/preemption"
)

// executor returns an executor that evicts nothing: it has the guard admit the candidate, and
// prepares the round for carryOut. kube-scheduler's search tells only its executor the victims, and
// the next decision has to see them, so this one is synchronous.
func (g *guard) executor() (*upstream.Executor, *round) {
	features := g.d.features
	features.EnableAsyncPreemption = false
	executor := upstream.NewExecutor(g.d.handle, features)
	r := &round{}
	var once sync.Once
	var err error
	executor.PreemptPod = func(_ context.Context, c upstream.Candidate, preemptor upstream.ExecutorPreemptor, _ *v1.Pod, _ string) (bool, error) {
		once.Do(func() {
			r.reservation, err = g.admit(c.Victims().Pods)
			r.start(g.d, g, c, preemptor)
		})
		return false, err
	}
	return executor, r
}

// carryOut evicts the victims that a guard's executor has admitted. Like kube-scheduler it does so
// outside the scheduling cycle, unless asynchronous preemption is turned off.
func (r *round) carryOut(ctx context.Context) error {
	if r.candidate == nil { // all victims are leaving already
		return nil
	}
	if !r.d.features.EnableAsyncPreemption {
		_, err := r.evictAll(ctx)
		return err
	}
	r.running.Store(true)
	go func() {
		inMemory, err := r.evictAll(context.WithoutCancel(ctx))
		r.running.Store(false)
		if inMemory || err != nil { // no deletion will wake the preemptor
			r.d.handle.Activate(klog.FromContext(ctx), r.preemptor.Pods())
		}
	}()
	return nil
}

// evictAll reports whether any victim has only had its binding stopped.
func (r *round) evictAll(ctx context.Context) (inMemory bool, err error) {
	victims := r.candidate.Victims().Pods
	var stoppedBinding atomic.Bool
	r.d.handle.Parallelizer().Until(r.stopped, len(victims), func(i int) {
		if victims[i].DeletionTimestamp != nil {
			return
		}
		inMemory, _ := r.evict(ctx, victims[i]) // an error stops the round
		if inMemory {
			stoppedBinding.Store(true)
		}
	}, r.d.evaluator.PluginName)
	return stoppedBinding.Load(), context.Cause(r.stopped)
}
