package promises

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// Scenes returns the table, in which each scene lasts an hour. Each is there twice, the second time with restarts of the scheduler.
func Scenes() []*Scene { return table(func(*Scene) time.Duration { return time.Hour }) }

// ShortScenes is [Scenes], but each ends once its bounds have been put to the test. That saves most of the work.
func ShortScenes() []*Scene { return table(shortLength) }

// LargeScenes returns scenes with 2,000 nodes and a job of 256 pods.
func LargeScenes() []*Scene {
	const nodes, pods = 2000, 256
	scenes := []*Scene{
		restartedJob("a large gang restarts in its group", nodes, pods, 5*time.Minute, "train", "train"),
		hanging("no victim ends for a large gang", nodes, nodes, gang(job("urgent", pods)), pods, 3*pods),
	}
	for _, s := range scenes {
		s.Length = shortLength(s)
	}
	return scenes
}

func table(length func(*Scene) time.Duration) (all []*Scene) {
	for _, s := range slices.Concat(evictionsEnd(), harmIsBounded(), restartedJobs(), refusedPods()) {
		s.Length = length(s)
		all = append(all, s, withRestarts(*s))
	}
	return all
}

// shortLength ends two minutes after the last start is due. If no pod has to start, it leaves time for a fourth decision.
func shortLength(s *Scene) time.Duration {
	var due time.Duration
	for _, b := range s.Batches {
		if b.StartsWithin > 0 {
			due = max(due, b.Arrives+b.StartsWithin)
		}
	}
	return cmp.Or(due, 3*stuckRound) + 2*time.Minute
}

const (
	// arrival is when most scenes' preemptors come.
	arrival = 10 * time.Second
	grace   = 30 * time.Second
	// slack is what a start may take beyond the waits that a scene calls for. It covers a back-off and a change of leader.
	slack = 45 * time.Second
	// stuckRound is the longest that a decision with a stuck victim may cost. kube-scheduler retries a pod after five minutes.
	stuckRound = 6 * time.Minute
)

// The priorities.
const (
	low    = 1000
	medium = 2000
	high   = 5000
	top    = 9000
)

// withRestarts has the first restart while the first victims terminate. The others come more often than a victim gets stuck.
func withRestarts(s Scene) *Scene {
	s.Name += ", with restarts"
	for at := arrival + 2*time.Second; at < s.Length; at += 100 * time.Second {
		s.Restarts = append(s.Restarts, at)
	}
	return &s
}

// nodesInZones returns nodes of which the first so many hang.
func nodesInZones(count, perZone, hanging int) []Node {
	nodes := make([]Node, count)
	for i := range nodes {
		nodes[i] = Node{Name: fmt.Sprintf("node%04d", i), Zone: fmt.Sprint("zone", i/perZone), Hangs: i < hanging}
	}
	return nodes
}

// every returns the numbers from first to below end, in steps.
func every(step, first, end int) (numbers []int) {
	for i := first; i < end; i += step {
		numbers = append(numbers, i)
	}
	return numbers
}

// service returns running replicas that need a whole node each.
func service(name string, priority int32, nodes ...int) *Batch {
	return &Batch{Name: name, Kind: "ReplicaSet", Owner: name, Priority: priority, MilliCPU: NodeMilliCPU, Grace: grace, RunsOn: nodes}
}

// lowServices fills the nodes from first to below end with the replicas of some services.
func lowServices(count, first, end int) (services []*Batch) {
	for i := range count {
		services = append(services, service(fmt.Sprint("app", i), low, every(count, first+i, end)...))
	}
	return services
}

// replicas returns pending pods of a high priority that need a whole node each.
func replicas(name string, pods int) *Batch {
	b := service(name, high)
	b.Pending, b.Arrives = pods, arrival
	return b
}

// job is like replicas, but the pods are a Job's tasks.
func job(name string, pods int) *Batch {
	b := replicas(name, pods)
	b.Kind = "Job"
	return b
}

func gang(b *Batch) *Batch {
	b.Group = b.Name
	return b
}

func startingWithin(limit time.Duration, b *Batch) *Batch {
	b.StartsWithin = limit
	return b
}
