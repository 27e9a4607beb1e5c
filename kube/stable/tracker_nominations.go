package stable

import (
	"example.com/preemption"
	"example.com/preemption/internal/library"
)

// A pod is nominated, and the next decision gives its quota to a more urgent pod. The event that reports the nomination may
// still be on its way. If it brought the nomination back, the limit rule would take that for a lowered limit, and both pods
// would start. So no report nominates a pod above a limit if this tracker's user decides for the pod.
//
// Another scheduler's nominations always count, because they are reported before their victims' deletions are.

// notingNominations calls decide, and notes the pods that it nominates.
func (t *Tracker) notingNominations(decide func()) {
	var changed []key
	library.Rules.WatchNominations(t.cluster, func(p *preemption.Pod, begins bool) {
		if _, isOwn := t.heldToLimits[podKey(p)]; isOwn || begins {
			changed = append(changed, podKey(p))
		}
	})
	defer library.Rules.WatchNominations(t.cluster, nil)
	decide()
	for _, k := range changed {
		if t.isPending(k) {
			t.heldToLimits[k] = !t.isNominatedAboveALimit(k)
		}
	}
}

func (t *Tracker) isNominatedAboveALimit(k key) bool {
	p := t.cluster.Pod(k.namespace, k.name)
	return p != nil && library.Rules.IsNominatedAboveALimit(t.cluster, p)
}
