package decide

import (
	"context"
	"sync"

	v1 "k8s.io/api/core/v1"
	"k8s.io/klog/v2"
	upstream "k8s.io/kubernetes/pkg/scheduler/framework/preemption"
)

// executor returns an executor that evicts nothing: it has the guard admit the candidate, and
// prepares the round for carryOut. kube-scheduler's search tells only its executor the victims, and
// the next decision has to see them, so this one is synchronous.
func (g *guard) executor(p *preemptor) (*upstream.Executor, *round) {
	features := g.d.features
	features.EnableAsyncPreemption = false
	executor := upstream.NewExecutor(g.d.handle, features)
	r := g.d.newRound(p, nil, nil)
	var once sync.Once
	var err error
	executor.PreemptPod = func(_ context.Context, c upstream.Candidate, preemptor upstream.ExecutorPreemptor, _ *v1.Pod, _ string) (bool, error) {
		once.Do(func() {
			r.victims = c.Victims().Pods
			r.reservation, err = g.admit(r.victims)
			r.prepare(g, c, preemptor)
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
	r.running.Store(true)
	r.owner.begin(r)
	if !r.d.features.EnableAsyncPreemption {
		_, err := r.run(ctx)
		return err
	}
	go func() {
		if inMemory, err := r.run(ctx); inMemory || err != nil { // as the executor does
			r.d.handle.Activate(klog.FromContext(ctx), r.preemptor.Pods())
		}
	}()
	return nil
}
