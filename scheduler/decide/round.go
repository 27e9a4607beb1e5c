package decide

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"
	upstream "k8s.io/kubernetes/pkg/scheduler/framework/preemption"

	"example.com/preemption/kube/stable/ledger"
)

// Under a policy a round has the longest timeout of an admission webhook, and for each victim the
// time of five requests at the scheduler's default rate.
const (
	roundTime  = 30 * time.Second
	victimTime = 100 * time.Millisecond
)

var (
	errDone      = errors.New("the evictions are done")
	errDeadline  = errors.New("the evictions have taken too long")
	errAbandoned = errors.New("the preemptor is no longer pending")
)

// A round carries out one decision. Under a policy that protects pods it makes the requests itself,
// and checks each victim's protection again.
type round struct {
	d           *Decider
	owner       *preemptor // nil for the rest of an atomic group, which is evicted for nobody
	victims     []*v1.Pod
	reservation *ledger.Reservation // nil if no profile tracks budgets
	node        string
	placement   *fwk.PodGroupPostFilterResult // a group's, in the place of node
	stopped     context.Context               // ends with the evictions, and its cause says why
	stop        context.CancelCauseFunc
	running     atomic.Bool
	underPolicy atomic.Bool // it has a guard

	// These are set before it runs.
	guard     *guard      // nil: as kube-scheduler, without a deadline or a back-off
	shadow    *comparison // nil unless the policy is a shadow
	candidate upstream.Candidate
	preemptor upstream.ExecutorPreemptor

	once       sync.Once
	err        error
	live       *ledger.Budgets // the victims' PDBs, as read before the first eviction
	evicted    sync.Map        // the UIDs of the victims that have lost their nodes
	inMemory   atomic.Bool     // a victim has only had its binding stopped
	passedOver atomic.Bool     // a victim has been denied once too often
}

func (d *Decider) newRound(owner *preemptor, victims []*v1.Pod, reservation *ledger.Reservation) *round {
	r := &round{d: d, owner: owner, victims: victims, reservation: reservation}
	r.stopped, r.stop = context.WithCancelCause(context.Background())
	return r
}

func (r *round) prepare(g *guard, c upstream.Candidate, preemptor upstream.ExecutorPreemptor) {
	r.guard, r.candidate, r.preemptor = g, c, preemptor
	r.underPolicy.Store(g != nil)
}

// run carries out the round, once. It returns what the executor's PreemptPod would.
func (r *round) run(ctx context.Context) (inMemory bool, err error) {
	r.once.Do(func() {
		ctx = context.WithoutCancel(ctx) // it outlasts the scheduling cycle
		r.running.Store(true)
		defer r.running.Store(false)
		r.evictAll(ctx)
		r.stop(errDone)
		r.cleanUp(ctx)
		r.end(ctx)
	})
	return r.inMemory.Load(), r.err
}

// abandon stops the evictions for a preemptor that is gone, if there is a policy.
func (r *round) abandon() {
	if r.underPolicy.Load() {
		r.stop(errAbandoned)
	}
}

// evictAll evicts the victims until the round stops.
func (r *round) evictAll(ctx context.Context) {
	// Requests that still wait, in the client or for a webhook, are dropped when the round stops.
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(r.stopped, cancel)()
	if r.guard != nil {
		deadline := time.AfterFunc(roundTime+victimTime*time.Duration(len(r.victims)), func() { r.stop(errDeadline) })
		defer deadline.Stop()
	}
	victims := slices.DeleteFunc(slices.Clone(r.victims), func(pod *v1.Pod) bool { return !running(pod) })
	if err := r.checkAll(ctx, victims); err != nil {
		r.stop(err)
		return
	}
	for _, step := range r.steps(victims) {
		r.d.handle.Parallelizer().Until(ctx, len(step), func(i int) { r.evict(ctx, step[i]) }, r.d.evaluator.PluginName)
	}
}

// steps divides the victims into those that are evicted together. A refusal wastes the evictions
// before it, so the likeliest to be refused go first, one by one.
func (r *round) steps(victims []*v1.Pod) [][]*v1.Pod {
	var failedBefore, underPDB [][]*v1.Pod
	var rest []*v1.Pod
	for _, pod := range victims {
		switch {
		case r.d.failures.has(pod):
			failedBefore = append(failedBefore, []*v1.Pod{pod})
		case len(matching(r.live, pod)) > 0 && pod.Status.Phase != v1.PodPending:
			underPDB = append(underPDB, []*v1.Pod{pod})
		default:
			rest = append(rest, pod)
		}
	}
	last := max(0, len(rest)-1) // kube-scheduler spares its last victim after a failure
	return append(slices.Concat(failedBefore, underPDB), rest[:last], rest[last:])
}

func matching(budgets *ledger.Budgets, pod *v1.Pod) []*ledger.Budget {
	if budgets == nil {
		return nil
	}
	return slices.Collect(budgets.Matching(pod))
}

// evict evicts a victim unless the round has stopped, and records what became of it.
func (r *round) evict(ctx context.Context, victim *v1.Pod) {
	if r.owner != nil && !slices.ContainsFunc(slices.Collect(maps.Values(r.preemptor.Pods())), r.d.pending) {
		r.abandon()
	}
	if r.stopped.Err() != nil {
		return
	}
	if r.reservation != nil {
		if start, _ := r.reservation.Start(victim); !start { // it is gone
			r.evicted.Store(victim.UID, true)
			return
		}
	}
	evict := r.asUpstream
	if r.guard.protects() {
		evict = r.checked
	}
	outcome, err := evict(ctx, victim)
	if r.reservation != nil {
		r.reservation.Finish(victim, outcome)
	}
	switch {
	case outcome == ledger.Evicted:
		r.evicted.Store(victim.UID, true)
	case err == nil:
		r.evicted.Store(victim.UID, true)
		r.inMemory.Store(true)
	case r.guard != nil && r.failedAt(err):
		passedOver := r.d.failures.note(victim, err)
		r.passedOver.CompareAndSwap(false, passedOver)
	}
}

// failedAt reports whether an error is the victim's own: no protection, and not another victim's
// failure or the preemptor's deletion, which cancel requests.
func (r *round) failedAt(err error) bool {
	_, refused := errors.AsType[*lateRefusal](err)
	return !refused && (!errors.Is(err, context.Canceled) || errors.Is(context.Cause(r.stopped), errDeadline))
}

func (r *round) lost(victim *v1.Pod) bool {
	_, evicted := r.evicted.Load(victim.UID)
	return evicted
}

// evicts reports whether the round has evicted a pod, or is about to.
func (r *round) evicts(p fwk.PodInfo) bool {
	pod := p.GetPod()
	if r.reservation != nil {
		return r.reservation.Evicts(pod.UID)
	}
	return r.lost(pod) || r.stopped.Err() == nil && slices.Contains(uidsOf(r.victims), pod.UID)
}

// asUpstream is the executor's own eviction.
func (r *round) asUpstream(ctx context.Context, victim *v1.Pod) (ledger.Outcome, error) {
	inMemory, err := r.d.evictions.evict(ctx, r.candidate, r.preemptor, victim, r.d.evaluator.PluginName)
	if err == nil {
		r.d.policy.Reports.eviction(EvictionDone)
		if inMemory {
			return ledger.Stayed, nil
		}
		return ledger.Evicted, nil
	}
	r.stop(err)
	switch {
	case r.guard != nil:
		return r.afterFailure(ctx, victim, err), err
	case r.reservation == nil:
		return ledger.Unknown, err
	}
	_, outcome := r.readBack(ctx, victim)
	return outcome, err
}

// cleanUp releases the victims that were spared, apart from the rest of atomic groups.
func (r *round) cleanUp(ctx context.Context) {
	var remainders []*round
	if r.guard != nil && r.owner != nil {
		remainders = r.remainders(ctx)
	}
	r.cancel()
	var wg sync.WaitGroup
	for _, next := range remainders {
		wg.Go(func() { _, _ = next.run(ctx) }) // it reports its own failure
	}
	wg.Wait()
}

// cancel releases the victims whose eviction has not started.
func (r *round) cancel() {
	if r.reservation != nil {
		r.reservation.Cancel()
	}
}

// end reports the round and takes its preemptor to the next phase. After a failure the executor sends
// that straight back to a decision on the same cached objects, so under a policy it has to back off.
func (r *round) end(ctx context.Context) {
	if r.shadow != nil {
		r.reportShadow(ctx)
	}
	cause := context.Cause(r.stopped)
	if errors.Is(cause, errDone) || errors.Is(cause, errAbandoned) {
		if r.owner != nil {
			r.owner.evicted(r)
		}
		return
	}
	r.err = cause
	result, reason := EvictionFailed, "an eviction failed."
	if late, ok := errors.AsType[*lateRefusal](cause); ok {
		result, reason = EvictionRefused, "an eviction was refused: "+late.Error()
	}
	r.d.policy.Reports.eviction(result)
	logger := klog.FromContext(ctx).WithValues("preemptor", klog.KObj(r.preemptor), "node", r.candidate.Name(),
		"result", result, "reason", cause)
	switch {
	case r.owner == nil:
		logger.Info("The rest of a pod group stays", "victims", klog.KObjSlice(r.victims))
	case r.guard != nil:
		if r.passedOver.Load() { // the next decision is another one
			r.owner.startOver(afterFailure)
		}
		r.owner.backOff(afterFailure, reason)
		logger.Info("The preemptor backs off")
	}
}
