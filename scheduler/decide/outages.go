package decide

import (
	"math"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"

	"example.com/preemption"
	"example.com/preemption/kube/stable"
)

// The library applies SpareLastReplicas within one decision. This file applies it between two: when a
// preemption is resumed or may move, and when a shadow policy is compared with kube-scheduler's choice.

// A harm has the highest priorities at which victims are no spare replicas.
type harm struct {
	outage   int64 // of a pod without an owner, or a replica whose workload loses all
	notSpare int64 // of those, and of any other pod that is no replica
}

// avoids reports whether only spare replicas are evicted from the priority of the other's outage upwards.
func (h harm) avoids(other harm) bool { return h.notSpare < other.outage }

// spares reports whether a choice avoids the other's outage within the limits of the rule.
func (c cost) spares(other cost) bool {
	return c.harm.avoids(other.harm) && c.violations <= other.violations && c.priority <= other.priority && c.victims <= 2*other.victims
}

// harmBy reads the informer, so it may be called outside the scheduling cycle. Without the rule, all victims
// do the same harm.
func (d *Decider) harmBy(victims []*v1.Pod) harm {
	if !d.policy.SpareLastReplicas {
		return harm{}
	}
	lost := sets.New[types.UID]()
	for _, pod := range d.siblings.recent.list() {
		lost.Insert(types.UID(pod.UID))
	}
	victims = slices.DeleteFunc(slices.Clone(victims), func(pod *v1.Pod) bool { return terminating(pod) || lost.Has(pod.UID) })
	lost.Insert(uidsOf(victims)...)

	h := harm{math.MinInt64, math.MinInt64}
	for _, pod := range victims {
		priority := int64(corev1helpers.PodPriority(pod))
		switch {
		case ownerOf(pod) == preemption.Owner{}, isReplica(pod) && !d.keepsReplica(pod, lost):
			h.outage, h.notSpare = max(h.outage, priority), max(h.notSpare, priority)
		case !isReplica(pod):
			h.notSpare = max(h.notSpare, priority)
		}
	}
	return h
}

// keepsReplica reports whether the victim's workload has a running replica that is not lost.
func (d *Decider) keepsReplica(victim *v1.Pod, lost sets.Set[types.UID]) bool {
	pods, _ := d.state.lister.Pods(victim.Namespace).List(labels.Everything()) // listers of informers do not fail
	owner := ownerOf(victim)
	return slices.ContainsFunc(pods, func(pod *v1.Pod) bool {
		return ownerOf(pod) == owner && isReplica(pod) && pod.Spec.NodeName != "" && running(pod) && !lost.Has(pod.UID)
	})
}

func ownerOf(pod *v1.Pod) preemption.Owner {
	if owner := metav1.GetControllerOfNoCopy(pod); owner != nil {
		return preemption.Owner{Kind: owner.Kind, Name: owner.Name}
	}
	return preemption.Owner{}
}

func isReplica(pod *v1.Pod) bool {
	owner := ownerOf(pod)
	return owner != preemption.Owner{} && !strings.HasSuffix(owner.Kind, "Job") && !stable.Pinned(pod)
}

// keepSparing returns the rest of the planned victims if a resumed decision would cause an outage that they
// avoid. Four spare replicas may replace two victims, but after one eviction three could not replace one.
func (a *attempt) keepSparing(e preemption.Evaluator, best *preemption.Result) (*preemption.Result, error) {
	planned := a.turn.preemptor.room
	if best.Outcome != preemption.OutcomePreempt || !planned.hasAny([]string{a.only}) {
		return best, nil
	}
	unplanned := func(pod *v1.Pod) bool { return planned.victims[pod.UID] == nil }
	restrict(&e, func(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
		return !slices.ContainsFunc(objectsOf(v.Pods), unplanned)
	})
	rest, err := e.Preempt(a.ctx, a.state.cluster, best.Preemptor)
	if err != nil {
		return nil, err
	}
	if rest.Outcome == preemption.OutcomePreempt && rest.Violations <= best.Violations &&
		a.harmBy(objectsOf(rest.Delete)).avoids(a.harmBy(objectsOf(best.Delete))) {
		return rest, nil
	}
	return best, nil
}
