package plugin

import (
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption/scheduler/internal/decide"
)

// wrongClocks say how far the API server's clock is ahead of the scheduler's.
var wrongClocks = []time.Duration{0, 5 * time.Minute, -5 * time.Minute, 6 * time.Hour, -6 * time.Hour}

// deletedAt gives a terminating pod 30 seconds of grace from that time.
func deletedAt(at time.Time, p *v1.Pod) *v1.Pod {
	p.DeletionTimestamp.Time, p.DeletionGracePeriodSeconds = at.Add(30*time.Second), new(int64(30))
	return p
}

func TestAVictimIsStuckByTheSchedulersClock(t *testing.T) {
	for _, ahead := range wrongClocks {
		t.Run(ahead.String(), func(t *testing.T) {
			eachPreemptor(t, twoWays, func(t *testing.T, s setup, path string) {
				synctest.Test(t, func(t *testing.T) {
					b, a := newPolicyBench(t, s), nominatedTo("n1", urgent("a"))
					b.replacePods(s.nodes, deletedAt(time.Now().Add(ahead), preempted(s.pods[0].DeepCopy())), s.pods[1])
					b.wantDeleted(path, a)
					time.Sleep(29*time.Second + decide.Overdue)
					b.wantDeleted(path, a)
					time.Sleep(2 * time.Second)
					b.wantActivated("a")
					b.wantDeleted(path, a, "batch")
				})
			})
		})
	}
}

func TestAWaitIsTimedByTheSchedulersClock(t *testing.T) {
	for _, ahead := range wrongClocks {
		inVirtualTime(t, ahead.String(), func(t *testing.T) {
			s := rollout()
			s.nodes, s.pods = s.nodes[:2], []*v1.Pod{s.pods[0], deletedAt(time.Now().Add(ahead), s.pods[1])}
			b, p := newPolicyBench(t, s), urgent("new")
			b.wantWaits(p, "n2")
			time.Sleep(39 * time.Second)
			b.wantWaits(p, "n2")
			time.Sleep(2 * time.Second)
			b.wantActivated("new")
			b.wantEvicts(p, "n1", "batch")
		})
	}
}
