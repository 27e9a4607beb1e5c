package decide

import (
	"slices"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption"
)

const (
	recentTime = time.Hour
	maxRecent  = 10_000
)

// recentVictims are the RecentVictims of [preemption.Evaluator]. A victim counts from its decision on,
// because the next preemptor of a burst is decided before the eviction is done.
type recentVictims struct {
	mu      sync.Mutex
	pods    []*preemption.Pod // the oldest first; a decision may be reading it, so no element is overwritten
	decided []time.Time       // for each of them
}

// add keeps only what the library reads, and only of the pods that still run.
func (r *recentVictims) add(victims []*v1.Pod) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, pod := range victims {
		if running(pod) {
			r.pods = append(r.pods, &preemption.Pod{Namespace: pod.Namespace, Name: pod.Name, UID: string(pod.UID), Owner: ownerOf(pod)})
			r.decided = append(r.decided, time.Now())
		}
	}
	r.trim()
}

// takeBack undoes one add of a pod that has not been evicted. Another round may have added it too.
func (r *recentVictims) takeBack(victim *v1.Pod) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i, pod := range slices.Backward(r.pods) {
		if pod.UID == string(victim.UID) {
			r.pods, r.decided = slices.Concat(r.pods[:i], r.pods[i+1:]), slices.Delete(r.decided, i, i+1)
			return
		}
	}
}

func (r *recentVictims) list() []*preemption.Pod {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.trim()
	return slices.Clip(r.pods)
}

func (r *recentVictims) trim() {
	for len(r.pods) > maxRecent || len(r.pods) > 0 && time.Since(r.decided[0]) > recentTime {
		r.pods, r.decided = r.pods[1:], r.decided[1:]
	}
}
