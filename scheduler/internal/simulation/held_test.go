package simulation

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
)

// slowCycles makes the preemptors' scheduling cycles take virtual time, and records them. The time passes before
// PostFilter, where it is hardest for the plugin to measure.
type slowCycles struct{ *play }

func (p *play) newSlowCycles(context.Context, runtime.Object, fwk.Handle) (fwk.Plugin, error) {
	return slowCycles{p}, nil
}

func (slowCycles) Name() string                                 { return "SlowCycles" }
func (slowCycles) PreFilterExtensions() fwk.PreFilterExtensions { return nil }

func (s slowCycles) PreFilter(_ context.Context, _ fwk.CycleState, pod *v1.Pod, _ []fwk.NodeInfo) (*fwk.PreFilterResult, *fwk.Status) {
	if preempts(pod) {
		s.locked(func() { s.cycles = append(s.cycles, pod) })
		time.Sleep(s.cycleTime)
	}
	return nil, nil
}

func withSlowCycles(profile config.KubeSchedulerProfile) config.KubeSchedulerProfile {
	profile.Plugins.PreFilter.Enabled = []config.Plugin{{Name: slowCycles{}.Name()}}
	return profile
}

// cyclesDuring returns the pod of each cycle that a preemptor begins while do runs.
func (p *play) cyclesDuring(do func()) (pods []*v1.Pod) {
	p.locked(func() { p.cycles = nil })
	do()
	p.locked(func() { pods = slices.Clone(p.cycles) })
	return pods
}

// A crowd is a number of urgent pods, of ten priorities, that a protection keeps from the only two nodes.
type crowd struct {
	pods      int
	byPDB     bool // or else by minRunTime
	cycleTime time.Duration
}

// The times count from the start of the play. Between churnBegins and churnEnds, twice a second a pod that
// requests nothing loses its protection. That makes all held pods due, although it helps none of them.
const (
	churnBegins    = time.Minute
	churnEnds      = churnBegins + time.Minute
	churnPeriod    = time.Second / 2
	churnedPods    = int((churnEnds - churnBegins) / churnPeriod)
	protectionEnds = 3*time.Minute + 100*time.Millisecond
)

// placesPerNode leaves room beside the pods that are nominated while they wait for minRunTime. Otherwise no
// eviction could help the other pods, and they would not be held back.
const placesPerNode = 16

func (c crowd) String() string {
	return fmt.Sprintf("%d by %s", c.pods, map[bool]string{true: "a PDB", false: "minRunTime"}[c.byPDB])
}

func (p *play) sleepUntil(at time.Duration) { time.Sleep(time.Until(p.began.Add(at))) }

func (c crowd) populate(p *play) {
	p.cycleTime = c.cycleTime
	web := &workload{name: "web", scheduler: v1.DefaultSchedulerName, graceSeconds: shortGrace}
	db := &workload{name: "db", scheduler: v1.DefaultSchedulerName, graceSeconds: shortGrace, milliCPU: nodeCPU}
	protectedUntil := func(w *workload, n *node, end time.Duration) {
		p.addOldPod(w, n, time.Hour-end)
	}
	for i := range 2 {
		p.addNode(&node{name: fmt.Sprint("node", i), milliCPU: nodeCPU})
		protectedUntil(db, p.nodes[i], protectionEnds)
	}
	for i := range churnedPods {
		end := churnBegins + time.Duration(i)*churnPeriod
		protectedUntil(web, p.nodes[i%2], end)
		if c.byPDB {
			p.after(end, func() {
				p.updatePod(fmt.Sprintf("web-%02d", i+1), func(pod *v1.Pod) { pod.DeletionTimestamp = &metav1.Time{Time: now().Add(time.Hour)} })
			})
		}
	}
	if c.byPDB {
		p.addPDB(web, churnedPods)
		p.addPDB(db, 2)
		p.after(protectionEnds, func() { p.removePDB(db.name) })
	}
	for i := range c.pods {
		p.addPod(&workload{name: fmt.Sprint("urgent", i), priority: preemptorPriority + int32(i%10), milliCPU: nodeCPU / placesPerNode,
			scheduler: v1.DefaultSchedulerName})
	}
}

func (c crowd) play(t *testing.T, act func(*play)) {
	var kind trouble
	if !c.byPDB {
		kind.minRunTime = time.Hour
	}
	_, profile := kind.profiles(t)
	stage(t, kind, 0, withSlowCycles(profile), c.populate, act)
}

// smallPodsLeftPending creates a pod that fits anywhere every four seconds, and counts those that are not bound in
// two seconds.
func (p *play) smallPodsLeftPending(until time.Duration) (late int) {
	small := &workload{name: "small", scheduler: v1.DefaultSchedulerName}
	for time.Since(p.began) < until {
		var name string
		p.locked(func() { name = p.addPod(small) })
		time.Sleep(2 * time.Second)
		p.locked(func() {
			if pending(p.pods[name]) {
				late++
			}
		})
		time.Sleep(2 * time.Second)
	}
	return late
}

func TestHeldPodsLeaveHalfOfTheTimeToOthers(t *testing.T) {
	for _, c := range []crowd{
		{64, true, 100 * time.Millisecond}, {64, false, 100 * time.Millisecond},
		{1000, true, 12 * time.Millisecond}, {1000, false, 12 * time.Millisecond},
	} {
		t.Run(c.String(), func(t *testing.T) {
			t.Parallel()
			c.play(t, func(p *play) {
				p.sleepUntil(churnBegins)
				var late int
				cycles := p.cyclesDuring(func() { late = p.smallPodsLeftPending(churnEnds) })
				share := float64(len(cycles)) * c.cycleTime.Seconds() / (churnEnds - churnBegins).Seconds()
				tried := map[string]bool{}
				for _, pod := range cycles {
					tried[pod.Name] = true
				}
				t.Logf("%d retries of %d pods take %.2f of the time, and %d small pods are late", len(cycles), len(tried), share, late)
				if share > 0.55 || late > 0 || len(tried) < c.pods {
					t.Error("want at most about half of the time, no late pod, and a retry of every held pod")
				}
				c.checkEndOfProtection(t, p)
			})
		})
	}
}

// checkEndOfProtection wants the protection kept until its end, and then both nodes filled with urgent pods.
func (c crowd) checkEndOfProtection(t *testing.T, p *play) {
	p.sleepUntil(protectionEnds - time.Millisecond)
	p.locked(func() {
		if len(p.victims) > 0 {
			t.Errorf("%d pods are evicted during the protection", len(p.victims))
		}
	})
	p.sleepUntil(protectionEnds + time.Minute)
	p.locked(func() {
		started := p.podsWhere(func(pod *v1.Pod) bool { return preempts(pod) && !pending(pod) })
		if len(started) != 2*placesPerNode {
			t.Errorf("%d urgent pods start, want %d", len(started), 2*placesPerNode)
		}
	})
}

func TestHeldPodsAreTriedByPriority(t *testing.T) {
	c := crowd{64, true, 100 * time.Millisecond}
	c.play(t, func(p *play) {
		p.sleepUntil(protectionEnds)
		cycles := p.cyclesDuring(func() { time.Sleep(shortGrace * time.Second) })
		var first []*v1.Pod
		for _, pod := range cycles {
			if !slices.ContainsFunc(first, func(other *v1.Pod) bool { return other.Name == pod.Name }) {
				first = append(first, pod)
			}
		}
		byPriority := slices.IsSortedFunc(first, func(a, b *v1.Pod) int { return cmp.Compare(*b.Spec.Priority, *a.Spec.Priority) })
		if len(first) < 15 || !byPriority {
			t.Errorf("%d pods are tried, by priority: %t; want at least 15 by priority", len(first), byPriority)
		}
	})
}

func TestAFewHeldPodsAreTriedWithinASecond(t *testing.T) {
	for _, c := range []crowd{{8, true, 20 * time.Millisecond}, {8, false, 20 * time.Millisecond}} {
		t.Run(c.String(), func(t *testing.T) {
			c.play(t, func(p *play) {
				for _, end := range []time.Duration{churnBegins, churnBegins + 30*time.Second, protectionEnds} {
					p.sleepUntil(end)
					tried := map[string]bool{}
					for _, pod := range p.cyclesDuring(func() { time.Sleep(time.Second) }) {
						tried[pod.Name] = true
					}
					if len(tried) < c.pods {
						t.Errorf("%d pods are tried in the second after %v", len(tried), end)
					}
				}
			})
		})
	}
}
