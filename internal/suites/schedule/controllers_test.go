package schedule_test

import (
	"fmt"
	"time"

	"example.com/preemption"
)

// controllers are what a lively world has beside its scheduler. They replace each victim at once, and restart jobs.
type controllers struct {
	replaced     map[string]bool // the terminating pods that have a replacement
	replacements int
	predecessor  map[string]*preemption.Pod // by the name of a restarted job's pod
	// behind is by how much the platform's clock is behind the scheduler's, when it reports a victim's date.
	behind      time.Duration
	keepsTurn   bool // a replacement keeps the old pod's Arrived
	nothingEnds bool // every terminating pod hangs
	crashes     bool // the scheduler restarts now and then
	busyCycles  int  // in which work arrives
}

// enliven draws the controllers, and starts a low service with a replica on each node.
func (w *world) enliven() {
	rng := w.rng
	w.controllers = controllers{
		replaced: make(map[string]bool), predecessor: make(map[string]*preemption.Pod),
		behind:    []time.Duration{0, 0, 0, 5 * time.Minute, -5 * time.Minute}[rng.IntN(5)],
		keepsTurn: rng.IntN(2) == 0, nothingEnds: rng.IntN(4) == 0, crashes: rng.IntN(3) == 0,
	}
	w.constrained, w.busyCycles = rng.IntN(3) > 0, 3+rng.IntN(20)
	gpus, team := []int64{1, 1, 8}[rng.IntN(3)], w.teams[rng.IntN(len(w.teams))]
	for i, n := range w.state.Nodes {
		if n.Allocatable[gpu] == 0 || w.isVaried && !w.isWithinLimits(team, gpus) {
			continue
		}
		w.add(&preemption.Pod{
			Name: fmt.Sprint("s0-", i), UID: fmt.Sprint("s0-", i), NodeName: n.Name, Start: noon, Queue: team, GracePeriod: 20 * time.Second,
			Requests: preemption.Resources{gpu: gpus, "memory": 1}, Owner: preemption.Owner{Kind: "ReplicaSet", Name: "s0"},
			Labels: map[string]string{"app": "s0", "index": fmt.Sprint(i)},
		})
	}
}

// drawConstraints returns an anti-affinity or a spread that selects all pods of some service.
func (w *world) drawConstraints() *preemption.Constraints {
	service := &preemption.Selector{MatchLabels: map[string]string{"app": fmt.Sprint("s", w.rng.IntN(2))}}
	key := []string{"host", "rack"}[w.rng.IntN(2)]
	if w.rng.IntN(2) == 0 {
		return &preemption.Constraints{PodAntiAffinity: []preemption.PodAffinityTerm{{TopologyKey: key, Selector: service}}}
	}
	return &preemption.Constraints{TopologySpread: []preemption.TopologySpreadConstraint{{TopologyKey: key, MaxSkew: 1, Selector: service}}}
}

func (w *world) replace(old *preemption.Pod) *preemption.Pod {
	w.replaced[old.Name] = true
	w.replacements++
	p := old.Clone()
	p.Name = fmt.Sprint("r", w.replacements, "-", p.Labels["index"])
	p.UID, p.NodeName, p.Start, p.Termination, p.TerminatesAt = p.Name, "", time.Time{}, preemption.NotTerminating, time.Time{}
	if !w.keepsTurn {
		p.Arrived = w.now
	}
	w.add(p)
	return p
}

// replaceVictims also reports each new victim to the cluster, with a date by the platform's own clock.
func (w *world) replaceVictims() {
	for _, p := range w.pods() {
		if w.isLively && p.Termination == preemption.TerminatingByPreemption && !w.replaced[p.Name] {
			reported := p.Clone()
			reported.TerminatesAt = p.TerminatesAt.Add(-w.behind)
			w.must(w.cluster.UpdatePod(reported))
			w.replace(p)
		}
	}
}

// restartJobOf submits a deleted pod again if it belongs to a job whose name has an odd length, as most have.
func (w *world) restartJobOf(old *preemption.Pod) {
	if w.isLively && old.Owner.Kind == "Job" && len(old.Owner.Name)%2 == 1 {
		w.predecessor[w.replace(old).Name] = old
	}
}
