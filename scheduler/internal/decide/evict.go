package decide

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	corev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/klog/v2"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"

	"example.com/preemption/kube/stable/ledger"
)

// conflicts bounds how often a victim that keeps changing is read and checked again.
const conflicts = 5

// checked evicts a victim unless it is protected. A request can wait for seconds in the client, so
// each one names the version of the pod that was checked.
func (r *round) checked(ctx context.Context, victim *v1.Pod) (ledger.Outcome, error) {
	pod := r.d.latest(victim)
	if pod == nil {
		return ledger.Evicted, nil
	}
	if r.d.binding(pod) {
		if err := r.checkRules(ctx, pod); err != nil {
			r.stop(err)
			return ledger.Stayed, err
		}
		return r.asUpstream(ctx, victim) // it stops the binding
	}
	for try := 1; pod.DeletionTimestamp == nil; try++ {
		err := r.remove(ctx, pod, try > 1)
		if err == nil {
			r.announce(ctx, pod)
			break
		}
		if apierrors.IsNotFound(err) && r.gone(ctx, pod) {
			break
		}
		if !outdated(err) || try == conflicts {
			r.stop(err)
			return r.afterFailure(ctx, pod, err), err
		}
		latest, outcome := r.readBack(ctx, pod)
		if outcome == ledger.Unknown {
			r.stop(err)
			return outcome, err
		}
		if outcome == ledger.Evicted {
			break
		}
		pod = latest
	}
	return ledger.Evicted, nil
}

// outdated reports whether a request has failed only because the pod has changed.
func outdated(err error) bool { return apierrors.IsConflict(err) && !denied(err) }

func (r *round) gone(ctx context.Context, pod *v1.Pod) bool {
	_, outcome := r.readBack(ctx, pod)
	return outcome == ledger.Evicted
}

// remove makes one attempt. A pod under one PDB goes through the Eviction API, which the API server
// serializes with drains. Any other is marked and deleted, if its live PDBs allow that.
func (r *round) remove(ctx context.Context, pod *v1.Pod, changed bool) error {
	if err := r.checkRules(ctx, pod); err != nil {
		return err
	}
	if !r.guard.respects() {
		return r.markAndDelete(ctx, pod, false)
	}
	budgets := matching(r.live, pod)
	if changed || len(r.cachedBudgets(pod)) > len(budgets) {
		live, err := r.checkBudgets(ctx, pod)
		if err != nil {
			return err
		}
		budgets = matching(live, pod)
	}
	if len(budgets) == 1 {
		if evicted, err := r.askEvictionAPI(ctx, pod, budgets[0]); evicted || err != nil {
			return err
		}
	}
	return r.markAndDelete(ctx, pod, len(budgets) > 0)
}

// askEvictionAPI evicts a pod under one PDB. Where that API would do harm, it is only asked in a dry
// run, so that admission is still heard. Without an error a pod that is not evicted may be deleted.
func (r *round) askEvictionAPI(ctx context.Context, pod *v1.Pod, budget *ledger.Budget) (evicted bool, err error) {
	if r.reservation.Admitted(pod) && budget.Granted(pod) { // admission has agreed a moment ago
		return false, nil
	}
	// The API would charge the PDB a second time, or refuse because of the first charge.
	paid := budget.GrantedTo(pod)
	// For an unready pod the API ignores the version in the request, and so a label that has just come.
	unversioned := r.d.policy.NeverEvict != nil && pod.Status.Phase != v1.PodPending && !podutil.IsPodReady(pod)
	dryRun, options := paid || unversioned, onlyVersion(pod)
	if dryRun {
		options = onlyDryRun(pod)
	}
	evicting, release := untilAnswered(ctx)
	defer release()
	err = r.postEviction(evicting, pod, options)
	byBudget := apierrors.HasStatusCause(err, policyv1.DisruptionBudgetCause) // admission comes before that
	switch {
	case r.notServed(ctx, err), paid && byBudget:
		return false, nil
	case byBudget:
		return false, r.refuse(ctx, heldByBudgets(budget), []*v1.Pod{pod})
	case dryRun:
		return false, err
	case err == nil:
		r.restoreCondition(ctx, pod)
	case outdated(err):
		// The conflict may also have been about the PDB. Then that does not list the pod, and Admit has no effect.
		r.reservation.Admit(pod)
	}
	return err == nil, err
}

// cachedBudgets returns the PDBs over a pod that the informer has.
func (r *round) cachedBudgets(pod *v1.Pod) []*ledger.Budget {
	if !r.guard.respects() {
		return nil
	}
	return matching(r.d.evictions.ledger.Budgets(), pod)
}

func (r *round) postEviction(ctx context.Context, pod *v1.Pod, options metav1.DeleteOptions) error {
	return r.d.podsOnce(pod.Namespace).EvictV1(ctx, &policyv1.Eviction{
		Namespace: pod.Namespace, Name: pod.Name,
		DeleteOptions: &options,
	})
}

// notServed reports whether the Eviction API has failed because it cannot serve this scheduler or pod.
func (r *round) notServed(ctx context.Context, err error) bool {
	// Only the text tells a missing permission from an admission webhook's no, which has to hold.
	if apierrors.IsForbidden(err) && strings.Contains(err.Error(), `cannot create resource "pods/eviction"`) {
		r.d.warnOfRoles.Do(func() {
			klog.FromContext(ctx).Error(err, "Victims under PDBs are deleted instead of evicted, so a concurrent drain can break a PDB. Allow the scheduler to create pods/eviction")
		})
		return true
	}
	return apierrors.HasStatusCause(err, v1.NamespaceTerminatingCause)
}

func (r *round) markAndDelete(ctx context.Context, pod *v1.Pod, underBudget bool) (err error) {
	if !ledger.Preempted(pod) || evictedFor(pod) != r.evictedFor { // a leader may have ended between its two requests
		marking, release := untilAnswered(ctx)
		defer release()
		if pod, err = r.setCondition(marking, r.d.podsOnce(pod.Namespace), pod, pod.ResourceVersion, v1.ConditionTrue); err != nil {
			return err
		}
	}
	if underBudget || len(r.cachedBudgets(pod)) > 0 {
		if _, err := r.checkBudgets(ctx, pod); err != nil {
			return err
		}
	}
	ctx, release := untilAnswered(ctx)
	defer release()
	return r.d.podsOnce(pod.Namespace).Delete(ctx, pod.Name, onlyVersion(pod))
}

func onlyVersion(pod *v1.Pod) metav1.DeleteOptions {
	return metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &pod.UID, ResourceVersion: &pod.ResourceVersion}}
}

// afterFailure finds out what became of a victim, since a failed request may have been carried out,
// and leaves preemption's condition on it only if it was.
func (r *round) afterFailure(ctx context.Context, pod *v1.Pod, cause error) ledger.Outcome {
	_, refused := errors.AsType[*lateRefusal](cause)
	latest, outcome := r.readBack(ctx, pod)
	switch {
	case outcome == ledger.Stayed && ledger.Preempted(latest):
		ctx, cancel := detached(ctx)
		defer cancel()
		if _, err := r.setCondition(ctx, r.d.pods(pod.Namespace), latest, latest.ResourceVersion, v1.ConditionFalse); err != nil {
			klog.FromContext(ctx).V(2).Info("A pod that was not evicted keeps preemption's condition", "pod", klog.KObj(pod), "err", err)
		}
	case outcome == ledger.Evicted && !refused && latest != nil && slices.ContainsFunc(latest.Status.Conditions, disrupted):
		r.restoreCondition(ctx, latest)
		r.announce(ctx, latest)
	}
	unanswered := errors.Is(cause, context.Canceled) || errors.Is(cause, context.DeadlineExceeded)
	if outcome == ledger.Stayed && unanswered { // the API server may still be at it
		return ledger.Unknown
	}
	return outcome
}

func disrupted(c v1.PodCondition) bool {
	return c.Type == v1.DisruptionTarget && c.Status == v1.ConditionTrue
}

// restoreCondition replaces the Eviction API's reason with preemption's, by which a preemptor knows
// to wait for the pod.
func (r *round) restoreCondition(ctx context.Context, pod *v1.Pod) {
	ctx, cancel := detached(ctx)
	defer cancel()
	if _, err := r.setCondition(ctx, r.d.pods(pod.Namespace), pod, "", v1.ConditionTrue); err != nil && !apierrors.IsNotFound(err) {
		klog.FromContext(ctx).Info("An evicted pod lacks preemption's condition", "pod", klog.KObj(pod), "err", err)
	}
}

// setCondition writes kube-scheduler's condition to this very pod, in that version unless it is "".
func (r *round) setCondition(ctx context.Context, pods corev1.PodInterface, pod *v1.Pod, version string,
	status v1.ConditionStatus) (*v1.Pod, error) {
	type conditions struct {
		Conditions []v1.PodCondition `json:"conditions"`
	}
	patch, err := json.Marshal(struct {
		Metadata metav1.ObjectMeta `json:"metadata"`
		Status   conditions        `json:"status"`
	}{metav1.ObjectMeta{UID: pod.UID, ResourceVersion: version}, conditions{[]v1.PodCondition{{
		Type: v1.DisruptionTarget, Status: status, Reason: v1.PodReasonPreemptionByScheduler, LastTransitionTime: metav1.Now(),
		ObservedGeneration: podutil.CalculatePodConditionObservedGeneration(&pod.Status, pod.Generation, v1.DisruptionTarget),
		Message:            fmt.Sprintf("%s: preempting to accommodate a higher priority %s", r.signed().SchedulerName(), r.preemptor.Type()),
	}}}})
	if err != nil {
		return nil, err
	}
	return pods.Patch(ctx, pod.Name, types.StrategicMergePatchType, patch, metav1.PatchOptions{}, "status")
}

// announce records kube-scheduler's event, whose form tools read.
func (r *round) announce(ctx context.Context, pod *v1.Pod) {
	r.d.policy.Reports.eviction(EvictionDone)
	logger := klog.FromContext(ctx)
	logger.V(2).Info("Evicted a victim", "preemptor", klog.KObj(r.preemptor), "victim", klog.KObj(pod), "node", r.candidate.Name())
	r.d.handle.EventRecorder().WithLogger(logger).Eventf(pod, r.preemptor.Obj(), v1.EventTypeNormal, "Preempted", "Preempting",
		"Preempted by %s %v on node %v", r.preemptor.Type(), r.preemptor.UID(), r.candidate.Name())
}

// readBack asks the API server what became of a pod, and returns the pod if it still exists.
func (r *round) readBack(ctx context.Context, pod *v1.Pod) (*v1.Pod, ledger.Outcome) {
	ctx, cancel := detached(ctx)
	defer cancel()
	latest, err := r.d.pods(pod.Namespace).Get(ctx, pod.Name, metav1.GetOptions{})
	switch {
	case apierrors.IsNotFound(err) || err == nil && latest.UID != pod.UID:
		return nil, ledger.Evicted
	case err != nil:
		return nil, ledger.Unknown
	case latest.DeletionTimestamp != nil:
		return latest, ledger.Evicted
	}
	return latest, ledger.Stayed
}

// detached returns a context for a request that has to be made although the round has stopped.
func detached(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithoutCancel(ctx), ledger.Doubt)
}
