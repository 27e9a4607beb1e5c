package decide

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"
	upstream "k8s.io/kubernetes/pkg/scheduler/framework/preemption"

	"example.com/preemption/kube/stable/ledger"
)

// A round carries out one decision. The executor or carryOut calls evict for each victim,
// concurrently. Under a policy that protects pods the round evicts them itself, and checks their
// protection again.
type round struct {
	pods        []*v1.Pod // the preemptor, or its members
	node        string
	placement   *fwk.PodGroupPostFilterResult // a group's, in the place of node
	reservation *ledger.Reservation           // nil if no profile tracks budgets
	intent      *Decision                     // in shadow mode, what the policy would do
	woken       bool
	running     atomic.Bool // carryOut is evicting in the background

	// These are set by start.
	d         *Decider
	guard     *guard // nil: the executor's own eviction
	backsOff  bool   // after a failure; without a policy it retries at once, as kube-scheduler does
	candidate upstream.Candidate
	preemptor upstream.ExecutorPreemptor
	stopped   context.Context // ends at the first refusal or failure, which is its cause
	stop      context.CancelCauseFunc

	first, failed sync.Once
	live          *ledger.Budgets // the victims' PDBs, as read before the first eviction
}

func (r *round) start(d *Decider, g *guard, c upstream.Candidate, preemptor upstream.ExecutorPreemptor) {
	r.d, r.candidate, r.preemptor = d, c, preemptor
	r.pods = slices.Collect(maps.Values(preemptor.Pods()))
	r.stopped, r.stop = context.WithCancelCause(context.Background())
	r.backsOff = g != nil
	if g != nil && g.protects() {
		r.guard = g
	}
}

// evict is the executor's PreemptPod.
func (r *round) evict(ctx context.Context, victim *v1.Pod) (inMemory bool, err error) {
	if r.guard == nil {
		return r.counted(victim, func() (ledger.Outcome, error) { return r.asUpstream(ctx, victim) })
	}
	// Requests that still wait in the client are dropped when the round stops.
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(r.stopped, cancel)()

	r.first.Do(func() { r.begin(ctx) })
	if err := context.Cause(r.stopped); err != nil {
		return false, err
	}
	return r.counted(victim, func() (ledger.Outcome, error) { return r.checked(ctx, victim) })
}

// begin checks all victims, and evicts those under PDBs. They are the likeliest to be refused, and a
// refusal wastes the evictions before it.
func (r *round) begin(ctx context.Context) {
	var victims []*v1.Pod
	for _, victim := range r.candidate.Victims().Pods {
		if pod := r.d.latest(victim); pod != nil && pod.DeletionTimestamp == nil {
			victims = append(victims, pod)
		}
	}
	err := r.checkRules(ctx, victims...)
	if err == nil && r.guard.respects() {
		r.live, err = r.checkBudgets(ctx, victims...)
	}
	if err != nil {
		r.fail(ctx, err)
		return
	}
	for _, pod := range victims {
		// A Pending pod is never refused, and may only need its binding stopped.
		if len(matching(r.live, pod)) == 0 || pod.Status.Phase == v1.PodPending {
			continue
		}
		if _, err := r.counted(pod, func() (ledger.Outcome, error) { return r.checked(ctx, pod) }); err != nil {
			return
		}
	}
}

func matching(budgets *ledger.Budgets, pod *v1.Pod) []*ledger.Budget {
	if budgets == nil {
		return nil
	}
	return slices.Collect(budgets.Matching(pod))
}

// counted runs an eviction unless it has run, and tells the ledger. A victim that stays without an
// error has only had its binding stopped.
func (r *round) counted(victim *v1.Pod, evict func() (ledger.Outcome, error)) (inMemory bool, err error) {
	if r.reservation != nil {
		if start, err := r.reservation.Start(victim); !start {
			return false, err
		}
	}
	outcome, err := evict()
	if r.reservation != nil {
		r.reservation.Finish(victim, outcome)
	}
	return outcome == ledger.Stayed && err == nil, err
}

// asUpstream is the executor's own eviction.
func (r *round) asUpstream(ctx context.Context, victim *v1.Pod) (ledger.Outcome, error) {
	inMemory, err := r.d.evictions.evict(ctx, r.candidate, r.preemptor, victim, r.d.evaluator.PluginName)
	if err != nil {
		r.fail(ctx, err)
		if r.reservation == nil {
			return ledger.Unknown, err
		}
		_, outcome := r.readBack(ctx, victim)
		return outcome, err
	}
	r.d.policy.Reports.eviction(EvictionDone)
	if inMemory {
		return ledger.Stayed, nil
	}
	return ledger.Evicted, nil
}

// fail ends the round at its first error. The executor then sends the preemptor straight back to a
// decision on the same cached objects, so under a policy it has to back off.
func (r *round) fail(ctx context.Context, err error) {
	r.failed.Do(func() {
		result, message := EvictionFailed, "an eviction failed."
		if late, ok := errors.AsType[*lateRefusal](err); ok {
			result, message = EvictionRefused, "an eviction was refused: "+late.Error()
		}
		r.d.policy.Reports.eviction(result)
		if r.backsOff {
			r.d.backoffs.start(r.pods, afterRefusal, message)
			klog.FromContext(ctx).Info("The preemptor backs off", "preemptor", klog.KObj(r.preemptor), "node", r.candidate.Name(), "result", result, "reason", err)
		}
		r.stop(err)
		r.cancel()
	})
}

// cancel releases the victims whose eviction has not started.
func (r *round) cancel() {
	if r.reservation != nil {
		r.reservation.Cancel()
	}
}

// A lateRefusal is a protection's no after the decision. Its text is fit for the preemptor's event.
type lateRefusal struct{ refusal }

func (r *round) refuse(ctx context.Context, h hold, victims []*v1.Pod) error {
	klog.FromContext(ctx).Info("Victims have become protected", "preemptor", klog.KObj(r.preemptor), "victims", klog.KObjSlice(victims), "protection", r.d.describe(h))
	return &lateRefusal{refusal{r.guard.reasons(h)}}
}

// checkBudgets reads the victims' PDBs from the API server, and returns them if they allow the
// eviction of all.
func (r *round) checkBudgets(ctx context.Context, victims ...*v1.Pod) (*ledger.Budgets, error) {
	var pdbs []*policyv1.PodDisruptionBudget
	read := map[string]bool{}
	for _, pod := range victims {
		if read[pod.Namespace] {
			continue
		}
		read[pod.Namespace] = true
		list, err := r.d.handle.ClientSet().PolicyV1().PodDisruptionBudgets(pod.Namespace).List(ctx, metav1.ListOptions{})
		if err != nil {
			return nil, fmt.Errorf("reading the PDBs of namespace %s: %w", pod.Namespace, err)
		}
		for i := range list.Items {
			pdbs = append(pdbs, &list.Items[i])
		}
	}
	live := r.reservation.Live(pdbs, victims)
	if exceeded := live.Tally().Try(victims); len(exceeded) > 0 {
		return nil, r.refuse(ctx, heldByBudgets(exceeded...), victims)
	}
	return live, nil
}

// checkRules returns a refusal if minRunTime or neverEvict protects any of the victims now.
func (r *round) checkRules(ctx context.Context, victims ...*v1.Pod) error {
	for _, pod := range victims {
		if rule, until := r.d.policy.protectsPod(pod, time.Now()); rule != noRule {
			var h hold
			h.add(rule, until)
			return r.refuse(ctx, h, []*v1.Pod{pod})
		}
	}
	return nil
}
