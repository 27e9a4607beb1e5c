package wholecycle

import (
	"context"
	"testing"
	"time"

	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler"
	"k8s.io/kubernetes/pkg/scheduler/framework"

	"example.com/preemption/internal/testkit/groupcycle"
)

// Virtual time passes only when all goroutines are idle, so a pause of any length lets the others finish their work.
const (
	settle = 100 * time.Millisecond

	// cyclePause is longer than the longest back-off of the scheduler's queue. That is ten seconds times the square root of
	// the number of members.
	cyclePause = 40 * time.Second

	// restTime has room for a cycle that is under way, a back-off, and two more cycles. If those change nothing, the
	// scheduler has done what it can.
	restTime = 4*cyclePause + 2*time.Second
)

// playGroup runs kube-scheduler until the world is at rest. Victims terminate only when the scheduler has done what it can.
func playGroup(t *testing.T, w *groupcycle.World, ranker zoneRanker) groupcycle.Answer {
	api := newGroupServer(t, w)
	ctx, s, stop := newScheduler(t, api.apiServer, ranker)
	defer stop()
	removeRaces(s)
	api.create(objectsBesidesPods(w)...)
	time.Sleep(settle)
	api.create(pods(w)...)
	time.Sleep(settle)
	go s.Run(ctx)
	time.Sleep(time.Second / 2) // so that no look at the cluster falls on the instant of a cycle

	for range groupcycle.MaxCycles {
		before := api.answer()
		time.Sleep(restTime)
		if !api.answer().Equal(before) {
			continue
		}
		gone := api.terminateVictims()
		if gone == 0 {
			return before
		}
	}
	t.Fatalf("the world is not at rest after %d cycles", groupcycle.MaxCycles)
	return groupcycle.Answer{}
}

// removeRaces makes the scheduler pause, so that its evictions are done before the group is queued again, and so that
// each cycle sees all that has happened before it.
func removeRaces(s *scheduler.Scheduler) {
	handleFailure, next := s.FailureHandler, s.NextEntity
	s.FailureHandler = func(
		ctx context.Context, f framework.Framework, p *framework.QueuedPodInfo, status *fwk.Status, to *fwk.NominatingInfo, start time.Time,
	) {
		time.Sleep(time.Millisecond)
		handleFailure(ctx, f, p, status, to, start)
	}
	s.NextEntity = func(logger klog.Logger) (framework.QueuedEntityInfo, error) {
		time.Sleep(settle)
		entity, err := next(logger)
		if _, isSinglePod := entity.(*framework.QueuedPodInfo); !isSinglePod { // restTime has no room for the nominees' pauses
			time.Sleep(cyclePause)
		}
		return entity, err
	}
}
