package plugin

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework"

	"example.com/preemption/scheduler/internal/statustext"
)

func shunning(app, key string, p *v1.Pod) *v1.Pod {
	terms := []v1.PodAffinityTerm{{LabelSelector: selecting(app), TopologyKey: key}}
	p.Spec.Affinity = &v1.Affinity{PodAntiAffinity: &v1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: terms}}
	return p
}

func webPod(name, on string, cpu int64) *v1.Pod { return ready(pod(name, on, 10, cpu, 1), "web") }

// twoZones has n1 and n4 in one zone, and n2 in another. Only on n1 can db evict, and n4 is too small for it.
func twoZones() setup {
	return setup{
		nodes: []*v1.Node{node("n1", 2000), node("n2", 2000), node("n4", 1000)},
		pods:  []*v1.Pod{pod("batch", "n1", 0, 2000, 1), pod("vault", "n2", 1000, 1000, 1)},
	}
}

// No informer shows the nomination of db, because a replacement can arrive before it.
func TestWhoIsKeptOutOfANomineesZone(t *testing.T) {
	type parts struct {
		*setup
		db, web *v1.Pod
	}
	for name, c := range map[string]struct {
		change   func(parts)
		repelled bool
	}{
		"a lower pod":              {func(parts) {}, true},
		"one that never preempts":  {func(x parts) { x.web.Spec.PreemptionPolicy = new(v1.PreemptNever) }, true},
		"one that avoids db":       {func(x parts) { x.db.Spec.Affinity = nil; shunning("db", "zone", x.web) }, true},
		"with an extender":         {func(x parts) { paths["extender"](x.setup) }, true},
		"in a program that embeds": {func(x parts) { x.embed = func(p *Plugin) fwk.Plugin { return struct{ *Plugin }{p} } }, true},
		"an equal pod":             {func(x parts) { *x.web.Spec.Priority = 100 }, false},
		"a higher pod":             {func(x parts) { *x.web.Spec.Priority = 101 }, false},
		"a pod of another app":     {func(x parts) { x.web.Labels["app"] = "api" }, false},
		"one of another namespace": {func(x parts) { x.web.Namespace = "other" }, false},
		"anti-affinity by host":    {func(x parts) { shunning("web", v1.LabelHostname, x.db) }, false},
		"a resize":                 {func(x parts) { x.web.Spec.NodeName = "n4" }, false},
		"shadow mode":              {func(x parts) { x.args.Shadow = true }, false},
		"a profile without Filter": {func(x parts) { x.plugins = withoutFilter }, false},
	} {
		inVirtualTime(t, name, func(t *testing.T) {
			x := parts{new(twoZones()), shunning("web", "zone", urgent("db")), webPod("web", "", 500)}
			c.change(x)
			b := newPolicyBench(t, *x.setup)
			b.wantEvicts(x.db, "n1", "batch")
			if repelled := !b.passes(x.web, "n4"); repelled != c.repelled {
				t.Errorf("kept off n4: %t, want %t", repelled, c.repelled)
			} else if repelled && !b.passes(x.web, "n2") {
				t.Error("it is kept out of the other zone too")
			}
		})
	}
}

func TestOnlyANomineeThatWillStartRepels(t *testing.T) {
	for name, end := range map[string]func(b *policyBench, db *v1.Pod){
		"it is being deleted":  func(_ *policyBench, db *v1.Pod) { db.DeletionTimestamp = new(metav1.Now()) },
		"it has lost its node": func(b *policyBench, _ *v1.Pod) { delete(b.nominated, "n1") },
	} {
		inVirtualTime(t, name, func(t *testing.T) {
			b, db := newPolicyBench(t, twoZones()), shunning("web", "zone", urgent("db"))
			b.wantEvicts(db, "n1", "batch")
			end(b, db)
			if !b.passes(webPod("web", "", 500), "n4") {
				t.Error("web is kept off n4")
			}
		})
	}
}

// The cheapest victim for web is in the zone of db. No filter of the plugin sees that node, because it is full.
func TestARepelledPodEvictsOnlyOutsideTheZone(t *testing.T) {
	full := func() setup {
		s := twoZones()
		s.pods = append(s.pods, pod("cheap", "n4", 1, 1000, 1), pod("dear", "n2", 2, 1000, 1))
		return s
	}
	for name, path := range paths {
		if name == "internal error" { // only the library knows the rule; see TestNobodyIsRepelledAfterAnInternalError
			continue
		}
		inVirtualTime(t, name, func(t *testing.T) {
			s := full()
			path(&s)
			b := newPolicyBench(t, s)
			b.wantEvicts(shunning("web", "zone", urgent("db")), "n1", "batch")
			b.wantEvicts(webPod("web", "", 1000), "n2", "dear")
			b.wantAgreement()
		})
	}
	for app, victim := range map[string]string{"web": "dear", "api": "cheap"} {
		inVirtualTime(t, "a group of "+app, func(t *testing.T) {
			s := full()
			s.nodes[2].Name, s.pods[2].Spec.NodeName = "n3", "n3" // a group tries n1 to n3
			s.features.EnableGenericWorkload = true
			b := newPolicyBench(t, s)
			b.wantEvicts(shunning("web", "zone", pod("db", "", 200, 2000, 0)), "n1", "batch")
			b.scheduleGang(ready(pod("member", "", 100, 1000, 0), app))
			if deleted := b.deleted(); !slices.Equal(deleted, []string{victim}) {
				t.Errorf("the group evicts %v, want %s", deleted, victim)
			}
		})
	}
}

// No time passes, so each replica could get the answer of the one before it.
func TestAReplicaGetsNoOutdatedAnswer(t *testing.T) {
	inVirtualTime(t, "a new nominee", func(t *testing.T) {
		s := twoZones()
		s.nodes, s.pods = append(s.nodes, node("n3", 2000)), append(s.pods, pod("cheap", "n3", -1, 2000, 1))
		b := newPolicyBench(t, s)
		b.wantEvicts(urgent("plain"), "n3", "cheap")
		first := b.passes(webPod("web-1", "", 500), "n4")
		b.wantEvicts(shunning("web", "zone", pod("db", "", 50, 2000, 0)), "n1", "batch")
		if !first || b.passes(webPod("web-2", "", 500), "n4") || b.passes(webPod("web-3", "", 500), "n4") {
			t.Error("want n4 to take only the first replica")
		}
	})
	inVirtualTime(t, "a spread that had room for one", func(t *testing.T) {
		s, db := twoZones(), urgent("db")
		db.Spec.TopologySpreadConstraints = []v1.TopologySpreadConstraint{
			{TopologyKey: "zone", MaxSkew: 1, WhenUnsatisfiable: v1.DoNotSchedule, LabelSelector: selecting("web")}}
		b := newPolicyBench(t, s)
		b.wantEvicts(db, "n1", "batch")
		first := b.passes(webPod("web-1", "", 100), "n4")
		b.replacePods(s.nodes, append(s.pods, webPod("web-1", "n4", 100))...)
		if !first || b.passes(webPod("web-2", "", 100), "n4") {
			t.Error("want n4 to take only the first replica")
		}
	})
}

func TestNobodyIsRepelledAfterAnInternalError(t *testing.T) {
	inVirtualTime(t, "", func(t *testing.T) {
		s := twoZones()
		s.nodes = append(s.nodes, node("n3", 0))
		paths["internal error"](&s)
		b := newPolicyBench(t, s)
		b.wantEvicts(shunning("web", "zone", urgent("db")), "n1", "batch")
		if !b.passes(webPod("web", "", 500), "n4") {
			t.Error("web is kept off n4")
		}
	})
}

func TestARepelledPodIsToldWhy(t *testing.T) {
	inVirtualTime(t, "", func(t *testing.T) {
		b := newPolicyBench(t, twoZones())
		b.wantEvicts(shunning("web", "zone", urgent("db")), "n1", "batch")
		n4, err := b.snapshot.Get("n4")
		b.fatal(err)
		status := b.plugin.Filter(t.Context(), framework.NewCycleState(), webPod("web", "", 500), n4)
		if status.Code() != fwk.UnschedulableAndUnresolvable || status.Message() != statustext.RepelledByNominee {
			t.Errorf("the status is %v", status)
		}
	})
}

// In each round the victims are gone, and a new pod has started in the zone of db, which avoids web.
func TestWithoutFilterOnlyACircleBacksOff(t *testing.T) {
	owned := func(owner string, p *v1.Pod) *v1.Pod {
		p.OwnerReferences = []metav1.OwnerReference{{Kind: "ReplicaSet", Name: owner, Controller: new(true)}}
		p.CreationTimestamp, p.Status.StartTime = metav1.Now(), new(metav1.Now())
		return p
	}
	replacement := func(i int) []*v1.Pod { return []*v1.Pod{owned("web", webPod(fmt.Sprint("web-", i), "n1", 500))} }
	const slow, quick = 16 * time.Second, 5 * time.Second
	for name, c := range map[string]struct {
		next     func(round int) []*v1.Pod
		period   time.Duration
		backsOff bool
	}{
		"replacements": {replacement, slow, true},
		"replacements for less than half a minute": {replacement, quick, false},
		"pods of a new workload each time": {func(i int) []*v1.Pod {
			return []*v1.Pod{owned(fmt.Sprint("web-", i), webPod(fmt.Sprint("web-", i), "n1", 500))}
		}, slow, false},
		"replacements start in another zone, and other pods take the room": {func(i int) []*v1.Pod {
			first := "n2"
			if i == 0 {
				first = "n1"
			}
			return []*v1.Pod{owned("web", webPod(fmt.Sprint("web-", i), first, 500)), owned(fmt.Sprint("job-", i), pod(fmt.Sprint("job-", i), "n1", 0, 500, 1))}
		}, slow, false},
	} {
		for _, path := range []string{"library", "group"} {
			inVirtualTime(t, name+" "+path, func(t *testing.T) {
				s := twoZones()
				s.pods, s.plugins, s.features.EnableGenericWorkload = s.pods[1:], withoutFilter, path == "group"
				b, db := newPolicyBench(t, s), nominatedTo("n1", shunning("web", "zone", urgent("db")))
				var previous []*v1.Pod
				for round := range 4 {
					for _, p := range previous {
						b.fatal(b.pods.Delete(p))
					}
					previous = c.next(round)
					b.replacePods(s.nodes, slices.Concat(s.pods, previous)...)
					status := b.attempt(path, db)
					want := c.backsOff && round == 3
					if backsOff := strings.Contains(status.Message(), "enables Preemption under multiPoint"); backsOff != want || (len(b.deleted()) == 0) != want {
						t.Fatalf("round %d: %v; want a back-off instead of evictions: %t", round, status, want)
					}
					time.Sleep(c.period)
				}
			})
		}
	}
}
