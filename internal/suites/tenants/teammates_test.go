package tenants

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
)

// besideUrgent has a pod of 6 GPUs on n0, and its lower teammates on n1. Ads is guaranteed 8 GPUs, so the rank rule protects
// that pod unless the teammates that cannot be evicted hold more than 2.
func besideUrgent(t *testing.T, teammates ...*preemption.Pod) *preemption.Cluster {
	return cluster(t, nodes(6, 8), teams(8, 8), append(teammates, pod("urgent", "ads", 1000, 6, "n0"))...)
}

func teammate(name string, priority int32, gpus int64) *preemption.Pod {
	return pod(name, "ads", priority, gpus, "n1")
}

// One PDB covers all teammates.
func TestTheLowestTeammatesUseUpAPDB(t *testing.T) {
	type pods = []*preemption.Pod
	job := func(a, b int64) pods { return pods{in("job", teammate("a", 0, a)), in("job", teammate("b", 0, b))} }
	withoutUID := func(p *preemption.Pod) *preemption.Pod {
		p.UID = ""
		return p
	}
	for name, x := range map[string]struct {
		teammates pods
		allowed   int32
		protects  bool
	}{
		"the large one is lower":                 {pods{teammate("a", 1, 1), teammate("b", 0, 3)}, 1, true},
		"the small one is lower":                 {pods{teammate("a", 1, 3), teammate("b", 0, 1)}, 1, false},
		"the large one is the first by UID":      {pods{teammate("b", 0, 1), teammate("a", 0, 3)}, 1, true},
		"the small one is the first by UID":      {pods{teammate("b", 0, 3), teammate("a", 0, 1)}, 1, false},
		"without UIDs the name decides":          {pods{withoutUID(teammate("b", 0, 1)), withoutUID(teammate("a", 0, 3))}, 1, true},
		"a whole group may go":                   {job(2, 1), 2, true},
		"half a group may not":                   {job(2, 1), 1, false},
		"a group that stays uses up no eviction": {append(job(1, 1), teammate("c", 1, 1)), 1, true},
		"a terminating pod uses up none":         {pods{deleted(time.Minute, teammate("a", 0, 1)), teammate("b", 1, 3)}, 1, true},
	} {
		t.Run(name, func(t *testing.T) {
			c := besideUrgent(t, x.teammates...)
			var all []string
			for _, p := range x.teammates {
				all = append(all, p.Name)
			}
			protect(t, c, x.allowed, all...)
			wantRankRule(t, respectingPDBs, c, x.protects)
		})
	}
}

// A job has the workers a and b, of 2 GPUs each. If one of them cannot be evicted, the other can only if the job is elastic.
func TestAProtectedWorkerKeepsItsWholeJobUnlessThatIsElastic(t *testing.T) {
	for _, isElastic := range []bool{false, true} {
		c := besideUrgent(t, in("job", teammate("a", 0, 2)), in("job", teammate("b", 0, 2)))
		if isElastic {
			elastic(t, c, "job")
		}
		wantRankRule(t, sparing("b"), c, isElastic)
		protect(t, c, 0, "a")
		protect(t, c, 1, "b")
		wantRankRule(t, respectingPDBs, c, isElastic)
	}
}

func TestALowWorkerCountsAtThePriorityOfItsLauncher(t *testing.T) {
	for launcher, protects := range map[int32]bool{999: true, 1000: false} {
		wantRankRule(t, byDefault, besideUrgent(t, in("job", teammate("launcher", launcher, 0)), in("job", teammate("worker", 0, 3))), protects)
	}
}

// Nobody may evict an atomic group that has pods in two queues.
func TestATeammateCountsIfItsGroupReachesIntoAnotherTeam(t *testing.T) {
	for team, protects := range map[string]bool{"ads": true, "web": false} {
		c := besideUrgent(t, in("a", teammate("a", 0, 3)), in("b", pod("b", team, 0, 1, "n1")))
		check(t, c.SetCompositePodGroup(&preemption.CompositePodGroup{Name: "both", DisruptionMode: preemption.DisruptAll}))
		for _, name := range []string{"a", "b"} {
			check(t, c.SetPodGroup(&preemption.PodGroup{Name: name, Parent: "both", DisruptionMode: preemption.DisruptAll}))
		}
		wantRankRule(t, byDefault, c, protects)
	}
}

// Each of ten teams fills its guarantee and a node with an urgent pod, and has a small pod on the last node. Only one small pod
// cannot be evicted. Pods that are pending or gone do not count.
func TestAProtectedTeammateIsFoundAmongManyTeams(t *testing.T) {
	queues := teams(0, 17)
	pods := []*preemption.Pod{pod("gone", "ads", 0, 1, "n10")}
	for i := range 10 {
		team := fmt.Sprint(i)
		queues = append(queues, &preemption.Queue{Name: team, Guarantee: preemption.Resources{gpu: 16}})
		pods = append(pods, pod("urgent-"+team, team, 1000, 16, "n"+team), pod("small-"+team, team, 0, 1, "n10"), pod("pending-"+team, team, 0, 1, ""))
	}
	c := cluster(t, nodes(append(slices.Repeat([]int64{16}, 10), 11)...), queues, pods...)
	check(t, c.RemovePod("", "gone"))
	for i := range 10 {
		wantAloneAndAsGang(t, sparing(fmt.Sprint("small-", i)), c, pod("new", "web", 0, 16, ""), fmt.Sprint("urgent-", i), "")
	}
	wantAloneAndAsGang(t, sparing("pending-9"), c, pod("new", "web", 0, 16, ""), "", "")

	// A parent's limit costs a second victim, which is looked for only after all these teams.
	check(t, c.SetQueue(&preemption.Queue{Name: "org", Limit: preemption.Resources{gpu: 16}}))
	check(t, c.SetQueue(queue("web", "org", 17)))
	check(t, c.AddPod(pod("own", "web", -1, 1, "n10")))
	wantAloneAndAsGang(t, sparing("small-9"), c, pod("new", "web", 0, 16, ""), "own urgent-9", "")
}
