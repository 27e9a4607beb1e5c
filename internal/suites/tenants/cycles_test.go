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

// The rules do not rule out every cycle, but none is left among these clusters.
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
			t.Logf("seed %d: %s", seed, r.Ending())
		}
	}
	t.Logf("%d clusters, %d with evictions, %d by gangs; %d never settle", clusters, evicting, gangs, endless)
	if endless > 0 || evicting < clusters/3 || gangs < clusters/10 {
		t.Error("want all to settle, evictions in a third, and by gangs in a tenth")
	}
}
