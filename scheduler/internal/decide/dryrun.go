package decide

import (
	"context"
	"errors"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// askAdmission stops the round before its first eviction if admission would deny any of them. Otherwise
// a preemptor could go from node to node, and evict a bystander on each before it meets the denial.
// It doubles the requests, so it is done only while a denial is remembered.
func (r *round) askAdmission(ctx context.Context, victims []*v1.Pod) {
	if len(victims) < 2 || !r.d.failures.anyDenied() {
		return
	}
	r.d.handle.Parallelizer().Until(ctx, len(victims), func(i int) {
		// The real request deals with any other error.
		if err := r.dryRun(ctx, victims[i]); err != nil && denied(err) {
			r.d.failures.note(victims[i], err)
			r.stop(err)
		}
	}, r.d.evaluator.PluginName)
}

var errRecovered = errors.New("a victim that was passed over can be evicted again")

// askCheaperVictims stops the round unless the cheaper victims still fail, while its own would not. It asks
// about its own first, or an outage that ends between the requests would look like the others' fault.
func (r *round) askCheaperVictims(ctx context.Context, victims []*v1.Pod) {
	cheaper, began := r.cheaperVictims(victims), time.Now()
	if len(cheaper) == 0 || r.stopped.Err() != nil {
		return
	}
	if err := r.dryRun(ctx, victims[0]); err != nil && !apierrors.IsNotFound(err) {
		r.stop(err)
		if r.failedAt(err) {
			r.d.failures.note(victims[0], err)
		}
		return
	}
	// A request that takes much longer than that one still fails, and is not worth a webhook's whole timeout.
	ctx, cancel := context.WithTimeout(ctx, time.Since(began)+longestWithRoom)
	defer cancel()
	r.d.handle.Parallelizer().Until(ctx, len(cheaper), func(i int) {
		if err := r.dryRun(ctx, cheaper[i]); err == nil {
			r.d.failures.amend(func(x *failure) { x.pardoned = true }, cheaper[i])
		} else if !r.failedAt(err) {
			r.stop(err)
		}
	}, r.d.evaluator.PluginName)
	if slices.ContainsFunc(cheaper, func(pod *v1.Pod) bool { return r.d.failures.of(pod.UID).pardoned }) {
		r.stop(errRecovered)
	}
}

// cheaperVictims returns the failing pods that may be part of a better choice, if a dry run can judge them.
// Even a pod of a higher priority may be, if it is a spare replica.
func (r *round) cheaperVictims(victims []*v1.Pod) (cheaper []*v1.Pod) {
	if len(victims) == 0 {
		return nil
	}
	for uid := range r.guard.failing.Clone().Delete(uidsOf(victims)...) {
		if x := r.d.failures.of(uid); x.victim != nil && !x.misleads {
			cheaper = append(cheaper, x.victim)
		}
	}
	return cheaper
}

// dryRun tries the request that would remove the pod. A PDB's refusal is no error, because admission comes first.
func (r *round) dryRun(ctx context.Context, pod *v1.Pod) error {
	if r.d.binding(pod) { // it takes no request
		return nil
	}
	if len(r.cachedBudgets(pod)) == 1 {
		switch err := r.postEviction(ctx, pod, onlyDryRun(pod)); {
		case apierrors.HasStatusCause(err, policyv1.DisruptionBudgetCause):
			return nil
		case !r.notServed(ctx, err):
			return err
		}
	}
	return r.d.podsOnce(pod.Namespace).Delete(ctx, pod.Name, onlyDryRun(pod))
}

// onlyDryRun returns the options of a request that removes nothing. For an eviction they are in the body,
// so admission is not told of the dry run. Hence a webhook that lets all dry runs pass is still heard.
func onlyDryRun(pod *v1.Pod) metav1.DeleteOptions {
	return metav1.DeleteOptions{DryRun: []string{metav1.DryRunAll}, Preconditions: &metav1.Preconditions{UID: &pod.UID}}
}
