package preemption

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"

	"example.com/preemption/internal/testkit/size"
)

// services is a cluster of several blocks of unequal nodes. It runs two services that are large enough to be counted by an
// index, and a third whose size moves around that of the smallest such service.
type services struct {
	*rand.Rand
	*Cluster
	t     *testing.T
	names int
}

const testGPU = "example.com/gpu"

func newServices(t *testing.T, seed uint64) *services {
	s := &services{Rand: rand.New(rand.NewPCG(seed, 7)), Cluster: new(Cluster), t: t}
	for range 140 {
		s.must(s.AddNode(s.node(s.name())))
	}
	s.must(s.SetPodGroup(&PodGroup{Name: "group"}))
	for range 2 * manyPods {
		s.must(s.AddPod(s.bound(s.replica("web"))))
		s.must(s.AddPod(s.bound(s.replica("cache"))))
	}
	for range manyReplicas {
		s.must(s.AddPod(s.bound(s.replica("small"))))
	}
	return s
}

func (s *services) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *services) name() string { s.names++; return fmt.Sprint("x", s.names) }

func (s *services) oneIn(n int) bool { return s.IntN(n) == 0 }

// node mostly keeps the nodes of a zone together.
func (s *services) node(name string) *Node {
	n := &Node{
		Name: name, Labels: map[string]string{"host": name, "zone": fmt.Sprint(s.names / 50 % 3), "disk": fmt.Sprint(s.IntN(2))},
		Allocatable: Resources{CPU: 20 + s.Int64N(40), testGPU: 4 * s.Int64N(3)},
	}
	if s.oneIn(20) {
		delete(n.Labels, "zone")
	}
	if s.oneIn(10) {
		n.Taints = []Taint{{Key: "dedicated", Effect: NoSchedule}}
	}
	return n
}

// replica returns a pending pod. Those of the cache repel the pods of the web from their hosts.
func (s *services) replica(app string) *Pod {
	p := &Pod{
		Name: s.name(), Priority: 5, Owner: Owner{Kind: "ReplicaSet", Name: app}, Labels: map[string]string{"app": app, "tier": "front"},
		Requests: Resources{CPU: 1 + s.Int64N(4), testGPU: s.Int64N(8) / 7}, NotReady: s.oneIn(10),
	}
	if app == "cache" {
		p.Constraints = &Constraints{PodAntiAffinity: []PodAffinityTerm{{TopologyKey: "host", Selector: selecting("web")}}}
	}
	return p
}

func selecting(app string) *Selector {
	return &Selector{MatchLabels: map[string]string{"app": app, "tier": "front"}}
}

// bound leaves some nodes without pods of the cache.
func (s *services) bound(p *Pod) *Pod {
	nodes := s.nodes
	if p.Owner.Name == "cache" {
		nodes = nodes[:len(nodes)/2]
	}
	p.NodeName = nodes[s.IntN(len(nodes))].Name
	return p
}

func (s *services) anyApp() string { return []string{"web", "cache", "small"}[s.IntN(3)] }

// change makes a random update. A pod that might be evicted makes a census void, so the next update removes it again.
func (s *services) change() {
	pods := s.State().Pods
	p, n := pods[s.IntN(len(pods))].Clone(), s.nodes[s.IntN(len(s.nodes))]
	for _, odd := range pods {
		if odd.NodeName != "" && (odd.Priority < 5 || odd.Group != "") {
			s.must(s.RemovePod("", odd.Name))
			return
		}
	}
	switch s.IntN(24) {
	case 0:
		s.must(s.AddNode(s.node(s.name())))
	case 1:
		s.must(s.UpdateNode(s.node(n.Name)))
	case 2:
		for _, p := range pods {
			if p.NodeName == n.Name {
				s.must(s.RemovePod("", p.Name))
			}
		}
		s.must(s.RemoveNode(n.Name))
	case 3:
		s.Cluster = s.Clone()
	case 4:
		p.Priority = 4
		s.must(s.UpdatePod(p))
	case 5:
		p.Group = "group"
		s.must(s.UpdatePod(p))
	case 6, 7:
		p.Termination = TerminatingOther
		s.must(s.UpdatePod(p))
	case 8, 9:
		p.Labels["tier"] = "back"
		s.must(s.UpdatePod(p))
	case 10, 11:
		nominee := s.replica("other")
		nominee.Priority = 3 + s.Int32N(5)
		s.must(s.Nominate(nominee, n.Name))
	case 12, 13, 14, 15, 16:
		s.must(s.RemovePod("", p.Name))
	default:
		s.must(s.AddPod(s.bound(s.replica(s.anyApp()))))
	}
}

// afterUpdates calls check between random updates.
func afterUpdates(t *testing.T, check func(s *services)) {
	for seed := range uint64(size.Of(8, 80)) {
		s := newServices(t, seed)
		for range 60 {
			check(s)
			for range 1 + s.IntN(3) {
				s.change()
			}
		}
	}
}

func TestReplicaCountsAfterUpdates(t *testing.T) {
	t.Parallel()
	afterUpdates(t, func(s *services) {
		rebuilt, err := NewCluster(s.State())
		s.must(err)
		w, _ := workloadOf(s.replica(s.anyApp()))
		_, got := s.countReplicas(w)
		_, fresh := rebuilt.countReplicas(w)
		if len(got) != len(fresh) {
			t.Fatalf("%v has up to %d replicas on a node, but %d in a rebuilt cluster", w, len(got), len(fresh))
		}
		for i, n := range s.nodes {
			want := len(keep(s.PodsOn(n), func(p *Pod) bool { return p.Owner == w.owner && p.Termination == NotTerminating }))
			if got.on(i) != want || fresh.on(i) != want {
				t.Fatalf("%v has %d replicas on %s, and %d in a rebuilt cluster; want %d", w, got.on(i), n.Name, fresh.on(i), want)
			}
		}
	})
}

func TestAWorkloadDoesNotInheritReplicaCounts(t *testing.T) {
	s := newServices(t, 1)
	small, _ := workloadOf(s.replica("small"))
	s.countReplicas(small)
	for _, p := range keep(s.State().Pods, func(p *Pod) bool { return p.Owner == small.owner }) {
		s.must(s.RemovePod("", p.Name))
	}
	if kept := s.workloadIndex().counts.byWorkload; len(kept) > 0 {
		t.Errorf("the counts %v outlive their workload", kept)
	}
}

// Examine ranks every feasible node, so it passes over none for its replicas, its devices, its zone or what it has left.
func TestALargeServiceFitsWhereExamineSays(t *testing.T) {
	t.Parallel()
	fits := 0
	afterUpdates(t, func(s *services) {
		p, e := s.constrained(), Evaluator{Pack: []string{"", CPU, testGPU}[s.IntN(3)]}
		e.choice.avoidsDevices = s.oneIn(2)
		got, err := e.Preempt(t.Context(), s.Cluster, p)
		s.must(err)
		want, err := e.Examine(t.Context(), s.Cluster, p)
		s.must(err)
		if got.Outcome != want.Outcome || got.Node != want.Node {
			t.Fatalf("with Pack %q, Preempt says %v on %v, and Examine %v on %v", e.Pack, got.Outcome, got.Node, want.Outcome, want.Node)
		}
		if got.Outcome == OutcomeFits {
			fits++
		}
	})
	if fits < size.Least(300) {
		t.Errorf("only %d pods fit", fits)
	}
}

// Run it with -race. Two goroutines share nothing but the indexes, which they build, or bring up to date.
func TestCountsOfLargeServicesRace(t *testing.T) {
	s := newServices(t, 1)
	for range 20 {
		p := s.constrained()
		w, _ := workloadOf(p)
		for _, use := range []func(){
			func() { s.countReplicas(w) },
			func() { s.answersOf(PodTopologySpread(), p, s.Cluster) },
			func() { s.answersOf(InterPodAffinity(), p, s.Cluster) },
		} {
			var both sync.WaitGroup
			both.Go(use)
			both.Go(use)
			both.Wait()
		}
		s.change()
	}
}
