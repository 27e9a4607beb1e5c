package combinations

import (
	"testing"
	"time"

	"example.com/preemption"
)

var noon = time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)

// roomOnItsWay has a terminating pod on one node and a running borrower on the other.
func roomOnItsWay(terminating *preemption.Pod) state {
	return state{
		Nodes: machines("a1", "a2"), Queues: list(queue("ads", gpus(16)), queue("lab", nil)),
		Pods: list(terminating, pod("borrower", "lab", "a2", 100, gpus(8))),
	}
}

func TestWaitsForAnEvictedPodOfAnyPriority(t *testing.T) {
	for _, priority := range list[int32](100, 1000, 2_000_000_000) {
		c := cluster(t, roomOnItsWay(evicted(pod("leaving", "ads", "a1", priority, gpus(8)))))
		train := pod("train", "ads", "", 100, gpus(8))
		wantDeleted(t, askEveryWay(t, byDefault, c, train))
		wantDeleted(t, askPlanners(t, byDefault, c, gang("job", 100, pods(2, "job", "ads", "", 100, gpus(4))...)))

		commit(t, c, train)
		want(t, "the next cycle", askPod(t, byDefault, c, train).Outcome, preemption.OutcomeWaiting)
	}
}

// Why a pod terminates makes no difference, and neither does its priority.
func TestAnybodyMayWaitForADeletedPod(t *testing.T) {
	for _, priority := range list[int32](100, 200, 2_000_000_000) {
		c := cluster(t, roomOnItsWay(deleted(time.Minute, pod("deleted", "ads", "a1", priority, gpus(8)))))
		wantDeleted(t, askEveryWay(t, sparingStuck, c, pod("train", "ads", "", 100, gpus(8))))
		c = cluster(t, roomOnItsWay(deleted(-time.Hour, pod("stuck", "ads", "a1", priority, gpus(8)))))
		wantDeleted(t, askEveryWay(t, sparingStuck, c, pod("train", "ads", "", 100, gpus(8))), "borrower")
	}
}

func TestSpareStuckEndsTheWaitOnlyForAnOverduePod(t *testing.T) {
	leaving := evicted(pod("leaving", "ads", "a1", 100, gpus(8)))
	leaving.TerminatesAt = noon
	c, train := cluster(t, roomOnItsWay(leaving)), pod("train", "ads", "", 100, gpus(8))
	after := func(d time.Duration) preemption.Evaluator {
		return preemption.Evaluator{Eligible: preemption.SpareStuck(noon.Add(d), 2*time.Minute)}
	}
	wantDeleted(t, askEveryWay(t, after(2*time.Minute), c, train))
	commit(t, c, train)
	want(t, "in time", askPod(t, after(2*time.Minute), c, train).Outcome, preemption.OutcomeWaiting)
	wantDeleted(t, askEveryWay(t, after(2*time.Minute+time.Second), c, train), "borrower")

	unknown := cluster(t, roomOnItsWay(evicted(pod("leaving", "ads", "a1", 100, gpus(8)))))
	wantDeleted(t, askEveryWay(t, after(time.Hour), unknown, train))
}

func TestMinRunTimeWaitsForAYoungPodThatIsTerminating(t *testing.T) {
	young := pod("young", "lab", "a1", 0, gpus(8))
	young.Start, young.Termination = noon.Add(-time.Minute), preemption.TerminatingOther
	e := preemption.Evaluator{Eligible: preemption.MinRunTime(noon, time.Hour)}
	wantDeleted(t, askEveryWay(t, e, cluster(t, roomOnItsWay(young)), pod("train", "ads", "", 0, gpus(8))))
}
