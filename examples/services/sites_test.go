package main

import (
	"math/rand/v2"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/cycles"
	"example.com/preemption/internal/testkit/size"
)

// asKubeScheduler has the zero Evaluator and kube-scheduler's sample.
func asKubeScheduler(seed uint64) cycles.Settings {
	random := rand.New(rand.NewPCG(seed, 2))
	return cycles.Settings{Adjust: func(e *preemption.Evaluator, p *preemption.Pod, _ time.Time) {
		if p.Priority >= cycles.Watched { // a sample is slow, and the many lower pods seldom have a choice
			e.Sampling = preemption.DefaultSampling(random.IntN)
		}
	}}
}

// TestBesideKubeScheduler plays the same invented clusters with both schedulers. Quiet ones are among them, because there
// no room comes free by itself that would hide a stranded pod.
func TestBesideKubeScheduler(t *testing.T) {
	high := cycles.Faults{Hanging: 0.03, FailedEvictions: 0.1, FailedBindings: 0.1}
	busy := cycles.Traits{NodeCount: 18, Sizes: true, Constraints: true, Growth: true, LowServices: true}
	quiet, denied, large := busy, busy, busy
	quiet.Quiet, denied.Quiet, denied.Denied, large.NodeCount = true, true, 7, 150
	large.Quiet = true
	for _, tt := range []struct {
		name    string
		sites   int
		traits  cycles.Traits
		faults  cycles.Faults
		outages bool // a node dies, and all evictions fail for a minute
	}{
		{"no faults", size.Of(4, 30), busy, cycles.Faults{}, false},
		{"rollouts", size.Of(8, 40), busy, high, true},
		{"quiet", size.Of(15, 100), quiet, high, true},
		{"denied pods", size.Of(3, 15), denied, high, true},
		{"so large that kube-scheduler samples", size.Of(1, 4), large, high, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			var ours, theirs cycles.Score
			for _, seed := range cycles.Seeds(tt.sites) {
				for _, sum := range []*cycles.Score{&ours, &theirs} {
					site := cycles.Draw(t, seed, tt.traits, tt.faults, asKubeScheduler(seed))
					if sum == &ours {
						install(t, site)
					}
					if at := int(seed * 37 % cycles.Busy); tt.outages {
						site.After(at, func() { site.EvictionsDownUntil = site.Now + 60 })
						site.After(cycles.Busy-at, func() { site.Kill("n1") })
					}
					site.Play(3 * cycles.Busy)
					sum.Add(site.Score)
				}
			}
			t.Logf("%d clusters\nkube-scheduler's method: %v\nthe example:             %v", tt.sites, theirs, ours)
			if ours.Late > theirs.Late || ours.Outages > theirs.Outages || ours.BrokenPDBs > theirs.BrokenPDBs {
				t.Error("the example has more late pods, outages or broken PDBs")
			}
		})
	}
}

// The pods of the highest service are deleted in turn. Only the limit on waits lets the lower pods start meanwhile.
func TestEveryWaitEnds(t *testing.T) {
	for _, seed := range cycles.Seeds(size.Of(40, 400)) {
		site := cycles.Draw(t, seed, cycles.Traits{Stream: true}, cycles.Faults{}, cycles.Settings{})
		install(t, site)
		site.Play(3 * cycles.Busy)
		if site.LongestWait > 180 {
			t.Errorf("site %d: a pod waits for %d s; want at most three minutes", seed, site.LongestWait)
		}
	}
}
