package promises

import "time"

// refusedPods has an urgent pod or gang that cannot start, and a lower pod that needs the room which it would hold.
func refusedPods() []*Scene {
	const half = NodeMilliCPU / 2
	pod := func(name string, priority int32, milliCPU int64, arrives, startsWithin time.Duration) *Batch {
		b := startingWithin(startsWithin, replicas(name, 1))
		b.Priority, b.MilliCPU, b.Arrives = priority, milliCPU, arrives
		return b
	}
	refused := func(b *Batch) *Batch {
		b.NeverStarts = true
		return b
	}
	// The higher pod comes while the nominee's victims terminate, and the lower one soon after it.
	const overtaken, soonAfter = arrival + 20*time.Second, arrival + 25*time.Second
	halfFull := service("app", low, 0)
	halfFull.MilliCPU = half
	return []*Scene{{
		Name: "a nominee loses half of its node", Nodes: nodesInZones(1, 1, 0), LeastVictims: 1, MostVictims: 1,
		Batches: []*Batch{
			service("app", low, 0), refused(replicas("urgent", 1)),
			pod("higher", top, half, overtaken, grace+slack), pod("lower", medium, half, soonAfter, grace+slack),
		},
	}, {
		Name: "a nominated gang loses one of its nodes", Nodes: nodesInZones(2, 1, 0), LeastVictims: 2, MostVictims: 2,
		Batches: []*Batch{
			service("app", low, 0, 1), refused(gang(job("urgent", 2))),
			pod("higher", top, NodeMilliCPU, overtaken, grace+slack), pod("lower", medium, NodeMilliCPU, soonAfter, grace+slack),
		},
	}, {
		Name: "a nominee's only victim is stuck", Nodes: nodesInZones(1, 1, 1), LeastVictims: 1, MostVictims: 1,
		Batches: []*Batch{halfFull, refused(replicas("urgent", 1)), pod("lower", medium, half, soonAfter, stuckRound+slack)},
	}, {
		Name: "a gang is larger than the cluster", Nodes: nodesInZones(2, 1, 0),
		Batches: []*Batch{service("app", low, 0), refused(gang(job("urgent", 3))), pod("lower", medium, NodeMilliCPU, soonAfter, slack)},
	}}
}
