// Package recent keeps the RecentVictims of [preemption.Evaluator]. The scheduler plugin and kubectl's
// simulation of it share this code, so that both forget a victim at the same time.
package recent

import (
	"slices"
	"sync"
	"time"

	"example.com/preemption"
)

// Period is how long a victim is remembered.
const Period = time.Hour

const maxVictims = 10_000

// Victims are those of the latest decisions. The zero value is empty, and safe for concurrent use.
type Victims struct {
	mu      sync.Mutex
	pods    []*preemption.Pod // the oldest first; a decision may be reading it, so no element is overwritten
	decided []time.Time       // for each of them
}

// Add remembers a victim from now on.
func (v *Victims) Add(victim *preemption.Pod, now time.Time) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.pods, v.decided = append(v.pods, victim), append(v.decided, now)
	v.trim(now)
}

// TakeBack undoes one Add of a pod that has not been evicted. Another decision may have added it too.
func (v *Victims) TakeBack(uid string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	for i, pod := range slices.Backward(v.pods) {
		if pod.UID == uid {
			v.pods, v.decided = slices.Concat(v.pods[:i], v.pods[i+1:]), slices.Delete(v.decided, i, i+1)
			return
		}
	}
}

// List returns the victims that are still remembered, the oldest first.
func (v *Victims) List(now time.Time) []*preemption.Pod {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.trim(now)
	return slices.Clip(v.pods)
}

func (v *Victims) trim(now time.Time) {
	for len(v.pods) > maxVictims || len(v.pods) > 0 && now.Sub(v.decided[0]) > Period {
		v.pods, v.decided = v.pods[1:], v.decided[1:]
	}
}
