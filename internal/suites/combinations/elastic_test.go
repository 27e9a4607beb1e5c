package combinations

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/simulate"
)

// rayJob is an elastic group with a minimum of two. Its head has no GPU, and runs alone on a1.
func rayJob(guarantee int64, workers int) state {
	head := pod("head", "lab", "a1", 0, size(0, 90))
	head.Required = true
	return state{
		Nodes: machines("a1", "a2"), PodGroups: list(group("ray", 2)),
		Queues: list(queue("ads", gpus(8)), queue("lab", resources{gpu: guarantee})),
		Pods:   inGroup("ray", append(pods(workers, "worker", "lab", "a2", 0, size(2, 24)), head)...),
	}
}

func TestRequiredPodGoesOnlyWithItsGroup(t *testing.T) {
	train := pod("train", "ads", "", 100, size(8, 90))
	wantNoPlan(t, askEveryWay(t, byDefault, cluster(t, rayJob(4, 2)), train))
	wantDeleted(t, askEveryWay(t, byDefault, cluster(t, rayJob(0, 2)), train), "head", "worker", "worker")

	notElastic := rayJob(4, 2)
	notElastic.PodGroups[0] = &preemption.PodGroup{Namespace: "ns", Name: "ray"}
	wantDeleted(t, askEveryWay(t, byDefault, cluster(t, notElastic), train), "head")
}

func TestRequiredPodCountsTowardsTheMinimum(t *testing.T) {
	answers := askEveryWay(t, byDefault, cluster(t, rayJob(0, 4)), pod("train", "ads", "", 100, size(6, 72)))
	wantDeleted(t, answers, times(3, "worker")...)
}

// Only a dry run knows that the head is in the way, and no single pod of the group stands for it.
func TestCustomFilterEndsAGroupForItsRequiredPod(t *testing.T) {
	s := rayJob(0, 3)
	s.Nodes, s.Pods[3].NodeName, s.Pods[3].Requests = s.Nodes[1:], "a2", size(0, 1)
	avoidsHead := preemption.PodsFilter("AvoidsHead", true,
		func(_ *preemption.Pod, _ *preemption.Node, on []*preemption.Pod) preemption.Status {
			for _, p := range on {
				if p.Required {
					return preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"a head runs here"}}
				}
			}
			return preemption.Status{}
		})
	e := preemption.Evaluator{Filters: append(preemption.DefaultFilters(), avoidsHead)}
	answers := askEveryWay(t, e, cluster(t, s), pod("train", "ads", "", 100, gpus(1)))
	wantDeleted(t, answers, "head", "worker", "worker", "worker")
}

func TestCommitKeepsTheRequiredPodOfAGroupThatHasGrown(t *testing.T) {
	c := cluster(t, rayJob(0, 2))
	r := askPod(t, byDefault, c, pod("train", "ads", "", 100, size(8, 90)))
	for _, p := range inGroup("ray", pods(2, "late", "lab", "a2", 0, gpus(1))...) {
		if err := c.AddPod(p); err != nil {
			t.Fatal(err)
		}
	}
	if err := c.Commit(r); !errors.Is(err, preemption.ErrStale) {
		t.Errorf("got %v, want ErrStale", err)
	}
}

func TestSimulationKeepsAGangsRequiredMember(t *testing.T) {
	s := rayJob(4, 0)
	s.Pods = nil
	job := gang("ray", 0, append(list(pod("head", "lab", "", 0, size(0, 90))),
		pods(2, "worker", "lab", "", 0, size(2, 24))...)...)
	job.MinCount, job.Required = 2, 1
	r := settle(t, simulate.World{
		Cluster: cluster(t, s), Gangs: list(job),
		Arrivals: list(simulate.Arrival{At: time.Minute, Pod: pod("train", "ads", "", 100, size(8, 90))}),
	})
	want(t, "preemptions", len(r.Preemptions), 0)
}

func startedAgo(age time.Duration, all []*preemption.Pod) []*preemption.Pod {
	for _, p := range all {
		p.Start = noon.Add(-age)
	}
	return all
}

func TestYoungWorkerDoesNotKeepAnOldJobFromEnding(t *testing.T) {
	e := preemption.Evaluator{Eligible: preemption.MinRunTime(noon, time.Hour)}
	withOldPods := func(old int) *preemption.Cluster {
		s := state{
			Nodes: machines("a1"), PodGroups: list(group("job", 2)),
			Queues: list(queue("ads", gpus(8)), queue("lab", nil)),
			Pods: inGroup("job", append(startedAgo(24*time.Hour, pods(old, "old", "lab", "a1", 0, gpus(2))),
				startedAgo(time.Minute, pods(4-old, "young", "lab", "a1", 0, gpus(2)))...)...),
		}
		return cluster(t, s)
	}
	large, small := pod("large", "ads", "", 0, gpus(8)), pod("small", "ads", "", 0, gpus(2))
	wantDeleted(t, askEveryWay(t, e, withOldPods(3), large), "old", "old", "old", "young")
	wantDeleted(t, askEveryWay(t, e, withOldPods(3), small), "old")

	// With one old pod the job has had its minimum for only a minute.
	wantNoPlan(t, askEveryWay(t, e, withOldPods(1), large))
}

// The team may not evict the loader alone, which has a higher priority and no GPU. But it may end the loader's group.
func TestGroupEndsForAnOptionalMember(t *testing.T) {
	for _, minimum := range list(1, 2) {
		trainer, loader := pod("trainer", "lab", "a", 20, size(8, 2)), pod("loader", "lab", "a", 20, resources{preemption.CPU: size(0, 90)[preemption.CPU]})
		trainer.Start, loader.Start = noon, noon.Add(time.Minute)
		s := state{
			Nodes: machines("a"), Queues: list(queue("ads", gpus(8)), queue("lab", nil)),
			PodGroups: list(group("training", minimum)), Pods: inGroup("training", trainer, loader),
		}
		g := gang("job", 10, pod("worker", "ads", "", 10, size(2, 2)), pod("reader", "ads", "", 10, size(0, 80)))
		g.MinCount, g.Required = 1, 1
		r := askGang(t, byDefault, cluster(t, s), g, preemption.BestPlacement{})
		want(t, fmt.Sprint("the nodes with a minimum of ", minimum), nodesOf(r.Assignments), "a a")
	}
}
