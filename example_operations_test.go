package preemption_test

import (
	"context"
	"fmt"
	"slices"
	"time"

	"example.com/preemption"
)

// The recipes of docs/scheduling.md.

// threeTeamNodes returns a full cluster whose nodes a, b and c have 8 GPUs each. The teams ads and lab are each guaranteed
// one node. Ads runs a pod on a, and lab has b and c, so it borrows one of them.
func threeTeamNodes() (cluster *preemption.Cluster, now time.Time) {
	cluster, now = new(preemption.Cluster), time.Date(2026, time.March, 2, 12, 0, 0, 0, time.UTC)
	for _, team := range []string{"ads", "lab"} {
		check(cluster.SetQueue(&preemption.Queue{Name: team, Guarantee: preemption.Resources{"gpu": 8}}))
	}
	for i, task := range []*preemption.Pod{teamTask("ads", "rank"), teamTask("lab", "train"), teamTask("lab", "tune")} {
		task.NodeName, task.Start = string(rune('a'+i)), now.Add(time.Duration(i-3)*time.Hour)
		task.Arrived = task.Start
		check(cluster.AddNode(&preemption.Node{Name: task.NodeName, Allocatable: task.Requests}))
		check(cluster.AddPod(task))
	}
	return cluster, now
}

func teamTask(team, name string) *preemption.Pod {
	return &preemption.Pod{
		Name: name, Owner: preemption.Owner{Kind: "Job", Name: name}, Queue: team,
		Requests: preemption.Resources{"gpu": 8}, GracePeriod: 30 * time.Second,
	}
}

// nextRunOf returns the pending pod that replaces a running one. It keeps its turn.
func nextRunOf(old *preemption.Pod) *preemption.Pod {
	next := teamTask(old.Queue, old.Name+"-2")
	next.Owner, next.Arrived = old.Owner, old.Arrived
	return next
}

// scheduleForAnHour makes a cycle each minute, and removes the pods that have stopped. It prints what happens, and the
// refusals that remain at the end.
func scheduleForAnHour(cluster *preemption.Cluster, start time.Time) {
	const last = 60
	for minute := range last + 1 {
		now := start.Add(time.Duration(minute) * time.Minute)
		for _, node := range cluster.Nodes() {
			for _, p := range slices.Clone(cluster.PodsOn(node)) {
				if p.Termination != preemption.NotTerminating && !p.TerminatesAt.After(now) {
					check(cluster.RemovePod(p.Namespace, p.Name))
					fmt.Printf("minute %d: %s has left %s\n", minute, p.Name, node.Name)
				}
			}
		}
		for d, err := range cluster.Schedule(context.Background(), now, nil) {
			check(err)
			for _, p := range d.Stop {
				fmt.Printf("minute %d: stop %s\n", minute, p.Name)
			}
			for _, p := range d.Start {
				fmt.Printf("minute %d: start %s on %s\n", minute, p.Name, p.NodeName)
			}
			if minute == last && d.Refusal != "" {
				fmt.Printf("minute %d: %s is pending, because %s\n", minute, d.Pods[0].Name, d.Refusal)
			}
		}
	}
}

// To drain a node, stop each of its pods before you add the replacement. A terminating pod uses no quota, so the
// replacement can reclaim a node from a team that borrows. It goes before index, which has arrived after the old pod.
func ExampleCluster_Schedule_drain() {
	cluster, now := threeTeamNodes()
	index := teamTask("ads", "index")
	index.Arrived = now.Add(-time.Minute)
	check(cluster.AddPod(index))

	node := *cluster.Node("a")
	node.Unschedulable = true
	check(cluster.UpdateNode(&node))
	for _, p := range slices.Clone(cluster.PodsOn(&node)) {
		old := *p // also tell your platform to stop it
		old.Termination, old.TerminatesAt = preemption.TerminatingOther, now.Add(p.GracePeriod)
		check(cluster.UpdatePod(&old))
		check(cluster.AddPod(nextRunOf(p)))
	}

	scheduleForAnHour(cluster, now)
	// Output:
	// minute 0: stop tune
	// minute 1: rank has left a
	// minute 1: tune has left c
	// minute 1: start rank-2 on c
	// minute 60: index is pending, because its team's guarantee does not cover it, so it cannot reclaim room: queue ads is guaranteed 8 gpu and uses 8, and it requests 8
}

// Among teams, a drain hangs if it keeps the old pod until the replacement runs. The two together exceed the team's
// guarantee, so the replacement may not reclaim.
func ExampleCluster_Schedule_drainThatHangs() {
	cluster, now := threeTeamNodes()

	node := *cluster.Node("a")
	node.Unschedulable = true
	check(cluster.UpdateNode(&node))
	check(cluster.AddPod(nextRunOf(cluster.Pod("", "rank"))))

	scheduleForAnHour(cluster, now)
	// Output:
	// minute 60: rank-2 is pending, because its team's guarantee does not cover it, so it cannot reclaim room: queue ads is guaranteed 8 gpu and uses 8, and it requests 8
}

// A new quota evicts nobody by itself. It counts from the next decision on.
func ExampleCluster_SetQueue_change() {
	cluster, now := threeTeamNodes()

	eight := preemption.Resources{"gpu": 8}
	check(cluster.SetQueue(&preemption.Queue{Name: "lab", Guarantee: eight, Limit: eight})) // it keeps both nodes
	check(cluster.AddPod(teamTask("ads", "index")))
	scheduleForAnHour(cluster, now)

	fmt.Println("ads gets a larger guarantee")
	check(cluster.SetQueue(&preemption.Queue{Name: "ads", Guarantee: preemption.Resources{"gpu": 16}}))
	scheduleForAnHour(cluster, now.Add(time.Hour))
	// Output:
	// minute 60: index is pending, because its team's guarantee does not cover it, so it cannot reclaim room: queue ads is guaranteed 8 gpu and uses 8, and it requests 8
	// ads gets a larger guarantee
	// minute 0: stop tune
	// minute 1: tune has left c
	// minute 1: start index on c
}

// Schedule records its decisions, so try them on a clone. The original stays as it was.
func ExampleCluster_Clone_trial() {
	cluster, now := threeTeamNodes()
	check(cluster.AddPod(teamTask("ads", "index")))
	ctx := context.Background()

	trial := cluster.Clone()
	check(trial.SetQueue(&preemption.Queue{Name: "ads", Guarantee: preemption.Resources{"gpu": 16}}))
	for d, err := range trial.Schedule(ctx, now, nil) {
		check(err)
		for _, victim := range d.Stop {
			fmt.Println(d.Pods[0].Name, "would evict", victim.Name)
		}
	}

	scheduleForAnHour(cluster, now)
	// Output:
	// index would evict tune
	// minute 60: index is pending, because its team's guarantee does not cover it, so it cannot reclaim room: queue ads is guaranteed 8 gpu and uses 8, and it requests 8
}
