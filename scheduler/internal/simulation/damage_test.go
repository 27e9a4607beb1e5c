//go:build unix

package simulation

import (
	"cmp"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"k8s.io/kubernetes/pkg/scheduler/apis/config"

	"example.com/preemption/internal/testkit/size"
)

// A damage is what a scheduler has done to ordinary clusters. It is counted from the pods' histories, and shares no code
// with the plugin.
type damage struct {
	victims, readyReplicas, outages, brokenPDBs float64
	preemptors, neverStarted, waitSeconds       float64
	processorSeconds                            float64 // with the stand-ins
}

// firstNote returns when a pod's history first has the text.
func firstNote(history []string, text string) (seconds float64, found bool) {
	i := slices.IndexFunc(history, func(line string) bool { return strings.Contains(line, text) })
	if i < 0 {
		return 0, false
	}
	_, err := fmt.Sscanf(history[i], "%fs", &seconds)
	return seconds, err == nil
}

// A readyChange says that a workload has gained or lost a ready pod.
type readyChange struct {
	at   float64
	pods int
}

func (d *damage) add(m *ordinaryCluster, p *play) {
	changes := map[*workload][]readyChange{}
	for name, history := range p.history {
		w, victim := p.workloads[name[:strings.LastIndex(name, "-")]], p.victims[name]
		bound, isBound := firstNote(history, "bound to")
		if w.priority == urgentTier {
			if !isBound {
				d.neverStarted++
				bound = time.Since(p.began).Seconds() // so that leaving a pod pending does not shorten the mean
			}
			created, _ := firstNote(history, "created")
			d.preemptors++
			d.waitSeconds += bound - created
			continue
		}
		if isBound && (victim == nil || healthy(victim)) {
			changes[w] = append(changes[w], readyChange{bound + startTime.Seconds() - 0.11, 1}) // the history has tenths
		}
		if victim != nil {
			d.victims++
		}
		if victim != nil && healthy(victim) {
			evicted, _ := firstNote(history, "evicted")
			changes[w] = append(changes[w], readyChange{evicted, -1})
		}
	}
	for w, ready := range m.initial {
		if w.kind != "Job" {
			d.addService(ready, m.needed[w], changes[w])
		}
	}
}

func (d *damage) addService(ready, minAvailable int, changes []readyChange) {
	slices.SortFunc(changes, func(a, b readyChange) int { return cmp.Or(cmp.Compare(a.at, b.at), b.pods-a.pods) })
	broken := false
	for _, change := range changes {
		ready += change.pods
		if change.pods < 0 {
			d.readyReplicas++
			broken = broken || ready < minAvailable
		}
		if ready == 0 {
			d.outages++
		}
	}
	if broken {
		d.brokenPDBs++
	}
}

func processorTime() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // it fails only for wrong arguments
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

func (d *damage) play(t *testing.T, seed uint64, profile config.KubeSchedulerProfile) {
	m, kind := newOrdinaryCluster(seed), trouble{}
	if m.trouble == "failing" {
		kind.faults, kind.oneIn = failures, 3
	}
	profile.Plugins.PreScore, profile.Plugins.Score = config.PluginSet{}, config.PluginSet{} // kube-scheduler's own scores
	runtime.GC()
	stage(t, kind, seed, profile, m.populate, func(p *play) {
		time.Sleep(10 * time.Second)
		began := processorTime()
		p.locked(func() { p.arrivalsBegan = time.Now() })
		for i := range 4 {
			p.locked(func() { m.burst(p, i) })
			time.Sleep(time.Duration(10+m.random.IntN(80)) * time.Second)
		}
		time.Sleep(ordinaryTime - time.Since(p.began))
		p.locked(func() { d.add(m, p) })
		d.processorSeconds += (processorTime() - began).Seconds()
	})
}

// TestOrdinaryClusters has the figures of scheduler/plugin/README.md. A few clusters show only the largest differences,
// so the narrow limits need FULL_TESTS=1.
func TestOrdinaryClusters(t *testing.T) {
	const enough = 112
	seeds := uint64(size.ByLevel(7, 14, enough)) * *scale
	var stock, own damage
	for seed := uint64(1); seed <= seeds; seed++ {
		stock.play(t, seed, profileWith(t, stockArgs))
		own.play(t, seed, withoutArgs(profileWith(t, "{}")))
	}
	t.Logf("DefaultPreemption: %+v", stock)
	t.Logf("The plugin:        %+v", own)
	if own.outages >= stock.outages || own.neverStarted > stock.neverStarted {
		t.Error("want fewer outages, and no more pods that never start")
	}
	if seeds < enough {
		return
	}
	for what, share := range map[string]struct{ is, most float64 }{
		"outages":        {own.outages / stock.outages, 0.65},
		"broken PDBs":    {own.brokenPDBs / stock.brokenPDBs, 0.4},
		"victims":        {own.victims / stock.victims, 1.05},
		"ready replicas": {own.readyReplicas / stock.readyReplicas, 1.25},
		"waiting time":   {own.waitSeconds / stock.waitSeconds, 1.05},
	} {
		if share.is > share.most {
			t.Errorf("the plugin has %.2f of DefaultPreemption's %s, want at most %.2f", share.is, what, share.most)
		}
	}
}
