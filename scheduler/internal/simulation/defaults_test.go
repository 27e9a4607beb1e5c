package simulation

// These scenes have the plugin without arguments. Their expected values are model-labelled.

import (
	"maps"
	"slices"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/kubernetes/pkg/apis/scheduling"
)

// wantWithoutArgs plays a scene, in which all urgent pods have to start. At most so many pods may be evicted, and
// none of the spared workloads'.
func (s scene) wantWithoutArgs(t *testing.T, most int, spared ...string) {
	s.play(t, "{}", func(p *play) {
		victims := slices.Sorted(maps.Keys(p.victims))
		isSpared := func(name string) bool { return slices.Contains(spared, p.victims[name].Labels["app"]) }
		if len(victims) > most || slices.ContainsFunc(victims, isSpared) {
			t.Errorf("the victims are %v; want at most %d, and none of %v", victims, most, spared)
		}
		if p.longestPending("urgent") == never {
			t.Error("an urgent pod never starts")
		}
	})
}

// Four replicas of search and the only pod of checkout are equal, except that checkout is the youngest.
func TestThePluginSparesALastReplica(t *testing.T) {
	scene(func(p *play) func() {
		search := service("search", 10, 1000, 30)
		for _, w := range []*workload{search, search, search, search, service("checkout", 10, 1000, 30)} {
			p.fill("main", w)
		}
		return func() { p.addPod(service("urgent", preemptorPriority, 1000, 30)) }
	}).wantWithoutArgs(t, 1, "checkout")
}

// Twelve new replicas of a spread service need one victim each.
func TestThePluginEvictsOnceForEachSpreadReplica(t *testing.T) {
	growth(12, 12, asItIs).wantWithoutArgs(t, 12)
}

// A preemptor needs twelve victims, and a webhook takes two seconds for each. The preemptor is deleted after one second, when
// four requests are under way.
func TestThePluginStopsEvictingForADeletedPreemptor(t *testing.T) {
	scene(func(p *play) func() {
		p.fill("main", slices.Repeat([]*workload{service("batch", 10, 250, 30)}, 12)...)
		p.admit = func(*v1.Pod) (time.Duration, error) { return 2 * time.Second, nil }
		return func() {
			name := p.addPod(service("cancelled", preemptorPriority, 3000, 30))
			p.in(1, func() { p.removePod(name) })
		}
	}).wantWithoutArgs(t, *workers)
}

// An earlier victim hangs on a node whose other pods stop normally. A critical pod can run only there.
func TestThePluginStartsACriticalPodBesideAStuckVictim(t *testing.T) {
	scene(func(p *play) func() {
		n := p.fill("main", service("hung", 20, 500, 30), service("batch", 10, 1000, 30))
		p.updatePod("hung-01", func(pod *v1.Pod) { setCondition(pod, v1.DisruptionTarget, v1.PodReasonPreemptionByScheduler) })
		p.end("hung-01", never)
		agent := service("urgent", scheduling.SystemCriticalPriority, 1000, 30)
		agent.kind, agent.nodeSelector = "DaemonSet", n.labels
		return func() { p.in(120, func() { p.addPod(agent) }) }
	}).wantWithoutArgs(t, 1)
}
