package decide

import (
	"context"
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"

	"example.com/preemption/kube/stable/ledger"
)

// remainders returns a round for each atomic group among the victims that has lost some pods but not
// all. Such a group holds nodes and does no work, so it is finished whatever has stopped this round,
// unless the rest is protected.
func (r *round) remainders(ctx context.Context) (rounds []*round) {
	groups := map[fwk.EntityKey][]*v1.Pod{}
	for _, victim := range slices.Concat(r.victims, slices.DeleteFunc(slices.Clone(r.guard.gone), running)) {
		if key, atomic := r.d.atomicGroupOf(victim); atomic {
			groups[key] = append(groups[key], victim)
		}
	}
	preempted := func(pod *v1.Pod) bool { return r.lost(pod) || !running(pod) && ledger.Preempted(pod) }
	for key, members := range groups {
		rest := slices.DeleteFunc(slices.Clone(members), func(pod *v1.Pod) bool { return !running(pod) || r.lost(pod) })
		if len(rest) == 0 || !slices.ContainsFunc(members, preempted) {
			continue
		}
		reservation, exceeded := r.d.evictions.ledger.Reserve(rest, r.guard.respects())
		if len(exceeded) > 0 {
			klog.FromContext(ctx).Info("A PDB protects the rest of a pod group", "group", klog.KRef(key.Namespace, key.Name))
			continue
		}
		r.d.siblings.recent.add(rest)
		next := r.d.newRound(r.guard, nil, rest, reservation)
		next.candidate, next.preemptor, next.evictedFor = r.candidate, r.preemptor, r.evictedFor
		rounds = append(rounds, next)
	}
	return rounds
}

func (r *round) noteBrokenGroup(evicted *v1.Pod) {
	if key, atomic := r.d.atomicGroupOf(evicted); atomic {
		r.broken.Store(key, true)
	}
}

// brokeGroupOf reports whether the round has evicted a pod of the victim's atomic group.
func (r *round) brokeGroupOf(victim *v1.Pod) bool {
	key, atomic := r.d.atomicGroupOf(victim)
	_, broken := r.broken.Load(key)
	return atomic && broken
}

// maxGroupDepth ends the walk through parents that form a cycle.
const maxGroupDepth = 16

// atomicGroupOf returns the outermost group of a pod that is only disrupted as a whole.
func (d *Decider) atomicGroupOf(pod *v1.Pod) (key fwk.EntityKey, atomic bool) {
	o, membership := &d.state.objects, pod.Spec.SchedulingGroup
	if o.groups == nil || membership == nil || membership.PodGroupName == nil {
		return key, false
	}
	group, err := o.groups.PodGroups(pod.Namespace).Get(*membership.PodGroupName)
	if err != nil {
		return key, false
	}
	if mode := group.Spec.DisruptionMode; mode != nil && mode.All != nil {
		key, atomic = fwk.PodGroupKey(group.Namespace, group.Name), true
	}
	parent := group.Spec.ParentCompositePodGroupName
	for depth := 0; parent != nil && o.composites != nil && depth < maxGroupDepth; depth++ {
		composite, err := o.composites.CompositePodGroups(pod.Namespace).Get(*parent)
		if err != nil {
			break
		}
		if mode := composite.Spec.DisruptionMode; mode != nil && mode.All != nil {
			key, atomic = fwk.CompositePodGroupKey(composite.Namespace, composite.Name), true
		}
		parent = composite.Spec.ParentCompositePodGroupName
	}
	return key, atomic
}
