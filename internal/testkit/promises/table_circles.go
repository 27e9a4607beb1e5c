package promises

import (
	"fmt"
	"time"
)

// evictionsEnd has nodes with plenty of CPUs, on which only the replicas of web are in an urgent pod's way. A victim's node
// looks best to its replacement, which would have to be evicted again there.
func evictionsEnd() []*Scene {
	const quarter = NodeMilliCPU / 4
	web := func(name string, nodes ...int) *Batch {
		b := service(name, low, nodes...)
		b.Owner, b.MilliCPU = "web", quarter
		return b
	}
	avoiding := func(key string) *Batch { return &Batch{Avoids: &Term{key, []string{"web"}}} }
	spread := func(key string) *Batch { return &Batch{Spreads: &Term{key, []string{"web", "urgent"}}} }
	scene := func(name string, victims int, rules *Batch, webs ...*Batch) *Scene {
		urgent := startingWithin(grace+slack, replicas("urgent", 1))
		urgent.MilliCPU, urgent.Avoids, urgent.Spreads, urgent.HostPort = quarter, rules.Avoids, rules.Spreads, rules.HostPort

		// These replicas come while the victim terminates, and after the first restart. A new leader has to keep them away too.
		late := *webs[0]
		late.Name, late.RunsOn, late.Pending, late.Arrives = "late", nil, 2, arrival+25*time.Second
		if late.Group != "" {
			late.Group = late.Name
		}
		// The last node is a zone that nobody can enter, which keeps the minimum of a spread at zero.
		return &Scene{
			Name: "evictions end beside " + name, Nodes: nodesInZones(7, 2, 0),
			Batches: append(webs, urgent, &late, service("vault", top, 6)), LeastVictims: victims, MostVictims: victims,
		}
	}
	onEachNode, inEachZone := every(1, 0, 6), every(2, 0, 6)
	withPort := web("web", onEachNode...)
	withPort.HostPort = 80
	pairs := func() (gangs []*Batch) {
		for i := range 3 {
			gangs = append(gangs, gang(web(fmt.Sprint("pair", i), 2*i, 2*i+1)))
		}
		return gangs
	}
	return []*Scene{
		scene("anti-affinity by host", 1, avoiding(HostLabel), web("web", onEachNode...)),
		scene("anti-affinity by zone", 1, avoiding(ZoneLabel), web("web", inEachZone...)),
		scene("a spread by host", 1, spread(HostLabel), web("web", onEachNode...)),
		scene("a spread by zone", 1, spread(ZoneLabel), web("web", inEachZone...)),
		scene("a host port", 1, &Batch{HostPort: 80}, withPort),
		scene("anti-affinity to groups", 2, avoiding(HostLabel), pairs()...),
		scene("a spread among groups", 2, spread(HostLabel), pairs()...),
	}
}
