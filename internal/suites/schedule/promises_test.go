package schedule_test

import (
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/size"
)

// These tests state what docs/scheduling.md promises over time. Their judges read only the platform's records.

// inLivelyWorlds calls a test for each world. It fails if none of them has counted the situation that the promise is about.
// Unless the test draws its own queues, each of the first thousand seeds gives a plain world and a varied one.
func inLivelyWorlds(t *testing.T, s scheduler, situation string, test func(*world)) map[string]int {
	t.Parallel()
	count := make(map[string]int)
	s.isLively = true
	for i := range uint64(size.ByLevel(40, 120, 4000)) {
		if test(newWorld(t, *firstSeed+i, s, count)); s.queues == nil && i < 1000 {
			varied := s
			varied.isVaried = true
			test(newWorld(t, *firstSeed+i, varied, count))
		}
	}
	if t.Log(count); count[situation] == 0 {
		t.Errorf("no world has %q, so the check is idle", situation)
	}
	return count
}

func TestEvictionsEndIfNoNewWorkArrives(t *testing.T) {
	inLivelyWorlds(t, scheduler{}, "victims", func(w *world) {
		w.misreadsTime = w.isVaried && w.seed%4 == 0
		if w.play(w.checkNodes); !w.evictionsEnd() {
			w.Errorf("seed %d with %+v: the evictions never end: %v", w.seed, w.traits, w.log[len(w.log)-10:])
		}
	})
}

// evictionsEnd wants ten minutes without a victim, because the slowest pod is stuck after nine. In a varied world that takes
// three minutes longer.
func (w *world) evictionsEnd() bool {
	enough := 60
	if w.isVaried {
		enough += 18
	}
	for cycle, calm := 0, 0; calm < enough; cycle++ {
		victims := w.count["victims"]
		w.advance(false)
		w.cycle()
		if calm++; w.count["victims"] > victims {
			if calm = 0; cycle > 360 {
				return false
			}
		}
	}
	return true
}

func TestNobodyEvictsWhileVictimsOfThreeOfItsDecisionsAreStuck(t *testing.T) {
	inLivelyWorlds(t, scheduler{}, "turns after three stuck decisions", func(w *world) {
		isStuck := func(p *preemption.Pod) bool {
			return w.stored[p.Name] != nil && w.now.Sub(p.TerminatesAt) > 2*time.Minute+max(-w.behind, 0)
		}
		decisions := make(map[string][]*preemption.Decision) // by job; they count across restarts too
		w.judge = func(d *preemption.Decision) {
			job, stuck := jobOf(d.Pods[0]), 0
			for _, earlier := range decisions[job] {
				if slices.ContainsFunc(earlier.Stop, isStuck) {
					stuck++
				}
			}
			if stuck >= 3 {
				if w.count["turns after three stuck decisions"]++; len(d.Stop) > 0 {
					w.Errorf("seed %d: %s evicts %v, although victims of %d of its decisions are stuck", w.seed, job, d.Stop, stuck)
				}
			}
			if len(d.Stop) > 0 {
				decisions[job] = append(decisions[job], d)
			}
		}
		for _, p := range w.pods() {
			w.hanging[p.Name] = true
		}
		w.nothingEnds, w.busyCycles = true, 3
		w.play(nil).evictionsEnd()
	})
}

func TestARestartedJobEvictsNobodyIfItsOldPodsLeaveItEnough(t *testing.T) {
	inLivelyWorlds(t, scheduler{}, "turns with enough room coming", func(w *world) {
		if w.settings == 1 || w.settings == 5 { // these turn the waiting off
			w.settings = 0
		}
		w.constrained = false // the judge knows only resources
		w.judge = func(d *preemption.Decision) {
			unheld := slices.DeleteFunc(slices.Clone(d.Pods), func(p *preemption.Pod) bool { return p.NominatedNode != "" })
			if !w.oldPodsLeaveEnough(d.Pods) || !w.isWithinLimits(d.Pods[0].Queue, requestOf(unheld, gpu)) {
				return
			}
			if w.count["turns with enough room coming"]++; len(d.Stop) > 0 {
				w.Errorf("seed %d with %+v: after %v, %v evict %v", w.seed, w.traits, w.now.Sub(noon), d.Pods, d.Stop)
			}
		}
		w.play(nil)
	})
}

// oldPodsLeaveEnough reports whether each pod fits on its predecessor's node once the predecessors that are not overdue are
// gone. All other pods and nominees keep their room.
func (w *world) oldPodsLeaveEnough(pods []*preemption.Pod) bool {
	own, isLeaving, nodes := make(map[string]bool), make(map[string]bool), make(map[string]string)
	for _, p := range pods {
		old := w.predecessor[p.Name]
		if old == nil {
			return false
		}
		own[p.Name], nodes[p.Name], isLeaving[old.Name] = true, old.NodeName, w.now.Sub(old.TerminatesAt) <= 10*time.Second
	}
	return !slices.ContainsFunc(w.state.Nodes, func(n *preemption.Node) bool {
		gpus, memory := w.free(n, func(p *preemption.Pod) bool { return !isLeaving[p.Name] })
		isUsed := false
		for _, p := range w.stored {
			if nodes[p.Name] == n.Name || !own[p.Name] && p.NominatedNode == n.Name {
				gpus, memory, isUsed = gpus-p.Requests[gpu], memory-p.Requests["memory"], isUsed || own[p.Name]
			}
		}
		return isUsed && (n.Unschedulable || gpus < 0 || memory < 0)
	})
}

func TestARefusedPodKeepsNoNomination(t *testing.T) {
	inLivelyWorlds(t, scheduler{undoes: true}, "refusals of nominees", func(w *world) {
		w.judge = func(d *preemption.Decision) {
			for _, p := range d.Pods {
				if d.Refusal == "" || w.stored[p.Name].NominatedNode == "" {
					continue
				}
				w.count["refusals of nominees"]++
				if !slices.ContainsFunc(d.Nominated, func(n *preemption.Pod) bool { return n.Name == p.Name && n.NominatedNode == "" }) {
					w.Errorf("seed %d: %s keeps its node, although it is refused: %s", w.seed, p.Name, d.Refusal)
				}
			}
		}
		w.play(nil)
	})
}
