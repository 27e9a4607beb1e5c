package decide

import (
	"context"
	"fmt"
	"time"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/klog/v2"

	"example.com/preemption/kube/stable/ledger"
)

// checkAll checks the protection of all victims before the first is evicted.
func (r *round) checkAll(ctx context.Context, victims []*v1.Pod) error {
	if !r.guard.protects() {
		return nil
	}
	var latest []*v1.Pod
	for _, victim := range victims {
		if pod := r.d.latest(victim); pod != nil && running(pod) {
			latest = append(latest, pod)
		}
	}
	err := r.checkRules(ctx, latest...)
	if err == nil && r.guard.respects() {
		r.live, err = r.checkBudgets(ctx, latest...)
	}
	return err
}

// A lateRefusal is a protection's no after the decision. Its text is fit for the preemptor's event.
type lateRefusal struct{ refusal }

func (r *round) refuse(ctx context.Context, h hold, victims []*v1.Pod) error {
	klog.FromContext(ctx).Info("Victims have become protected", "preemptor", klog.KObj(r.preemptor), "victims", klog.KObjSlice(victims), "protection", r.d.describe(h))
	return &lateRefusal{refusal{reasons: r.guard.reasons(h)}}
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
