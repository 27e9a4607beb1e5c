package tenants

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/size"
	"example.com/preemption/simulate"
)

var cycleWorlds = flag.Int("cycle-worlds", size.Of(200, 600), "how many worlds TestByPriorityAddsFewCycles simulates")

// contended returns a small cluster that two tenants and the leaf "old" ask too much of. Every
// victim is created again.
func contended(t *testing.T, seed uint64, byPriority bool) simulate.World {
	r := rand.New(rand.NewPCG(seed, 1))
	gpus := func(n int) preemption.Resources { return preemption.Resources{"gpu": int64(n)} }
	var state preemption.ClusterState
	capacity := 0
	for i := range 1 + r.IntN(3) {
		size := 3 + r.IntN(4)
		capacity += size
		state.Nodes = append(state.Nodes, &preemption.Node{Name: fmt.Sprint("n", i), Allocatable: preemption.Resources{"gpu": int64(size), preemption.PodCount: 99}})
	}
	a := r.IntN(capacity + 1)
	state.Queues = []*preemption.Queue{{Name: "a", Guarantee: gpus(a)}, {Name: "b", Guarantee: gpus(r.IntN(capacity - a + 1))}, {Name: "old", ByPriority: byPriority}}
	c, err := preemption.NewCluster(state)
	if err != nil {
		t.Fatal(err)
	}
	w := simulate.World{Cluster: c}
	for i := range capacity/2 + 2 + r.IntN(capacity) {
		name := fmt.Sprint("p", i)
		w.Arrivals = append(w.Arrivals, simulate.Arrival{At: time.Duration(r.IntN(4)) * time.Minute, Pod: &preemption.Pod{
			Name: name, UID: name, Queue: state.Queues[r.IntN(3)].Name, Priority: r.Int32N(5), Requests: gpus(1 + r.IntN(3)),
			Owner: preemption.Owner{Kind: "ReplicaSet", Name: name}, GracePeriod: time.Duration(r.IntN(2)) * 30 * time.Second,
		}})
	}
	return w
}

// The same worlds are played with "old" as an ordinary leaf and as one with ByPriority.
func TestByPriorityAddsFewCycles(t *testing.T) {
	unsettled, preempting := map[bool]int{}, map[bool]int{}
	for seed := range uint64(*cycleWorlds) {
		for _, byPriority := range []bool{false, true} {
			r, err := simulate.Run(t.Context(), contended(t, seed, byPriority))
			if err != nil {
				t.Fatal(err)
			}
			preempting[byPriority] += min(len(r.Preemptions), 1)
			if r.End != simulate.Settled {
				unsettled[byPriority]++
				t.Logf("seed %d, ByPriority %t: %s", seed, byPriority, r.Ending())
			}
		}
	}
	t.Logf("of %d worlds, %d do not settle without ByPriority and %d with it", *cycleWorlds, unsettled[false], unsettled[true])
	if min(preempting[false], preempting[true]) < *cycleWorlds/2 {
		t.Errorf("too few worlds preempt: %v", preempting)
	}
	if unsettled[true] > unsettled[false]+*cycleWorlds/200 {
		t.Error("ByPriority makes more than one world in 200 cycle")
	}
}
