package promises

import (
	"fmt"
	"time"
)

func restartedJobs() (scenes []*Scene) {
	const nodes, pods, slow = 12, 4, 5 * time.Minute
	for _, period := range []time.Duration{grace, slow} {
		after := fmt.Sprintf(" in %.0f seconds", period.Seconds())
		scenes = append(scenes,
			restartedJob("a gang restarts in its group"+after, nodes, pods, period, "train", "train"),
			restartedJob("a gang restarts in a new group"+after, nodes, pods, period, "train", "again"),
			restartedJob("single tasks restart"+after, nodes, pods, period, "", ""))
	}
	for _, c := range []struct{ who, oldGroup, newGroup string }{{"a gang", "train", "again"}, {"single tasks", "", ""}} {
		// A lower pod that started in an old pod's room would have to be evicted.
		crowded := restartedJob("lower pods are pending beside the restart of "+c.who, nodes, pods, grace, c.oldGroup, c.newGroup)
		backlog := replicas("backlog", pods)
		backlog.Priority, backlog.Arrives, backlog.NeverStarts = low, 0, true
		crowded.Batches = append(crowded.Batches, backlog)

		// These two only look like restarts that are worth a wait, so the new pods have to evict.
		hangs := restartedJob("the old pods of "+c.who+" hang", nodes, pods, grace, c.oldGroup, c.newGroup)
		hangs.Nodes, hangs.LeastVictims, hangs.MostVictims = nodesInZones(nodes, 10, pods), pods, pods
		hangs.Batches[1].StartsWithin += stuckRound

		other := restartedJob("another job stops slowly beside "+c.who, nodes, pods, slow, c.oldGroup, c.newGroup)
		other.Batches[0].Owner, other.LeastVictims, other.MostVictims = "other", pods, pods
		other.Batches[1].StartsWithin = grace + slack
		scenes = append(scenes, crowded, hangs, other)
	}
	return scenes
}

// restartedJob deletes the pods of a job on the first nodes, and creates its new ones at once. They are the scene's first
// two batches. Lower pods fill the other nodes.
func restartedJob(name string, nodes, pods int, period time.Duration, oldGroup, newGroup string) *Scene {
	old := service("old", high, every(1, 0, pods)...)
	old.Kind, old.Owner, old.Group, old.Grace, old.Deleted = "Job", "train", oldGroup, period, arrival
	next := startingWithin(period+slack, job("new", pods))
	next.Owner, next.Group, next.Grace = "train", newGroup, period
	return &Scene{Name: name, Nodes: nodesInZones(nodes, 10, 0), Batches: append([]*Batch{old, next}, lowServices(2, pods, nodes)...)}
}
