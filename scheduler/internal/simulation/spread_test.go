package simulation

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
)

// pageArgs are those of the profile on the plugin's page.
const pageArgs = "{budgets: Respected, waitForTerminating: 1m}"

// spread has the pools of fill serve as a workload's zones.
func spread(w *workload) {
	w.spec = func(spec *v1.PodSpec) {
		spec.TopologySpreadConstraints = []v1.TopologySpreadConstraint{{TopologyKey: "pool", MaxSkew: 1, WhenUnsatisfiable: v1.DoNotSchedule,
			LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": w.name}}}}
	}
}

// growth has full nodes in three zones, each with its own batch job. The spread service web runs in the first two, and grows.
func growth(nodes, replicas int, prepare func(*play)) scene {
	return func(p *play) func() {
		web := service("web", preemptorPriority, 1000, 30)
		spread(web)
		var jobs []*workload
		for zone := range 3 {
			jobs = append(jobs, service(fmt.Sprint("batch", zone), 0, 1000, int64(10+10*zone)))
		}
		for i := range nodes {
			pods := slices.Repeat(jobs[i%3:i%3+1], 5)
			if i < 2 {
				pods = append(pods, web)
			}
			p.fill(fmt.Sprint(i%3), pods...)
		}
		prepare(p)
		return func() {
			for range replicas {
				p.addPod(web)
			}
		}
	}
}

func asItIs(*play) {}

// wantAtMost plays a scene, and fails if any figure is above its limit.
func (s scene) wantAtMost(t *testing.T, args string, limit tally) {
	t.Helper()
	var got tally
	var story string
	s.play(t, args, func(p *play) {
		p.addTo(&got)
		story = p.story()
	})
	t.Logf("%s: %+v", args, got)
	if got.victims > limit.victims || got.neverStarted > limit.neverStarted || got.longestWait > limit.longestWait {
		t.Errorf("want at most %+v:\n%s", limit, story)
	}
}

func TestASpreadServiceEvictsOnceForEachReplica(t *testing.T) {
	for _, other := range []string{
		"", "crossCheck: Full", "sparePinned: true",
		"budgets: Exact, evictInTurn: 2m", "minRunTime: 10m", "waitForTerminating: 1m",
	} {
		growth(12, 12, asItIs).wantAtMost(t, "{"+other+"}", tally{victims: 12, longestWait: 35})
	}
	growth(12, 12, func(p *play) { p.lag = 2 * time.Second }).wantAtMost(t, pageArgs, tally{victims: 12, longestWait: 50})
	growth(12, 12, func(p *play) { p.in(32, func() { p.restart() }) }).wantAtMost(t, pageArgs, tally{victims: 12, longestWait: 50})
}

// A sample is not seeded, and may send two siblings to one node. One of them may then have to evict again, as the manual says.
func TestASpreadServiceWithSamples(t *testing.T) {
	for _, nodes := range []string{"All", "Sample"} {
		growth(12, 12, asItIs).wantAtMost(t, "{minCandidateNodesAbsolute: 1, nodes: "+nodes+"}", tally{victims: 20, longestWait: 100})
	}
	var stock tally
	growth(330, 24, asItIs).play(t, stockArgs, func(p *play) { p.addTo(&stock) })
	t.Logf("DefaultPreemption: %+v", stock)
	growth(330, 24, asItIs).wantAtMost(t, pageArgs, tally{victims: min(30, stock.victims), longestWait: min(70, stock.longestWait)})
}

// With one node in each zone, most replicas are refused at first. Only a sibling's binding changes that.
func TestARefusedReplicaIsTriedWhenASiblingIsBound(t *testing.T) {
	for _, args := range []string{plainArgs, pageArgs} {
		growth(3, 12, asItIs).wantAtMost(t, args, tally{victims: 12, longestWait: 200})
	}
}

// Three replicas repel each other by zone. The library does not know the profile's default spread, so under one they count
// nobody, and all evict in the zone of the cheapest victims.
func TestAPodUnderADefaultSpreadCountsNobody(t *testing.T) {
	for _, hard := range []bool{false, true} {
		profile := profileWith(t, pageArgs)
		for _, c := range profile.PluginConfig {
			if args, ok := c.Args.(*config.PodTopologySpreadArgs); ok && hard {
				args.DefaultingType = config.ListDefaulting
				args.DefaultConstraints = []v1.TopologySpreadConstraint{{TopologyKey: v1.LabelHostname, MaxSkew: 1, WhenUnsatisfiable: v1.DoNotSchedule}}
			}
		}
		app, web := map[string]string{"app": "web"}, service("web", preemptorPriority, 1000, 30)
		web.spec = func(spec *v1.PodSpec) {
			apart := []v1.PodAffinityTerm{{TopologyKey: "pool", LabelSelector: &metav1.LabelSelector{MatchLabels: app}}}
			spec.Affinity = &v1.Affinity{PodAntiAffinity: &v1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: apart}}
		}
		stage(t, trouble{}, 0, profile, func(p *play) {
			p.publishNew(&v1.Service{Namespace: namespace, Name: "web", Spec: v1.ServiceSpec{Selector: app}})
			for i := range 9 {
				p.fill(fmt.Sprint(i%3), service(fmt.Sprint("batch", i), int32(i%3), 1000, 30))
			}
			for range 3 {
				p.addPod(web)
			}
		}, func(p *play) {
			time.Sleep(10 * time.Second)
			p.locked(func() {
				zones := sets.New[string]()
				for _, victim := range p.victims {
					zones.Insert(p.node(victim.Spec.NodeName).labels["pool"])
				}
				if want := map[bool]int{false: 3, true: 1}[hard]; len(zones) != want {
					t.Errorf("with a default spread %t, the victims are in %d zones, want %d", hard, len(zones), want)
				}
			})
		})
	}
}

// The first replica goes to the third zone, and the others are refused beside it until a protection ends.
func TestARefusalBesideNomineesEndsWithItsProtection(t *testing.T) {
	growth(6, 4, func(p *play) {
		p.workloads["batch2"].graceSeconds = 100
		for _, name := range []string{"batch0", "batch1"} {
			p.addPDB(p.workloads[name], 10)
			p.in(65, func() { p.removePDB(name) })
		}
	}).wantAtMost(t, pageArgs, tally{victims: 4, longestWait: 105})
}

func TestAFailingSiblingCostsTheOthersOneEvictionEach(t *testing.T) {
	for _, err := range []error{
		apierrors.NewInternalError(errors.New("the webhook is down")), apierrors.NewForbidden(podResource.GroupResource(), "", errors.New("denied")),
	} {
		growth(12, 12, func(p *play) { p.refuse(p.workloads["batch2"], 0, err) }).wantAtMost(t, pageArgs, tally{victims: 12, neverStarted: 12})
	}
}

func TestOverlappingRestartsOfSpreadServices(t *testing.T) {
	stock, ours := playRestarts(t, stockArgs, spread), playRestarts(t, pageArgs, spread)
	if 2*ours.victims > stock.victims || ours.longestWait > stock.longestWait+30 || ours.neverStarted > 0 {
		t.Error("want at most half of DefaultPreemption's victims, one more grace period, and all pods started")
	}
	delayed := playRestarts(t, delayWith(allWaits), spread)
	if 2*delayed.victims > stock.victims || delayed.longestWait > stock.longestWait+120 || delayed.neverStarted > 0 {
		t.Error("want the same with preemptionDelay, except for that delay")
	}
}
