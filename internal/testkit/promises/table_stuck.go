package promises

import (
	"fmt"
	"time"
)

func harmIsBounded() []*Scene {
	return []*Scene{
		hanging("no victim ends for one pod", 40, 40, replicas("urgent", 1), 1, 3),
		hanging("no victim ends for a gang of four", 40, 40, gang(job("urgent", 4)), 4, 3*4),
		// Each replica makes its first decision, and they share two further ones.
		hanging("no victim ends for 14 replicas", 40, 40, replicas("urgent", 14), 14, 14+2),
		hanging("two nodes hang for one pod", 40, 2, startingWithin(2*stuckRound+grace+slack, replicas("urgent", 1)), 3, 3),
		// The five replicas whose victims hang may have to take turns.
		hanging("five nodes hang for 14 replicas", 40, 5, startingWithin(3*stuckRound, replicas("urgent", 14)), 14+1, 14+5),
		recurring("each run of a task meets a stuck victim", 1, ""),
		recurring("each run of a gang meets a stuck victim", 2, "nightly"),
	}
}

// hanging fills all nodes with the replicas of ten services.
func hanging(name string, nodes, hanging int, urgent *Batch, leastVictims, mostVictims int) *Scene {
	return &Scene{
		Name: name, Nodes: nodesInZones(nodes, 10, hanging), Batches: append(lowServices(10, 0, nodes), urgent),
		LeastVictims: leastVictims, MostVictims: mostVictims,
	}
}

// recurring has five runs of a nightly job, always under the same name. Its nights are only minutes apart, so that no route
// can pass by forgetting. Each run has a zone of its own, in which the cheapest victim hangs.
func recurring(name string, pods int, group string) *Scene {
	const runs, period = 5, 8 * time.Minute
	perZone := pods + 1
	s := &Scene{Name: name, Nodes: nodesInZones(runs*perZone, perZone, 0), LeastVictims: runs * perZone, MostVictims: runs * perZone}
	for i := range runs {
		first := i * perZone
		s.Nodes[first].Hangs = true
		run := startingWithin(stuckRound+grace+slack, job(fmt.Sprint("run", i), pods))
		run.Owner, run.Group = "nightly", group
		run.Arrives += time.Duration(i) * period
		run.Finishes = run.Arrives + period - time.Minute
		cheap, others := service(fmt.Sprint("cheap", i), low, first), service(fmt.Sprint("others", i), medium, every(1, first+1, first+perZone)...)
		for _, b := range []*Batch{run, cheap, others} {
			b.Zone = s.Nodes[first].Zone
			b.Kind = "Job" // a service's last replica would be spared
			s.Batches = append(s.Batches, b)
		}
	}
	return s
}
