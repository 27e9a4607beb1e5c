package decide

import (
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption"
	"example.com/preemption/kube/stable/ledger"
	"example.com/preemption/scheduler/internal/recent"
)

// recentVictims are the RecentVictims of [preemption.Evaluator]. A victim counts from its decision on,
// because the next preemptor of a burst is decided before the eviction is done.
type recentVictims struct{ victims recent.Victims }

// add keeps only what the library reads, and only of the pods that still run.
func (r *recentVictims) add(victims []*v1.Pod) {
	for _, pod := range victims {
		if running(pod) {
			r.victims.Add(&preemption.Pod{Namespace: pod.Namespace, Name: pod.Name, UID: string(pod.UID), Owner: ownerOf(pod)}, time.Now())
		}
	}
}

func (r *recentVictims) takeBack(victim *v1.Pod) { r.victims.TakeBack(string(victim.UID)) }

func (r *recentVictims) list() []*preemption.Pod { return r.victims.List(time.Now()) }

// isNewVictim reports whether no earlier preemption has taken the pod.
func (d *Decider) isNewVictim(pod *v1.Pod) bool {
	if terminating(pod) {
		return !ledger.Preempted(pod)
	}
	isPod := func(victim *preemption.Pod) bool { return victim.UID == string(pod.UID) }
	return !d.remembers() || !slices.ContainsFunc(d.siblings.recent.list(), isPod)
}
