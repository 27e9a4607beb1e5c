package combinations

import (
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/simulate"
)

// raisedJob has a group of priority 100 whose pod has priority 0, and a plain pod of priority 50.
func raisedJob(mode preemption.DisruptionMode, groupPriority, podPriority int32) state {
	job := &preemption.PodGroup{Namespace: "ns", Name: "job", DisruptionMode: mode, Priority: groupPriority}
	return state{
		Nodes: machines("a1", "a2"), PodGroups: list(job),
		Pods: append(inGroup("job", pod("job", "", "a1", podPriority, gpus(8))), pod("plain", "", "a2", 50, gpus(8))),
	}
}

func TestGroupRunsAtItsPriority(t *testing.T) {
	for _, mode := range list(preemption.DisruptAll, preemption.DisruptSingle) {
		custom, queued := raisedJob(mode, 100, 0), raisedJob(mode, 100, 0)
		custom.CustomGroups, queued.Queues = true, list(queue("unused", nil))
		for _, s := range list(custom, queued) {
			wantNoPlan(t, askEveryWay(t, byDefault, cluster(t, s), pod("equal", "", "", 50, gpus(8))))
			wantDeleted(t, askEveryWay(t, byDefault, cluster(t, s), pod("above", "", "", 100, gpus(8))), "plain")
		}

		// A preemptor that may evict either takes the plain pod, whose priority is the lower one.
		top := pod("top", "", "", 200, gpus(8))
		wantDeleted(t, askEveryWay(t, byDefault, cluster(t, queued), top), "plain")
		wantDeleted(t, askPlanners(t, byDefault, cluster(t, custom), gang("top", 200, top)), "plain")
	}
}

func TestGroupPriorityOfZeroRaisesNobody(t *testing.T) {
	s := raisedJob(preemption.DisruptAll, 0, -10)
	s.CustomGroups = true
	wantDeleted(t, askEveryWay(t, byDefault, cluster(t, s), pod("low", "", "", -5, gpus(8))), "job")
}

func TestGroupsRaiseTheirPodsOnlyWhileThereAreTenants(t *testing.T) {
	c, equal := cluster(t, raisedJob(preemption.DisruptSingle, 100, 0)), pod("equal", "", "", 50, gpus(8))
	wantDeleted(t, decide(t, c, equal), "job")
	if err := c.SetQueue(queue("unused", nil)); err != nil {
		t.Fatal(err)
	}
	wantNoPlan(t, decide(t, c, equal))
	wantNoPlan(t, decide(t, c.Clone(), equal))
	if err := c.RemoveQueue("unused"); err != nil {
		t.Fatal(err)
	}
	wantDeleted(t, decide(t, c, equal), "job")
}

func TestWorkersGoBeforeTheirRaisedLauncher(t *testing.T) {
	job := group("job", 1)
	job.Priority = 100
	launcher, worker := pod("launcher", "", "a1", 10, gpus(4)), pod("worker", "", "a1", 0, gpus(4))
	launcher.Start, worker.Start = noon, noon.Add(-time.Hour)
	c := cluster(t, state{Nodes: machines("a1"), PodGroups: list(job), Pods: inGroup("job", launcher, worker)})
	wantDeleted(t, askEveryWay(t, byDefault, c, pod("top", "", "", 200, gpus(4))), "worker")
}

// The gang has priority 100, and neither its pods nor its group say so. Whether it had to evict or fitted
// at once, a pod of priority 50 does not evict it.
func TestGangIsNotEvictedByALowerPriority(t *testing.T) {
	other := pod("other", "", "", 50, gpus(8))
	running := other.Clone()
	running.NodeName = "a2"
	for preemptions, w := range []simulate.World{
		{Arrivals: list(simulate.Arrival{At: time.Minute, Pod: other})},
		{},
	} {
		s := state{CustomGroups: true, Nodes: machines("a1", "a2"), PodGroups: list(group("job", 0))}
		s.Pods = slices.Repeat(list(running), preemptions)
		w.Cluster, w.Gangs = cluster(t, s), list(gang("job", 100, pods(2, "job", "", "", 0, gpus(8))...))
		want(t, "preemptions", len(settle(t, w).Preemptions), preemptions)
	}
}
