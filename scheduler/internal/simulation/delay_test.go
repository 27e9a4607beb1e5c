package simulation

import (
	"fmt"
	"slices"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
)

const allWaits = "budgets: Respected, waitForTerminating: 1m"

func delayWith(args string) string { return "{preemptionDelay: 2m, " + args + "}" }

// autoscale looks once for refused preemptors without a nomination. Each gets a node a minute later.
func (p *play) autoscale() {
	for _, pod := range p.podsWhere(preempts) {
		if pending(pod) && len(pod.Status.Conditions) > 0 && pod.Status.NominatedNodeName == "" {
			p.in(60, func() { p.addNode(&node{name: fmt.Sprint("node", len(p.nodes)), milliCPU: p.workloadOf(pod).milliCPU}) })
		}
	}
}

// arrivals has as many urgent pods as batch pods, which fill their nodes and have run for a day.
func arrivals(pods int, meanwhile func(*play)) scene {
	return func(p *play) func() {
		urgent, batch := service("urgent", preemptorPriority, 1000, 30), service("batch", 0, 1000, 5)
		batch.scheduler = "nobody" // the replacements would only slow the test down
		for range pods / 4 {
			p.fill("a", batch, batch, batch, batch)
		}
		return func() {
			for range pods {
				p.addPod(urgent)
			}
			meanwhile(p)
		}
	}
}

func TestNobodyIsEvictedIfANodeComes(t *testing.T) {
	for _, other := range []string{"", allWaits, "minRunTime: 24h1m", "budgets: Exact, evictInTurn: 1m", "crossCheck: Full"} {
		arrivals(8, func(p *play) { p.in(10, p.autoscale) }).wantAtMost(t, delayWith(other), tally{longestWait: 72})
	}
	inFourMinutes := func(p *play) { p.in(180, p.autoscale) }
	arrivals(8, inFourMinutes).wantAtMost(t, "{preemptionDelay: 6m, "+allWaits+"}", tally{longestWait: 242})
}

func TestDelayedPodsAllStartIfNoNodeComes(t *testing.T) {
	notYet := func(p *play) {
		p.in(118, func() {
			if len(p.victims) > 0 {
				t.Errorf("%d victims before the delay is over", len(p.victims))
			}
		})
	}
	// If cycles took no time, all 300 pods would be tried again for each victim that ends.
	var begin func()
	var got tally
	stage(t, trouble{}, 0, withSlowCycles(profileWith(t, delayWith(""))), func(p *play) {
		p.cycleTime, begin = 10*time.Millisecond, arrivals(300, notYet)(p)
	}, func(p *play) {
		p.locked(begin)
		time.Sleep(150 * time.Second)
		p.locked(func() { p.addTo(&got) })
	})
	t.Logf("300 pods: %+v", got)
	if got.victims != 300 || got.neverStarted > 0 {
		t.Error("want all to start within 30 s after the delay, with one victim each")
	}
	arrivals(8, notYet).wantAtMost(t, delayWith("minRunTime: 24h1m"), tally{victims: 8, longestWait: 127})
	arrivals(8, func(p *play) {
		notYet(p)
		p.in(40, func() { p.restart() })
		p.in(90, func() { p.restart() })
	}).wantAtMost(t, delayWith(""), tally{victims: 8, longestWait: 127})
}

func TestTheDelayBeginsWhenAGateIsRemoved(t *testing.T) {
	scene(func(p *play) func() {
		urgent := service("urgent", preemptorPriority, 1000, 30)
		urgent.spec = func(spec *v1.PodSpec) { spec.SchedulingGates = []v1.PodSchedulingGate{{Name: "quota"}} }
		p.fill("a", service("batch", 0, 1000, 5))
		return func() {
			name := p.addPod(urgent)
			p.in(200, func() { p.updatePod(name, func(pod *v1.Pod) { pod.Spec.SchedulingGates = nil }) })
			p.in(210, p.autoscale)
		}
	}).wantAtMost(t, delayWith(""), tally{longestWait: 272})
}

// Four replicas fill the only node of an urgent pod, and their PDB wants three.
func TestTheDelayDoesNotUseUpTheTurns(t *testing.T) {
	scene(func(p *play) func() {
		web, urgent := service("web", 0, 1000, 5), service("urgent", preemptorPriority, 4000, 30)
		urgent.nodeSelector = map[string]string{"pool": "a"}
		p.fill("a", slices.Repeat([]*workload{web}, 4)...)
		p.addNode(&node{name: "spare", milliCPU: 4000})
		p.addPDB(web, 3)
		return func() {
			p.addPod(urgent)
			for second := range 200 {
				p.after(time.Duration(second)*time.Second, func() {
					if ready := len(p.podsOf(web, healthy)); ready < 3 || second < 120 && ready < 4 {
						t.Errorf("second %d: %d replicas are ready", second, ready)
					}
				})
			}
		}
	}).wantAtMost(t, delayWith("budgets: Exact, evictInTurn: 2m"), tally{victims: 4, longestWait: 160})
}

func TestTheOtherWaitsStandDuringTheDelay(t *testing.T) {
	oneByOne(1, 12, 20, 30).wantAtMost(t, delayWith(allWaits), tally{longestWait: 35})
	growth(12, 12, asItIs).wantAtMost(t, delayWith(allWaits), tally{victims: 12, longestWait: 155})
}

// Both pods of the only node are terminating when the urgent pod arrives, so it has to evict nobody. If it were delayed, their
// replacements would refill the node.
func TestAPodWhoseVictimsAllEndSoonIsNotDelayed(t *testing.T) {
	for name, priority := range map[string]int32{"the replacements never preempt": 0, "they may be nominated": preemptorPriority} {
		t.Run(name, func(t *testing.T) {
			scene(func(p *play) func() {
				p.fill("a", service("quick", priority, 1000, 10), service("slow", priority, 1000, 30))
				return func() {
					p.terminate(p.pods["quick-01"])
					p.terminate(p.pods["slow-01"])
					p.in(2, func() { p.addPod(service("urgent", 2000, 2000, 30)) })
				}
			}).wantLikeStock(t, delayWith(allWaits), "urgent", 35)
		})
	}
}
