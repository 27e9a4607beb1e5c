package schedule_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/searches"
)

const (
	mustWait      = "it has to wait for pods that it may not evict"
	orConstraints = ", unless a filter or its own constraints keep it out"
	tooLarge      = "it would not fit even on empty nodes: "
	needsCordoned = "it needs nodes that are unschedulable"
	unplaced      = "it has found no place, although the nodes are empty: "
)

// Four full nodes of 8 GPUs and 32 cores stand in two zones.
func TestARefusalSaysWhy(t *testing.T) {
	one := func(gpus int64, change func(*preemption.Pod)) func(*platform) {
		return func(s *platform) {
			p := sized(gpus, "new-0", 0, "")
			change(p)
			s.add(p)
		}
	}
	gang := func(size int, gpus int64, group preemption.PodGroup, change func(*preemption.Pod)) func(*platform) {
		return func(s *platform) {
			p := inGroup("new", sized(gpus, "new", 0, ""))
			change(p)
			s.job(p, size)
			group.Name, group.DisruptionMode = "new", preemption.DisruptAll
			s.must(s.SetPodGroup(&group))
		}
	}
	asItIs, anywhere, inZone := func(*preemption.Pod) {}, preemption.PodGroup{}, preemption.PodGroup{Within: "zone"}
	apartBy := func(key string) func(*preemption.Pod) {
		return func(p *preemption.Pod) {
			p.Labels, p.Constraints = map[string]string{"app": "new"}, apartFrom("new", key)
		}
	}
	apart, withPort := apartBy("host"), func(p *preemption.Pod) { p.HostPorts = []preemption.HostPort{{Port: 80}} }
	inZoneA := func(p *preemption.Pod) { p.NodeSelector = map[string]string{"zone": "a"} }
	besideFreeRole := func(size int, gpus int64, restrict func(*preemption.Pod)) func(*platform) {
		return func(s *platform) {
			gang(size, gpus, anywhere, restrict)(s)
			s.job(inGroup("new", sized(gpus, "other", 0, "")), 2)
		}
	}
	withNode := func(zone string, size preemption.Resources, add func(*platform)) func(*platform) {
		return func(s *platform) {
			s.addNode("further", zone, size)
			add(s)
		}
	}
	withLauncher := func(s *platform) {
		gang(4, 8, anywhere, asItIs)(s)
		s.add(inGroup("new", sized(1, "new-launcher", 0, "")))
	}
	for _, c := range []struct {
		add  func(*platform)
		want string
	}{
		{one(8, asItIs), mustWait},
		{one(8, func(p *preemption.Pod) { p.PreemptionPolicy = preemption.PreemptNever }), mustWait + "; its policy is PreemptNever"},
		{one(8, func(p *preemption.Pod) { p.Unjudged = "it has a volume" }), "it has a volume"},
		{one(16, asItIs), tooLarge + "a pod requests 16 gpu, and the nodes that it may use have at most 8"},
		{one(1, func(p *preemption.Pod) { p.Requests["tpu"] = 1 }), tooLarge + "a pod requests 1 tpu, and the nodes that it may use have at most 0"},
		{one(1, func(p *preemption.Pod) { p.NodeSelector = map[string]string{"zone": "c"} }),
			tooLarge + "filters rule out 4 of 4 nodes: 4 node(s) didn't match Pod's node affinity/selector"},
		{one(1, func(p *preemption.Pod) { p.Constraints = spreading(selecting("app")) }),
			tooLarge + "filters rule out 4 of 4 nodes: 4 node(s) didn't match pod topology spread constraints (missing required label)"},
		{func(s *platform) {
			s.addNode("wide", "a", preemption.Resources{preemption.CPU: 64})
			s.add(withCores(64, sized(1, "new-0", 0, "")))
		}, tooLarge + "no node that a pod may use has 64m cpu and 1 gpu"},
		{func(s *platform) {
			s.must(s.AddNode(&preemption.Node{Name: "large", Unschedulable: true, Allocatable: preemption.Resources{gpu: 16}}))
			one(16, asItIs)(s)
		}, needsCordoned},

		{gang(4, 8, anywhere, asItIs), mustWait},
		{gang(5, 8, anywhere, asItIs), tooLarge + "it needs room for 5 pods, but gpu leaves room for 4"},
		{gang(5, 8, preemption.PodGroup{MinCount: 4}, asItIs), mustWait},
		{gang(4, 4, inZone, asItIs), mustWait},
		{gang(3, 5, inZone, asItIs), tooLarge + "it needs room for 3 pods in one zone, but gpu leaves room for 2"},
		{gang(1, 1, preemption.PodGroup{Within: "rack"}, asItIs), tooLarge + "no node has the label rack"},
		{gang(4, 1, anywhere, apart), mustWait},
		{gang(5, 1, anywhere, apart), tooLarge + "it needs room for 5 pods, but their anti-affinity leaves room for 4"},
		{gang(3, 1, anywhere, apartBy("zone")), tooLarge + "it needs room for 3 pods, but their anti-affinity leaves room for 2"},
		{gang(5, 1, anywhere, withPort), tooLarge + "it needs room for 5 pods, but a host port leaves room for 4"},
		{gang(5, 8, anywhere, withPort), tooLarge + "it needs room for 5 pods, but gpu leaves room for 4"},
		{gang(5, 8, anywhere, func(p *preemption.Pod) { withCores(1, p) }), tooLarge + "it needs room for 5 pods, but gpu leaves room for 4"},
		{gang(5, 1, anywhere, func(p *preemption.Pod) { withCores(32, p) }), tooLarge + "it needs room for 5 pods, but cpu leaves room for 4"},
		{withNode("c", nil, gang(5, 1, anywhere, apart)), tooLarge + "it needs room for 5 pods, but their anti-affinity leaves room for 4"},
		{withNode("c", nil, gang(3, 5, inZone, asItIs)), tooLarge + "it needs room for 3 pods in one zone, but gpu leaves room for 2"},
		{withNode("c", preemption.Resources{gpu: 16, preemption.PodCount: 0}, one(16, asItIs)),
			tooLarge + "a pod requests 16 gpu, and the nodes that it may use have at most 8; filters rule out 1 of 5 nodes: 1 node(s) allow no pods"},
		{besideFreeRole(4, 1, withPort), mustWait},
		{besideFreeRole(4, 1, apart), mustWait},
		{besideFreeRole(2, 8, inZoneA), mustWait},
		{func(s *platform) { // only the first role avoids the others, which may share a node
			besideFreeRole(3, 1, apart)(s)
			for _, name := range []string{"other-0", "other-1"} {
				s.change(name, func(p *preemption.Pod) { p.Labels = map[string]string{"app": "new"} })
			}
		}, mustWait},
		{func(s *platform) { // of two roles that are too large, it names the one that lacks more
			gang(9, 8, anywhere, asItIs)(s)
			s.job(inGroup("new", sized(5, "other", 0, "")), 5)
		}, tooLarge + "it needs room for 9 pods, but gpu leaves room for 4"},
		{func(s *platform) { // a cordon may be lifted, but the node has another taint too
			own := []preemption.Taint{{Key: "own", Effect: preemption.NoSchedule}}
			s.must(s.AddNode(&preemption.Node{Name: "large", Unschedulable: true, Taints: own, Allocatable: preemption.Resources{gpu: 16}}))
			one(16, asItIs)(s)
		}, tooLarge + "a pod requests 16 gpu, and the nodes that it may use have at most 8; filters rule out 1 of 5 nodes: 1 node(s) had untolerated taint(s)"},
		{func(s *platform) { // it does not need the pod that is too large
			gang(4, 8, preemption.PodGroup{MinCount: 4}, asItIs)(s)
			s.add(inGroup("new", sized(16, "new-huge", 0, "")))
		}, mustWait},
		{func(s *platform) { // nor all that its roles request together
			s.job(inGroup("new", sized(1, "other", 0, "")), 4)
			gang(4, 8, preemption.PodGroup{MinCount: 7}, asItIs)(s)
		}, mustWait},
		{func(s *platform) { // an earlier pod has shown that a node holds such a pod
			s.add(sized(8, "earlier", 0, ""))
			gang(5, 8, anywhere, asItIs)(s)
		}, tooLarge + "it needs room for 5 pods, but gpu leaves room for 4"},
		{func(s *platform) {
			s.add(sized(8, "earlier", 0, ""))
			gang(1, 1, preemption.PodGroup{Within: "rack"}, asItIs)(s)
		}, tooLarge + "no node has the label rack"},
		{func(s *platform) { // the earlier pod needs a label that no node has
			earlier := sized(8, "earlier", 0, "")
			earlier.Constraints = spreading(selecting("app"))
			s.add(earlier)
			one(8, func(p *preemption.Pod) { p.Constraints = spreadOverZones(1) })(s)
		}, mustWait + orConstraints},
		{one(8, func(p *preemption.Pod) {
			p.Constraints = &preemption.Constraints{PodAffinity: apartFrom("db", "zone").PodAntiAffinity}
		}), mustWait + orConstraints},
		{withLauncher, tooLarge + "its pods request 33 gpu, and the nodes have at most 32"},
	} {
		s := newPlatform(t, 0)
		for i := range 4 {
			s.addNode(fmt.Sprint("n", i), "ab"[i/2:][:1], preemption.Resources{gpu: 8, preemption.CPU: 32})
		}
		s.fill("")
		c.add(s)
		if s.play(time.Second); s.refusal["new-0"] != c.want && !(c.want == mustWait && strings.HasPrefix(s.refusal["new-0"], mustWait+";")) {
			t.Errorf("got %q, want %q", s.refusal["new-0"], c.want)
		}
	}
}

func TestARefusalGivesTheFiguresOfItsTeam(t *testing.T) {
	for gpus, want := range map[int64]string{
		2: mustWait,
		4: "its team's guarantee does not cover it, so it cannot reclaim room: queue ads is guaranteed 10 gpu and uses 8, and it requests 4",
		6: "its team's limit is in the way: queue sales may use 12 gpu and uses 8, and it requests 6",
	} {
		for _, group := range []string{"", "new"} {
			s := newPlatform(t, 2)
			s.must(s.SetQueue(&preemption.Queue{Name: "sales", Limit: preemption.Resources{gpu: 12}}))
			s.must(s.SetQueue(&preemption.Queue{Name: "ads", Parent: "sales", Guarantee: preemption.Resources{gpu: 10}}))
			s.must(s.SetQueue(&preemption.Queue{Name: "lab", Guarantee: preemption.Resources{gpu: 8}}))
			s.add(inQueue("ads", sized(8, "ours", 0, "n0")), inQueue("lab", sized(8, "theirs", 0, "n1")))
			s.job(inGroup(group, inQueue("ads", sized(gpus/2, "new", 0, ""))), 2)
			if group == "" {
				s.change("new-0", func(p *preemption.Pod) { p.Requests = preemption.Resources{gpu: gpus} })
			}
			if s.play(time.Second); s.refusal["new-0"] != want {
				t.Errorf("with the group %q got %q, want %q", group, s.refusal["new-0"], want)
			}
		}
	}
}

// The first pod of ads has evicted a borrower, and waits for that room. So the quota is spent although it does not run yet.
func TestARefusalTellsNomineesFromRunningPods(t *testing.T) {
	const held = " 10 gpu and uses 2, with 8 more held for its nominated pods, and it requests 8"
	for want, limit := range map[string]preemption.Resources{"queue ads is guaranteed" + held: nil, "queue ads may use" + held: {gpu: 10}} {
		s := newPlatform(t, 2)
		s.addNode("small", "", preemption.Resources{gpu: 2})
		s.teams(&preemption.Queue{Name: "ads", Guarantee: preemption.Resources{gpu: 10}, Limit: limit}, team("lab", "", 8))
		s.add(of("ads", "running", 0, 2, "small"))
		s.fill("lab")
		s.add(of("ads", "first", 0, 8, ""), of("ads", "second", 0, 8, ""))
		if s.play(time.Second); !strings.HasSuffix(s.refusal["second"], want) {
			t.Errorf("got %q, want it to end with %q", s.refusal["second"], want)
		}
	}
}

// The second pod costs no search, because it needs more than the first. Its reason is another one all the same.
func TestASkippedPodGetsItsOwnReason(t *testing.T) {
	s := newPlatform(t, 1)
	s.fill("")
	secret, large := sized(8, "secret", 0, ""), sized(16, "large", 0, "")
	secret.Namespace, large.Namespace = "a", "b"
	s.add(secret, large)
	watch := &searches.Watch{Context: s.Context()}
	for d, err := range s.Schedule(watch, noon, nil) {
		hasSearched := watch.HasSearched()
		if s.must(err); d.Pods[0].Name == "large" && (hasSearched || !strings.HasPrefix(d.Refusal, tooLarge) || strings.Contains(d.Refusal, "secret")) {
			t.Errorf("it has cost a search: %t, with the refusal %q", hasSearched, d.Refusal)
		}
	}
}

// The judge is a search on a cluster that has only the nodes. The refusal may not say that about a gang which fits there, and
// has to say it about a single pod which does not.
func TestARefusalIsRightAboutEmptyNodes(t *testing.T) {
	inLivelyWorlds(t, scheduler{}, "too large", func(w *world) {
		w.shrinkNodes()
		w.judge = func(d *preemption.Decision) {
			var group *preemption.PodGroup
			for _, g := range w.cluster.State().PodGroups {
				if g.Name == d.Pods[0].Group {
					group = g
				}
			}
			if d.Refusal == "" || group != nil && (group.MinCount > 0 || group.Parent != "") {
				return
			}
			g := new(preemption.Gang)
			for _, p := range d.Pods {
				p = p.Clone()
				p.Group, p.Queue, p.NominatedNode = "", "", ""
				g.Members = append(g.Members, p)
			}
			if group != nil {
				g.Within = group.Within
			}
			empty, err := preemption.NewCluster(preemption.ClusterState{Nodes: w.state.Nodes})
			w.must(err)
			r, err := new(preemption.Evaluator).PreemptGroup(w.Context(), empty, g, nil)
			w.must(err)
			fits, isTooLarge := r.Outcome == preemption.OutcomeFits, strings.HasPrefix(d.Refusal, tooLarge) || d.Refusal == needsCordoned
			if isTooLarge {
				w.count["too large"]++
			}
			if fits && isTooLarge || !fits && !isTooLarge && len(d.Pods) == 1 && d.Pods[0].Constraints == nil {
				w.Fatalf("seed %d: %s fits on empty nodes: %t, but %s", w.seed, d.Pods[0].Name, fits, d.Refusal)
			}
		}
		w.busyCycles = 8
		w.play(nil)
	})
}

// The pod could evict its lower teammate for the quota, but the pods of lab leave it no whole node.
func TestALimitThatIsNotInTheWayIsNotBlamed(t *testing.T) {
	s := newPlatform(t, 2)
	s.must(s.SetQueue(&preemption.Queue{Name: "ads", Guarantee: preemption.Resources{gpu: 8}, Limit: preemption.Resources{gpu: 8}}))
	s.must(s.SetQueue(&preemption.Queue{Name: "lab", Guarantee: preemption.Resources{gpu: 8}}))
	s.add(inQueue("lab", sized(1, "a", 0, "n0")), inQueue("lab", sized(1, "b", 0, "n1")), inQueue("ads", sized(4, "low", 0, "n0")))
	s.add(inQueue("ads", sized(8, "new", 5, "")))
	const want = mustWait + "; enough gpu is idle, but scattered: 10 in all, at most 7 on one node, and a pod needs 8"
	if s.play(time.Second); s.refusal["new"] != want {
		t.Errorf("got %q, want %q", s.refusal["new"], want)
	}
}

func TestARefusalNamesTheDepartmentThatCapsATeam(t *testing.T) {
	s := newPlatform(t, 1)
	s.must(s.SetQueue(&preemption.Queue{Name: "sales", Guarantee: preemption.Resources{gpu: 2}}))
	s.must(s.SetQueue(&preemption.Queue{Name: "ads", Parent: "sales", Guarantee: preemption.Resources{gpu: 8}}))
	s.must(s.SetQueue(&preemption.Queue{Name: "lab"}))
	s.fill("lab")
	s.add(inQueue("ads", sized(4, "new", 5, "")))
	if s.play(time.Second); !strings.HasSuffix(s.refusal["new"], "queue sales is guaranteed 2 gpu and uses 0, and it requests 4") {
		t.Errorf("got %q", s.refusal["new"])
	}
}

// Two empty nodes share a zone, and that of a third, unschedulable node has none.
func TestNobodyIsToldToWaitOnAnEmptyCluster(t *testing.T) {
	const overLimit = "its team's limit is in the way: queue %s may use 4 gpu and uses 0, and it requests 8"
	gang := func(size int, c *preemption.Constraints) func(*platform) {
		return func(s *platform) {
			like := inGroup("new", ofService("web", of("lab", "new", 0, 1, "")))
			like.Constraints = c
			s.job(like, size)
		}
	}
	inAllNamespaces := apartFrom("web", "host")
	inAllNamespaces.PodAntiAffinity[0].NamespaceSelector = new(preemption.Selector)
	for _, tt := range []struct {
		add  func(*platform)
		want string
	}{
		{func(s *platform) { s.add(of(legacy, "new-0", 0, 8, "")) }, fmt.Sprintf(overLimit, legacy)},
		{func(s *platform) { s.add(of("ads", "new-0", 2_000_000_000, 8, "")) }, fmt.Sprintf(overLimit, "ads")},
		{gang(3, inAllNamespaces), tooLarge + "it needs room for 3 pods, but their anti-affinity leaves room for 2"},
		{func(s *platform) {
			gang(3, apartFrom("web", "host"))(s)
			s.change("new-0", func(p *preemption.Pod) { p.Requests = nil })
		}, tooLarge + "it needs room for 3 pods, but their anti-affinity leaves room for 2"},
		{gang(2, spreadOverZones(1)), tooLarge + "its topology spread rules that out"},
		{func(s *platform) { // the two roles avoid each other, and there is one open zone
			like := inGroup("new", of("lab", "new", 0, 1, ""))
			like.Constraints = apartFrom("db", "zone")
			s.job(like, 1)
			s.job(inGroup("new", ofService("db", of("lab", "other", 0, 1, ""))), 1)
		}, tooLarge + "its anti-affinity rules that out"},
		{gang(1, &preemption.Constraints{PodAffinity: apartFrom("db", "zone").PodAntiAffinity}), "its pod affinity cannot be met on an empty cluster"},
		{func(s *platform) {
			s.job(inGroup("new", of("lab", "new", 0, 6, "")), 2)
			s.add(inGroup("new", of("lab", "new-head", 0, 3, "")))
		}, tooLarge + "the combination of its pods rules that out"},
	} {
		s := newPlatform(t, 0)
		s.addNode("a", "open", preemption.Resources{gpu: 8})
		s.addNode("b", "open", preemption.Resources{gpu: 8})
		s.must(s.AddNode(&preemption.Node{Name: "c", Unschedulable: true, Labels: map[string]string{"zone": "closed"}, Allocatable: preemption.Resources{preemption.PodCount: 0}}))
		limit := preemption.Resources{gpu: 4}
		s.teams(&preemption.Queue{Name: legacy, ByPriority: true, Limit: limit}, &preemption.Queue{Name: "ads", Limit: limit}, team("lab", "", 0))
		tt.add(s)
		if s.play(time.Second); s.refusal["new-0"] != tt.want && !strings.HasPrefix(s.refusal["new-0"], tt.want+"; ") {
			t.Errorf("got %q, want %q", s.refusal["new-0"], tt.want)
		}
	}
}

func TestARefusalNamesNoOtherTeam(t *testing.T) {
	inLivelyWorlds(t, scheduler{}, "refusals about another team", func(w *world) {
		w.judge = func(d *preemption.Decision) {
			if strings.Contains(d.Refusal, "another team") {
				w.count["refusals about another team"]++
			}
			own := w.queue(d.Pods[0].Queue)
			for _, q := range w.state.Queues {
				if q != own && q.Name != own.Parent && strings.Contains(d.Refusal, "queue "+q.Name) {
					w.Fatalf("seed %d: a pod of %s is told: %s", w.seed, own.Name, d.Refusal)
				}
			}
		}
		w.neverSkips, w.busyCycles = true, 6 // a refusal that others may share has no details
		w.play(nil)
	})
}

// Counting proves that a pod never fits only if the caller has kept the filters that it counts on. Here one is left out at a time.
func TestWithoutABuiltInFilterNoPodIsToldThatItNeverFits(t *testing.T) {
	for left, filter := range preemption.DefaultFilters() {
		s, p := newPlatform(t, 1), sized(16, "new", 0, "")
		s.add(sized(8, "running", 0, "n0"), p)
		closed := preemption.NodeFilter("closed", func(*preemption.Pod, *preemption.Node) preemption.Status {
			return preemption.Status{Code: preemption.Unresolvable, Reasons: []string{"node(s) are closed"}}
		})
		s.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) {
			e.Filters = preemption.DefaultFilters()
			e.Filters[left] = closed
		}
		want := mustWait + orConstraints
		if left == len(preemption.DefaultFilters())-1 { // this one only reads Unjudged
			want = tooLarge
		}
		if s.play(time.Second); !strings.HasPrefix(s.refusal["new"], want) {
			t.Errorf("without %s it is told %q, want %q", filter.Name(), s.refusal["new"], want)
		}
	}
}

func TestANodeThatTheLoopAddsCountsForTheNextRefusal(t *testing.T) {
	s := newPlatform(t, 1)
	s.add(sized(16, "a", 0, ""), sized(16, "b", 0, ""))
	causes := make(map[string]preemption.RefusalCause)
	s.expect("", func(d *preemption.Decision) { causes[d.Pods[0].Name] = d.Cause }, inTurnOf("a", func() {
		s.addNode("large", "", preemption.Resources{gpu: 16})
		s.add(sized(16, "running", 0, "large"))
	}))
	if causes["a"] != preemption.RefusalNeverFits || causes["b"] != preemption.RefusalMustWait {
		t.Errorf("the causes are %v", causes)
	}
}

// Ads runs 4 GPUs at the priority 0 and 4 at 9, beside pods that nobody may evict. Its new pod needs 6, so it finds no node.
func TestWhichQuotaARefusalBlames(t *testing.T) {
	gpus := func(amount int64) preemption.Resources { return preemption.Resources{gpu: amount} }
	for name, tt := range map[string]struct {
		sales, ads preemption.Queue
		priority   int32
		policy     preemption.PreemptionPolicy
		want       preemption.RefusalCause
	}{
		"the lower teammate's quota is enough": {ads: preemption.Queue{Guarantee: gpus(10), Limit: gpus(10)}, sales: preemption.Queue{Guarantee: gpus(10)}, priority: 5, want: preemption.RefusalMustWait},
		"it is not enough":                     {ads: preemption.Queue{Limit: gpus(9)}, priority: 5, want: preemption.RefusalOverLimit},
		"it may not evict":                     {ads: preemption.Queue{Limit: gpus(10)}, priority: 5, policy: preemption.PreemptNever, want: preemption.RefusalOverLimit},
		"only another resource is over": {
			ads:   preemption.Queue{Guarantee: preemption.Resources{gpu: 14, preemption.CPU: 1}, Limit: preemption.Resources{preemption.CPU: 1}},
			sales: preemption.Queue{Guarantee: gpus(14)}, want: preemption.RefusalMustWait,
		},
		"its department has just enough":  {ads: preemption.Queue{Guarantee: gpus(20)}, sales: preemption.Queue{Guarantee: gpus(14)}, want: preemption.RefusalMustWait},
		"its department has too little":   {ads: preemption.Queue{Guarantee: gpus(20)}, sales: preemption.Queue{Guarantee: gpus(13)}, want: preemption.RefusalOverGuarantee},
		"a ByPriority pod needs no claim": {ads: preemption.Queue{ByPriority: true}, want: preemption.RefusalMustWait},
		"a critical pod needs no claim":   {ads: preemption.Queue{Guarantee: gpus(20)}, priority: critical, policy: preemption.PreemptNever, want: preemption.RefusalMustWait},
	} {
		t.Run(name, func(t *testing.T) {
			s, p := newPlatform(t, 2), of("ads", "new", tt.priority, 6, "")
			tt.sales.Name, tt.ads.Name, tt.ads.Parent, p.PreemptionPolicy = "sales", "ads", "sales", tt.policy
			s.teams(&tt.sales, &tt.ads, team("lab", "", 8))
			s.add(withCores(2, of("ads", "low", 0, 4, "n0")), of("ads", "high", 9, 4, "n1"), of("lab", "a", 9, 4, "n0"), of("lab", "b", 9, 4, "n1"), p)
			s.expect("", func(d *preemption.Decision) {
				if d.Cause != tt.want {
					t.Errorf("it is told %q, want the cause %s", d.Refusal, tt.want)
				}
			})
		})
	}
}

// The second pod costs no search. It needs a core too, which no node has.
func TestASkippedPodOfAsManyGPUsGetsItsOwnReason(t *testing.T) {
	s, second := newPlatform(t, 1), withCores(1, sized(8, "second", 0, ""))
	s.fill("")
	s.add(sized(8, "first", 0, ""), second)
	if s.play(time.Second); s.refusal["first"] != mustWait || !strings.HasPrefix(s.refusal["second"], tooLarge) {
		t.Errorf("the refusals are %q", s.refusal)
	}
}

func TestASkippedGangWithMorePodsGetsItsOwnReason(t *testing.T) {
	s := newPlatform(t, 2)
	s.fill("")
	s.job(inGroup("a", sized(8, "a", 0, "")), 2)
	s.job(inGroup("b", sized(8, "b", 0, "")), 3)
	if s.play(time.Second); s.refusal["a-0"] != mustWait || !strings.HasPrefix(s.refusal["b-0"], tooLarge) {
		t.Errorf("the refusals are %q", s.refusal)
	}
}
