package combinations

import (
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/simulate"
	"github.com/google/go-cmp/cmp"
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
		custom.AsKubeScheduler, queued.Queues = false, list(queue("unused", nil))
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
	s.AsKubeScheduler = false
	wantDeleted(t, askEveryWay(t, byDefault, cluster(t, s), pod("low", "", "", -5, gpus(8))), "job")
}

func TestGroupsRaiseTheirPodsOnlyWhileThereAreTenants(t *testing.T) {
	c, equal := cluster(t, asKubeScheduler(raisedJob(preemption.DisruptSingle, 100, 0))), pod("equal", "", "", 50, gpus(8))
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
		s := state{Nodes: machines("a1", "a2"), PodGroups: list(group("job", 0))}
		s.Pods = slices.Repeat(list(running), preemptions)
		w.Cluster, w.Gangs = cluster(t, s), list(gang("job", 100, pods(2, "job", "", "", 0, gpus(8))...))
		want(t, "preemptions", len(settle(t, w).Preemptions), preemptions)
	}
}

func TestCommitGroupRaisesOnlyThePriorityOfAGroup(t *testing.T) {
	job := func(priority int32) []*preemption.PodGroup {
		return list(&preemption.PodGroup{Namespace: "ns", Name: "job", DisruptionMode: preemption.DisruptAll, Parent: "all", Priority: priority})
	}
	for _, row := range []struct {
		name                     string
		before, after            []*preemption.PodGroup
		ofGang, ofMember         int32
		plain, refused, nameless bool
	}{
		{name: "a lower group", before: job(10), ofGang: 100, after: job(100)},
		{name: "a higher group", before: job(200), ofGang: 100, after: job(200)},
		{name: "a group without a priority", before: job(0), ofGang: -5, ofMember: -10, after: job(-5)},
		{name: "its member does not need one", before: job(0), ofGang: -5, ofMember: -5, after: job(0)},
		{name: "a missing group", ofGang: 100, after: list(&preemption.PodGroup{Namespace: "ns", Name: "job", Priority: 100})},
		{name: "its member does not need it", ofGang: 100, ofMember: 100},
		{name: "its member names none", ofGang: 100, nameless: true},
		{name: "as kube-scheduler", before: job(10), ofGang: 100, plain: true, after: job(10)},
		{name: "a refused gang", before: job(10), ofGang: 100, refused: true, after: job(10)},
	} {
		t.Run(row.name, func(t *testing.T) {
			c := cluster(t, state{AsKubeScheduler: row.plain, Nodes: machines("a"), PodGroups: row.before})
			g := gang("job", row.ofGang, pod("member", "", "", row.ofMember, gpus(8)))
			if row.refused {
				g.Members[0].Requests = gpus(9)
			}
			if row.nameless {
				g.Members[0].Group = ""
			}
			commitGang(t, c, askGang(t, byDefault, c, g, nil))
			if got := c.State().PodGroups; !slices.EqualFunc(got, row.after, func(a, b *preemption.PodGroup) bool { return *a == *b }) {
				t.Errorf("the groups differ (-want +got):\n%s", cmp.Diff(row.after, got))
			}
		})
	}
}

// The nominee's own priority is below the member's, so only its group lets it keep the node.
func TestPlacerSeesTheGroupPriorityOfANominee(t *testing.T) {
	for groupPriority, placed := range map[int32]bool{0: true, 100: false} {
		s := raisedJob(preemption.DisruptAll, groupPriority, 0)
		s.AsKubeScheduler, s.Pods[0].NodeName, s.Pods[0].NominatedNode = false, "", "a1"
		nodes, err := preemption.FirstNode(preemption.DefaultFilters()...)(t.Context(), cluster(t, s), gang("new", 50, pod("new", "", "", 50, gpus(8))))
		if err != nil || (nodes[0] != nil) != placed {
			t.Errorf("beside a group of priority %d the nodes are %v and the error is %v", groupPriority, nodes, err)
		}
	}
}
