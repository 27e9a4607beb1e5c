//go:build unix

package simulation

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

// A gang of 256 workers arrives at a full cluster. This is a benchmark, but virtual time needs a test. It reports the processor time
// of the scheduling cycle that evicts, with the stand-ins. No deadline passes in virtual time.
func TestTimeOfALargeGang(t *testing.T) {
	if !*timesGangs {
		t.Skip("this is a benchmark: run it with -gangs -v")
	}
	var f *farm
	stage(t, trouble{gpus: ofNodes}, 0, farmProfile(t, "{}", false), func(p *play) { f = newFarm(p) }, func(p *play) {
		for i := range *siteNodes {
			p.locked(func() {
				name := fmt.Sprint("low", i/4)
				w := p.workloads[name]
				if w == nil {
					w = gpuApp(name, []string{"Job", "ReplicaSet"}[i/4%2], 10, 2)
					w.scheduler = "none" // filtering a thousand replacements would take minutes
				}
				f.runs(w, slices.Repeat(f.machines(1, i/8), 4)...)
			})
			time.Sleep(time.Millisecond) // the fake clientset's watchers have small buffers
		}
		time.Sleep(10 * time.Second)
		began := processorTime()
		p.locked(func() { f.arrive("train", "plain", gangPriority, 256, 8) })
		for evicts := false; !evicts; time.Sleep(time.Millisecond) {
			p.locked(func() { evicts = len(p.victims) > 0 })
		}
		t.Logf("the first eviction follows after %v", processorTime()-began)
	})
}
