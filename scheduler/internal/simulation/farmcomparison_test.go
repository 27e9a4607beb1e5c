//go:build unix

package simulation

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"runtime"
	"testing"
	"time"

	"example.com/preemption/internal/testkit/size"
)

var firstFarm = flag.Uint64("first-farm", 1, "the first seed of TestGangsInGPUClusters")

// playFarm sends a gang to a cluster. In a busy one, three gangs of two priorities arrive, and the victims' replacements preempt too.
func playFarm(t *testing.T, seed uint64, args string, busy bool) (sum toll) {
	r, shape := rand.New(rand.NewPCG(seed, 31)), gangShapes[seed%7]
	nodes, lowest := pickFrom(r, 16, 24, 32, 32, 64, 64, 128), int32(10)
	if busy {
		lowest = preemptorPriority
	}
	var f *farm
	runtime.GC()
	stage(t, trouble{gpus: ofNodes}, seed, farmProfile(t, args, shape == "rack"), func(p *play) {
		f = newFarm(p)
		f.populate(r, nodes, lowest)
	}, func(p *play) {
		time.Sleep(10 * time.Second)
		began := processorTime()
		p.locked(func() { f.draw(r, shape, gangPriority) })
		for i := 0; busy && i < 2; i++ {
			time.Sleep(time.Duration(5+r.IntN(50)) * time.Second)
			p.locked(func() { f.draw(r, pickFrom(r, "plain", shape), gangPriority+1000*r.Int32N(2)) })
		}
		time.Sleep(4 * time.Minute)
		p.locked(func() { sum = f.judge() })
		sum.processorSeconds = (processorTime() - began).Seconds()
	})
	return sum
}

// TestGangsInGPUClusters has the figures of scheduler/plugin/README.md. A few clusters show only the largest differences,
// so the narrow limits need FULL_TESTS=1.
func TestGangsInGPUClusters(t *testing.T) {
	for name, c := range map[string]struct {
		busy          bool
		seeds, enough int
	}{
		"one gang": {false, size.ByLevel(7, 7, 105), 105},
		"busy":     {true, size.ByLevel(0, 3, 28), 28},
	} {
		t.Run(name, func(t *testing.T) {
			if c.seeds == 0 {
				t.Skip("it needs MORE_TESTS=1")
			}
			var stock, own toll
			for seed := *firstFarm; seed < *firstFarm+uint64(c.seeds)**scale; seed++ {
				t.Run(fmt.Sprint(seed), func(t *testing.T) { // the gates are set until it ends
					stock.add(playFarm(t, seed, stockArgs, c.busy))
					own.add(playFarm(t, seed, "{}", c.busy))
				})
			}
			t.Logf("DefaultPreemption: %+v, mean wait %.1f s", stock, stock.meanWait())
			t.Logf("The plugin:        %+v, mean wait %.1f s", own, own.meanWait())
			if own.victims >= stock.victims || own.neverStarted > stock.neverStarted {
				t.Error("want fewer victims, and no more gangs that never start")
			}
			if c.seeds >= c.enough && (own.victims > 0.4*stock.victims || own.outages > 0.4*stock.outages || own.meanWait() > 1.1*stock.meanWait()) {
				t.Error("want at most 0.4 of DefaultPreemption's victims and outages, and 1.1 of its mean wait")
			}
		})
	}
}
