package simulation

import (
	"math"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	featuregatetesting "k8s.io/component-base/featuregate/testing"
	"k8s.io/kubernetes/pkg/features"
)

// youngFor8m protects the pods that fill a scene's nodes for about eight minutes, which is longer than the delay.
const youngFor8m = "minRunTime: 24h8m"

// gangArrives has a gang of eight pods that needs the room of eight batch pods. It calls meanwhile before they are created.
func gangArrives(t *testing.T, meanwhile func(p *play, train *workload)) scene {
	featuregatetesting.SetFeatureGateDuringTest(t, utilfeature.DefaultFeatureGate, features.GenericWorkload, true)
	return func(p *play) func() {
		train, batch := service("train", preemptorPriority, 1000, 30), service("batch", 0, 1000, 5)
		batch.scheduler = "nobody"
		p.fill("a", batch, batch, batch, batch)
		p.fill("a", batch, batch, batch, batch)
		p.addGroup(train, 8)
		return func() {
			meanwhile(p, train)
			for range 8 {
				p.addPod(train)
			}
		}
	}
}

func undisturbed(*play, *workload) {}

func (s scene) tally(t *testing.T, args string) (got tally) {
	s.play(t, args, func(p *play) { p.addTo(&got) })
	t.Logf("%s: %+v", args, got)
	return got
}

// It starts as early as a gang that can evict nobody.
func TestAGangThatWaitsForMinRunTimeGetsNodes(t *testing.T) {
	s := gangArrives(t, func(p *play, _ *workload) { p.in(10, p.autoscale) })
	neverNominated := s.tally(t, "{neverEvict: {matchLabels: {app: batch}}}")
	s.wantAtMost(t, delayWith(youngFor8m), tally{longestWait: neverNominated.longestWait + 1})
	if got := s.tally(t, "{"+youngFor8m+"}"); got.victims != 8 {
		t.Errorf("%d victims without the delay, want 8: the nominations hide the gang from the autoscaler", got.victims)
	}
}

func TestTheDelayNeverHoldsAGangBack(t *testing.T) {
	for name, args := range map[string]string{
		"nothing protects its victims":      "budgets: Exact",
		"its victims have run long enough":  "minRunTime: 1h",
		"minRunTime ends during the delay":  "minRunTime: 24h1m",
		"minRunTime ends after that period": youngFor8m,
	} {
		t.Run(name, func(t *testing.T) {
			s := gangArrives(t, undisturbed)
			with, without := s.tally(t, delayWith(args)), s.tally(t, "{"+args+"}")
			if with.victims != 8 || with.neverStarted > 0 || math.Abs(with.longestWait-without.longestWait) > 2 {
				t.Errorf("%+v with the delay, want %+v as without it", with, without)
			}
		})
	}
}

func TestWhenAGangThatWaitsForMinRunTimeIsNominated(t *testing.T) {
	restarts := func(p *play, _ *workload) {
		p.in(40, func() { p.restart() })
		p.in(90, func() { p.restart() })
		p.in(150, func() { p.restart() })
	}
	ungate := func(pod *v1.Pod) { pod.Spec.SchedulingGates = nil }
	for name, test := range map[string]struct {
		args      string
		meanwhile func(*play, *workload)
		second    float64
	}{
		"at the end of the delay":    {"", undisturbed, 120},
		"also if the leader changes": {"", restarts, 120},
		"also if a member is younger": {"", func(p *play, train *workload) {
			p.in(20, func() { p.removePod("train-01") })
			p.in(30, func() {
				if len(p.podsOf(train, pending)) < 8 {
					p.addPod(train)
				}
			})
			restarts(p, train)
		}, 120},
		"the delay begins when its gates are removed": {"", func(p *play, train *workload) {
			train.spec = func(spec *v1.PodSpec) { spec.SchedulingGates = []v1.PodSchedulingGate{{Name: "quota"}} }
			p.in(60, func() {
				for _, pod := range p.podsOf(train, pending) {
					p.updatePod(pod.Name, ungate)
				}
			})
		}, 180},
		"at once by skipDelayFromPriority":  {", skipDelayFromPriority: 1", undisturbed, 0},
		"at once if its members are pinned": {"", func(_ *play, train *workload) { train.kind = "DaemonSet" }, 0},
	} {
		t.Run(name, func(t *testing.T) {
			gangArrives(t, func(p *play, train *workload) {
				test.meanwhile(p, train)
				for second := 5.0; second < 300; second += 10 {
					p.in(second, func() {
						nominees := p.podsOf(train, func(pod *v1.Pod) bool { return pod.Status.NominatedNodeName != "" })
						if second < test.second && len(nominees) > 0 || second > test.second && len(nominees) < 8 {
							t.Errorf("second %.0f: %d members are nominated, want all from second %.0f on", second, len(nominees), test.second)
						}
					})
				}
			}).play(t, delayWith(youngFor8m+test.args), func(*play) {})
		})
	}
}

// The gang needs a whole node, of which young has half. Without nominations, late takes the other half after 100 seconds, and
// minRunTime protects it too.
func TestALowerPodCanTakeTheRoomOfAGangDuringTheDelay(t *testing.T) {
	featuregatetesting.SetFeatureGateDuringTest(t, utilfeature.DefaultFeatureGate, features.GenericWorkload, true)
	s := scene(func(p *play) func() {
		train, n := service("train", preemptorPriority, 1000, 30), &node{name: "node0", milliCPU: 2000}
		p.addNode(n)
		p.addGroup(train, 2)
		return func() {
			p.addOldPod(service("young", 0, 1000, 5), n, time.Second)
			p.in(1, func() { p.addPod(train) })
			p.in(1, func() { p.addPod(train) })
			p.in(100, func() { p.addPod(service("late", 0, 1000, 5)) })
		}
	})
	with, without := s.tally(t, delayWith("minRunTime: 5m")), s.tally(t, "{minRunTime: 5m}")
	if with.victims != 2 || without.victims != 1 || with.neverStarted > 0 || with.longestWait > without.longestWait+120 {
		t.Errorf("%+v with the delay and %+v without; want one more victim, and a start that is later by at most the delay", with, without)
	}
}
