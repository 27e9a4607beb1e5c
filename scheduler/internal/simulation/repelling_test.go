package simulation

// In these scenes a victim's replacement would like to start where its preemptor has to evict it again. Their expected values
// are model-labelled.

import (
	"fmt"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	featuregatetesting "k8s.io/component-base/featuregate/testing"
	"k8s.io/kubernetes/pkg/features"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"

	"example.com/preemption/scheduler/plugin"
)

// A feud has six nodes in three zones, with room to spare. Each domain of the key runs a replica of web, on its last node. The
// pods of urgent cannot start beside those, and the scheduler prefers the first nodes for a replacement.
type feud struct {
	key           string
	spread        bool // urgent has a spread that counts web, and not an anti-affinity
	webAvoids     bool // the anti-affinity is that of web
	groupedWeb    bool // each replica has a pod group
	gang          int  // urgent is a gang with so many members
	leaderChanges bool // it does so between the evictions and the creation of the replacements
	withoutFilter bool
}

func selectingApps(apps ...string) *metav1.LabelSelector {
	return &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{{Key: "app", Operator: metav1.LabelSelectorOpIn, Values: apps}}}
}

func keepingAwayFrom(key string, apps ...string) func(*v1.PodSpec) {
	terms := []v1.PodAffinityTerm{{TopologyKey: key, LabelSelector: selectingApps(apps...)}}
	return func(spec *v1.PodSpec) {
		spec.Affinity = &v1.Affinity{PodAntiAffinity: &v1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: terms}}
	}
}

func (p *play) addZonedNode(zone string) *node {
	n := &node{name: fmt.Sprint("node", len(p.nodes)), milliCPU: 4000}
	n.labels = map[string]string{v1.LabelHostname: n.name, v1.LabelTopologyZone: zone}
	p.addNode(n)
	return n
}

func (f feud) scene(p *play) func() {
	urgent, web, webs := service("urgent", 5000, 1000, 30), service("web", 10, 250, 30), []string{}
	for i := range 6 {
		n := p.addZonedNode(fmt.Sprint("zone", i/2))
		if f.key != v1.LabelHostname && i%2 == 0 {
			continue
		}
		if f.groupedWeb { // in one group, all replicas would go together
			web = service(fmt.Sprint("web", i), 10, 250, 30)
			p.addGroup(web, 1)
		}
		if f.webAvoids {
			web.spec = keepingAwayFrom(f.key, urgent.name)
		}
		p.addOldPod(web, n, time.Hour+time.Duration(i)*time.Minute)
		webs = append(webs, web.name)
	}
	if f.spread {
		urgent.spec = func(spec *v1.PodSpec) {
			spec.TopologySpreadConstraints = []v1.TopologySpreadConstraint{{TopologyKey: f.key, MaxSkew: 1, WhenUnsatisfiable: v1.DoNotSchedule,
				LabelSelector: selectingApps(append(webs, urgent.name)...)}}
		}
	} else if !f.webAvoids {
		urgent.spec = keepingAwayFrom(f.key, webs...)
	}
	if f.gang > 0 {
		p.addGroup(urgent, int32(f.gang))
		urgent.milliCPU = 3000 // each member needs a node
	}
	if f.spread { // a domain that nobody can enter holds the minimum at zero
		p.addOldPod(service("vault", 9000, 4000, 30), p.addZonedNode("closed"), time.Hour)
	}
	return func() {
		for range max(1, f.gang) {
			p.addPod(urgent)
		}
		if f.leaderChanges {
			p.after(informerLag+reactionTime/2, p.restart)
		}
	}
}

func (f feud) play(t *testing.T, s scene, judge func(*play)) {
	if f.groupedWeb || f.gang > 0 {
		farmProfile(t, stockArgs, false) // for the feature gates
	}
	profile := withoutArgs(profileWith(t, "{}"))
	if f.withoutFilter {
		profile.Plugins.Filter.Disabled = []config.Plugin{{Name: plugin.Name}}
	}
	s.playWith(t, profile, judge)
}

// feuds returns each kind of conflict by host and by zone.
func feuds() map[string]feud {
	all := map[string]feud{}
	for domain, key := range map[string]string{"host": v1.LabelHostname, "zone": v1.LabelTopologyZone} {
		for name, f := range map[string]feud{
			"anti-affinity":                    {},
			"the victim's anti-affinity":       {webAvoids: true},
			"spread":                           {spread: true},
			"victims in groups":                {groupedWeb: true},
			"spread beside victims in groups":  {spread: true, groupedWeb: true},
			"a gang":                           {gang: 2},
			"a gang beside victims in groups":  {gang: 2, groupedWeb: true},
			"a new leader":                     {leaderChanges: true},
			"a new leader, a gang and a group": {leaderChanges: true, gang: 2, groupedWeb: true},
		} {
			f.key = key
			all[name+" by "+domain] = f
		}
	}
	return all
}

func TestAReplacementKeepsOutOfItsPreemptorsDomain(t *testing.T) {
	for name, f := range feuds() {
		t.Run(name, func(t *testing.T) {
			f.play(t, f.scene, func(p *play) {
				want := 1
				if f.key == v1.LabelHostname { // a zone has a node for each member
					want = max(1, f.gang)
				}
				if len(p.victims) != want || p.longestPending("urgent") > 35 || p.longestPending("web") > 20 {
					t.Errorf("want %d victims, and all pods to start soon:\n%s", want, p.story())
				}
			})
		})
	}
}

// A composite group arrives while the victim stops. Only its second child has to keep out of the first zone.
func TestEachChildOfACompositeGroupIsRepelledByItself(t *testing.T) {
	featuregatetesting.SetFeatureGatesDuringTest(t, utilfeature.DefaultFeatureGate, featuregatetesting.FeatureOverrides{
		features.GenericWorkload: true, features.TopologyAwareWorkloadScheduling: true, features.CompositePodGroup: true})
	feud{}.play(t, func(p *play) func() {
		urgent, api, web := service("urgent", 5000, 4000, 30), service("api", 10, 500, 30), service("web", 10, 500, 30)
		urgent.spec, urgent.nodeSelector = keepingAwayFrom(v1.LabelTopologyZone, "web"), map[string]string{v1.LabelHostname: "node0"}
		p.addOldPod(service("batch", 10, 500, 30), p.addZonedNode("first"), time.Hour)
		p.addZonedNode("first")
		p.addZonedNode("second")
		return func() {
			p.addPod(urgent)
			p.in(5, func() {
				(&farm{play: p}).composite("shop", api, web)
				for _, w := range []*workload{api, api, web, web} {
					p.addPod(w)
				}
			})
		}
	}, func(p *play) {
		if p.pods["api-02"].Spec.NodeName != "node1" || p.pods["web-02"].Spec.NodeName != "node2" || p.longestPending("urgent") > 35 {
			t.Errorf("want api in the first zone, web in the second, and urgent to start:\n%s", p.story())
		}
	})
}

// The victim takes ten minutes to stop, and its replacement can run only in the zone that urgent has closed.
func TestARepelledPodStartsWhenTheNominationEnds(t *testing.T) {
	for name, grouped := range map[string]bool{"a pod": false, "a group": true} {
		for ending, end := range map[string]func(*play){
			"is deleted":       func(p *play) { p.removePod("urgent-01") },
			"is being deleted": func(p *play) { p.end("urgent-01", never) },
			"starts elsewhere": func(p *play) { p.addZonedNode("other") },
		} {
			t.Run(name+" whose nominee "+ending, func(t *testing.T) {
				feud{groupedWeb: grouped}.play(t, func(p *play) func() {
					web, urgent := service("web", 10, 1000, 600), service("urgent", 5000, 1000, 30)
					urgent.spec, web.nodeSelector = keepingAwayFrom(v1.LabelTopologyZone, "web"), map[string]string{v1.LabelTopologyZone: "zone"}
					if grouped {
						p.addGroup(web, 1)
					}
					p.addOldPod(web, p.addZonedNode("zone"), time.Hour)
					p.addZonedNode("zone")
					return func() {
						p.addPod(urgent)
						p.in(60, func() { end(p) })
					}
				}, func(p *play) {
					if wait := p.pendingFor("web-02"); len(p.victims) != 1 || wait < 59 || wait > 71 {
						t.Errorf("want one victim, whose replacement starts after a minute:\n%s", p.story())
					}
				})
			})
		}
	}
}

// Twelve minutes have 24 grace periods. The back-offs leave time for seven decisions. The circle of a spread ends by itself
// within seconds, once the terminating victims fill the domain.
func TestWithoutTheFilterACircleSlowsDown(t *testing.T) {
	for name, f := range feuds() {
		if f.withoutFilter = true; f.leaderChanges {
			continue
		}
		t.Run(name, func(t *testing.T) {
			f.play(t, f.scene, func(p *play) {
				if f.spread && p.longestPending("urgent") > 35 {
					t.Errorf("a back-off has kept the pod from starting:\n%s", p.story())
				}
				if !f.spread && len(p.victims) > 7*max(1, f.gang) {
					t.Errorf("%d victims:\n%s", len(p.victims), p.story())
				}
				// The message for a gang is in the condition of its PodGroup.
				if pod := p.pods["urgent-01"]; f.gang == 0 && pending(pod) && !strings.Contains(fmt.Sprint(pod.Status.Conditions), "under multiPoint") {
					t.Errorf("the pod does not say what to do: %v", pod.Status.Conditions)
				}
			})
		})
	}
}
