package tenants

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/size"
	"example.com/preemption/simulate"
)

// contended returns a small cluster that two tenants and the leaf "old" ask too much of. Their jobs are
// pods, gangs and elastic groups, and every victim is created again.
func contended(t *testing.T, seed uint64) simulate.World {
	r := rand.New(rand.NewPCG(seed, 1))
	state, capacity := preemption.ClusterState{CustomGroups: true}, 0
	for i := range 1 + r.IntN(3) {
		gpus := 3 + r.IntN(6)
		allocatable := preemption.Resources{"gpu": int64(gpus), preemption.CPU: 8, preemption.PodCount: 99}
		capacity += gpus
		state.Nodes = append(state.Nodes, &preemption.Node{Name: fmt.Sprint("n", i), Allocatable: allocatable})
	}
	a := r.IntN(capacity + 1)
	state.Queues = []*preemption.Queue{
		{Name: "a", Guarantee: preemption.Resources{"gpu": int64(a)}},
		{Name: "b", Guarantee: preemption.Resources{"gpu": int64(r.IntN(capacity - a + 1))}},
		{Name: "old", ByPriority: r.IntN(2) == 0},
	}
	if r.IntN(3) == 0 {
		state.Queues[r.IntN(2)].Guarantee[preemption.CPU] = r.Int64N(9)
	}
	var w simulate.World
	for i := range 3 + r.IntN(capacity/2+2) {
		job := preemption.Pod{
			Queue: state.Queues[r.IntN(3)].Name, Priority: r.Int32N(4),
			GracePeriod: time.Duration(r.IntN(2)) * 30 * time.Second,
			Requests:    preemption.Resources{"gpu": r.Int64N(4), preemption.CPU: 1 + r.Int64N(3)},
		}
		gang := &preemption.Gang{Name: fmt.Sprint("job", i), Priority: job.Priority}
		pods, at := 1, time.Duration(r.IntN(4))*time.Minute
		if r.IntN(3) == 0 {
			pods, job.Group = 2+r.IntN(2), gang.Name
			least := r.IntN(pods) // zero: it is not elastic
			gang.MinCount, w.Gangs = cmp.Or(least, pods), append(w.Gangs, gang)
			group := &preemption.PodGroup{Name: gang.Name, DisruptionMode: preemption.DisruptAll, MinCount: least}
			state.PodGroups = append(state.PodGroups, group)
		}
		for k := range pods {
			p := job
			p.Name = fmt.Sprint(gang.Name, "-", k)
			p.UID, p.Owner = p.Name, preemption.Owner{Kind: "ReplicaSet", Name: p.Name}
			w.Arrivals = append(w.Arrivals, simulate.Arrival{At: at, Pod: &p})
		}
	}
	w.Cluster = fixture.NewCluster(t, state)
	return w
}

// circleSeed is the one cluster that runs into the circle of TestCircleThroughByPriorityQueueIsReported.
const circleSeed = 479

// The rules do not rule out every cycle, but only a known one is left among these clusters.
func TestClustersSettle(t *testing.T) {
	t.Parallel()
	clusters, evicting, gangs, endless := size.Of(150, 6000), 0, 0, 0
	for seed := range uint64(clusters) {
		r, err := simulate.Run(fixture.Strict(t), contended(t, seed))
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		evicting += min(len(r.Preemptions), 1)
		if slices.ContainsFunc(r.Preemptions, func(p simulate.Preemption) bool { return p.Gang != nil }) {
			gangs++
		}
		if r.End != simulate.Settled {
			endless++
		}
		if settled := r.End == simulate.Settled; settled == (seed == circleSeed) {
			t.Errorf("seed %d: %s", seed, r.Ending())
		}
	}
	t.Logf("%d clusters, %d with evictions, %d by gangs; %d never settle", clusters, evicting, gangs, endless)
	if evicting < clusters/3 || gangs < clusters/10 {
		t.Error("want evictions in a third, and by gangs in a tenth")
	}
}

// This is the circle of docs/tenants.md. The node holds three of the four pods, and each may evict the next.
func TestCircleThroughByPriorityQueueIsReported(t *testing.T) {
	settles := func(guaranteeOfAds preemption.Resources) bool {
		allocatable := preemption.Resources{"gpu": 8, preemption.CPU: 6, preemption.PodCount: 99}
		w := simulate.World{Cluster: fixture.NewCluster(t, preemption.ClusterState{
			Nodes: []*preemption.Node{{Name: "n", Allocatable: allocatable}},
			Queues: []*preemption.Queue{
				{Name: "ads", Guarantee: guaranteeOfAds}, {Name: "research"}, {Name: "old", ByPriority: true}},
		})}
		for priority, x := range []struct {
			queue string
			gpus  int64
		}{{"ads", 1}, {"ads", 0}, {"old", 1}, {"research", 1}} {
			name := fmt.Sprint("p", priority)
			w.Arrivals = append(w.Arrivals, simulate.Arrival{Pod: &preemption.Pod{
				Name: name, UID: name, Owner: preemption.Owner{Kind: "ReplicaSet", Name: name}, Queue: x.queue,
				Priority: int32(priority), Requests: preemption.Resources{"gpu": x.gpus, preemption.CPU: 2},
			}})
		}
		r, err := simulate.Run(fixture.Strict(t), w)
		if err != nil {
			t.Fatal(err)
		}
		return r.End == simulate.Settled
	}
	if settles(preemption.Resources{"gpu": 4}) {
		t.Error("the circle is not reported")
	}
	if !settles(preemption.Resources{"gpu": 4, preemption.CPU: 4}) {
		t.Error("it does not settle although ads is guaranteed its cpu too")
	}
}
