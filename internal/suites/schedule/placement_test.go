package schedule_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
)

// mixedPlatform has two nodes with GPUs, in the zone gpu, and then some without.
func mixedPlatform(t *testing.T, plainNodes int) *platform {
	s := newPlatform(t, 0)
	for i := range 2 {
		s.addNode(fmt.Sprint("gpu", i), "gpu", preemption.Resources{gpu: 8, preemption.CPU: 32, "fuse": 1})
	}
	for i := range plainNodes {
		s.addNode(fmt.Sprint("plain", i), "plain", preemption.Resources{gpu: 0, preemption.CPU: 16, "fuse": 1})
	}
	return s
}

func withCores(cores int64, p *preemption.Pod) *preemption.Pod {
	p.Requests[preemption.CPU] = cores
	return p
}

func hasGPUs(node string) bool { return strings.HasPrefix(node, "gpu") }

func TestWorkWithoutGPUsLeavesTheirNodesFree(t *testing.T) {
	for _, form := range []string{"tasks", "service", "gang", "gang in a zone", "elastic gang"} {
		for _, pack := range []string{"", preemption.CPU, gpu} {
			t.Run(form+"/"+pack, func(t *testing.T) {
				s, like := mixedPlatform(t, 4), withCores(8, sized(0, "etl", 0, ""))
				s.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) { e.Pack = pack }
				if form == "service" {
					ofService("etl", like)
				} else if form != "tasks" {
					inGroup("etl", like)
				}
				etl := s.job(like, 8)
				switch form {
				case "gang in a zone":
					s.must(s.SetPodGroup(&preemption.PodGroup{Name: "etl", DisruptionMode: preemption.DisruptAll, Within: "zone"}))
				case "elastic gang":
					s.must(s.SetPodGroup(&preemption.PodGroup{Name: "etl", DisruptionMode: preemption.DisruptAll, MinCount: 2}))
				}
				s.play(time.Minute)
				train := s.job(withCores(28, sized(8, "train", 9, "")), 2)
				s.play(time.Minute)
				s.want(0, slices.Concat(etl, train)...)
			})
		}
	}
}

func TestWorkWithoutGPUsTakesTheirNodesOnlyForWhatIsLeft(t *testing.T) {
	for _, group := range []string{"", "etl"} {
		s := mixedPlatform(t, 2)
		etl := s.job(inGroup(group, withCores(8, sized(0, "etl", 0, ""))), 5)
		s.play(time.Minute)
		if s.want(0, etl...); len(s.PodsOn(s.Node("gpu0")))+len(s.PodsOn(s.Node("gpu1"))) != 1 {
			t.Errorf("with the group %q the pods are on %v, want only one on a node with GPUs", group, s.nodesOf(etl...))
		}
	}
}

// mostOnANode counts a service's running replicas on its fullest node.
func (s *platform) mostOnANode() (most int) {
	for _, n := range s.Nodes() {
		most = max(most, len(slices.DeleteFunc(slices.Clone(s.PodsOn(n)), func(p *preemption.Pod) bool { return p.Owner.Kind != "Service" })))
	}
	return most
}

// The one node without GPUs has room for all replicas.
func TestAvoidingGPUsPutsNoMoreThanHalfAServiceOnOneNode(t *testing.T) {
	for _, group := range []string{"", "web"} {
		s := mixedPlatform(t, 1)
		web := s.job(inGroup(group, ofService("web", withCores(1, sized(0, "web", 0, "")))), 6)
		s.play(time.Minute)
		if s.want(0, web...); s.mostOnANode() > 3 || group == "" && len(s.PodsOn(s.Node("plain0"))) != 3 {
			t.Errorf("with the group %q, one node has %d replicas, and plain0 has %v", group, s.mostOnANode(), s.PodsOn(s.Node("plain0")))
		}
	}
}

// The node without GPUs has room for five of the six replicas.
func TestAvoidingGPUsPutsNoMoreThanHalfAGangOfReplicasOnOneNode(t *testing.T) {
	s := mixedPlatform(t, 1)
	web := s.job(inGroup("web", ofService("web", withCores(3, sized(0, "web", 0, "")))), 6)
	s.play(time.Minute)
	if s.want(0, web...); s.mostOnANode() > 3 {
		t.Errorf("one node has %d replicas", s.mostOnANode())
	}
}

// Each step of a rollout adds a replica, and then stops the oldest. Two nodes without GPUs are enough for the service.
func TestRolloutsPutNoServiceOnOneNode(t *testing.T) {
	for _, plainNodes := range []int{1, 2} {
		for size := 2; size <= 8; size++ {
			s := mixedPlatform(t, plainNodes)
			var web []*preemption.Pod
			for step := range 6 * size {
				web = append(web, ofService("web", withCores(1, sized(0, fmt.Sprint("web-", step), 0, ""))))
				s.add(web[step])
				if s.play(time.Second); step < size {
					continue
				}
				s.must(s.RemovePod("", web[step-size].Name))
				if nodes := s.nodesOf(web...); len(nodes) < 2 || plainNodes == 2 && slices.ContainsFunc(nodes, hasGPUs) {
					t.Fatalf("beside %d nodes without GPUs, %d replicas are on %v after step %d", plainNodes, size, nodes, step)
				}
			}
		}
	}
}

func TestANodeThatGainsGPUsIsAvoided(t *testing.T) {
	s := mixedPlatform(t, 2)
	s.job(withCores(1, sized(0, "early", 0, "")), 1)
	s.play(time.Minute)
	s.must(s.UpdateNode(&preemption.Node{Name: "plain0", Allocatable: preemption.Resources{gpu: 8, preemption.CPU: 16, "fuse": 1}}))
	late := s.job(withCores(1, sized(0, "late", 0, "")), 1)
	if s.play(time.Minute); !slices.Equal(s.nodesOf(late...), []string{"plain1"}) {
		t.Errorf("it runs on %v, want plain1", s.nodesOf(late...))
	}
}

// A hook makes the library test every node, which must not change the choice.
func TestTestingEveryNodeAvoidsGPUsToo(t *testing.T) {
	s := mixedPlatform(t, 2)
	s.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) { e.Sampling = &preemption.Sampling{Min: 10} }
	web := s.job(ofService("web", withCores(1, sized(0, "web", 0, ""))), 4)
	if s.play(time.Minute); len(s.nodesOf(web...)) != 2 || slices.ContainsFunc(s.nodesOf(web...), hasGPUs) {
		t.Errorf("the replicas are on %v, want both nodes without GPUs", s.nodesOf(web...))
	}
}

func TestPackLeavesReplicasApart(t *testing.T) {
	s := newPlatform(t, 3)
	s.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) { e.Pack = gpu }
	web, tasks := s.job(ofService("web", sized(1, "web", 5, "")), 3), s.job(sized(1, "task", 0, ""), 3)
	if s.play(time.Minute); len(s.nodesOf(web...)) != 3 || len(s.nodesOf(tasks...)) != 1 {
		t.Errorf("the replicas are on %v and the tasks on %v, want three nodes and one", s.nodesOf(web...), s.nodesOf(tasks...))
	}
}

// Each node's old pod leaves room for all three replicas, and they are all due at once.
func TestReplicasThatWaitAreSpread(t *testing.T) {
	s := newPlatform(t, 3)
	s.fill("")
	s.stop(s.State().Pods...)
	web := s.job(ofService("web", sized(1, "web", 0, "")), 3)
	if s.play(time.Minute); len(s.nodesOf(web...)) != 3 {
		t.Errorf("the replicas are on %v, want three nodes", s.nodesOf(web...))
	}
}

// One replica is on the only node without GPUs, and the other one will not serve for long.
func TestAReplicaThatIsDrainedOrSickKeepsNoServiceApart(t *testing.T) {
	for _, isDrained := range []bool{true, false} {
		s, like := mixedPlatform(t, 1), ofService("web", withCores(1, sized(0, "web", 0, "")))
		old := s.job(like, 2)
		s.play(time.Minute)
		if isDrained {
			s.must(s.UpdateNode(&preemption.Node{Name: "gpu0", Allocatable: s.Node("gpu0").Allocatable, Unschedulable: true}))
		} else {
			s.change(old[1].Name, func(p *preemption.Pod) { p.NotReady = true })
		}
		like.Name = "new"
		added := s.job(like, 1)
		if s.play(time.Minute); !slices.Equal(s.nodesOf(added...), []string{"gpu1"}) {
			t.Errorf("the new replica is on %v, want gpu1", s.nodesOf(added...))
		}
	}
}

func TestAvoidingGPUsPutsNoServiceOfALargerGangOnOneNode(t *testing.T) {
	s := mixedPlatform(t, 1)
	s.job(inGroup("app", sized(1, "a-model", 0, "")), 1)
	web := s.job(inGroup("app", ofService("web", withCores(1, sized(0, "web", 0, "")))), 2)
	if s.play(time.Minute); len(s.nodesOf(web...)) != 2 {
		t.Errorf("the replicas are on %v, want two nodes", s.nodesOf(web...))
	}
}

func TestPackingGPUsIgnoresAFurtherDevice(t *testing.T) {
	s := newPlatform(t, 1)
	s.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) { e.Pack = gpu }
	s.addNode("half-used", "", preemption.Resources{gpu: 8, "rdma": 1})
	s.add(sized(4, "old", 0, "half-used"))
	small := s.job(sized(1, "small", 0, ""), 1)
	if s.play(time.Minute); !slices.Equal(s.nodesOf(small...), []string{"half-used"}) {
		t.Errorf("it runs on %v, and leaves no node empty", s.nodesOf(small...))
	}
}

// The zone plain has more nodes without GPUs, but they are full.
func TestAGangTakesTheZoneWhoseNodesWithoutGPUsHaveRoom(t *testing.T) {
	s := mixedPlatform(t, 2)
	s.addNode("spare-gpu", "plain", preemption.Resources{gpu: 8, preemption.CPU: 32, "fuse": 1})
	s.addNode("spare", "gpu", preemption.Resources{preemption.CPU: 16, "fuse": 1})
	s.add(withCores(16, sized(0, "a", 9, "plain0")), withCores(16, sized(0, "b", 9, "plain1")))
	etl := s.job(inGroup("etl", withCores(4, sized(0, "etl", 0, ""))), 2)
	s.must(s.SetPodGroup(&preemption.PodGroup{Name: "etl", DisruptionMode: preemption.DisruptAll, Within: "zone"}))
	if s.play(time.Minute); !slices.Equal(s.nodesOf(etl...), []string{"spare"}) {
		t.Errorf("it runs on %v, want spare", s.nodesOf(etl...))
	}
}

// This is the example of docs/scheduling.md.
func TestOnlyACloneForetellsTheNodeOfSchedule(t *testing.T) {
	s, etl := mixedPlatform(t, 1), withCores(8, sized(0, "etl", 0, ""))
	r, err := new(preemption.Evaluator).Preempt(t.Context(), s.Cluster, etl)
	if s.must(err); r.Node.Name != "gpu0" {
		t.Errorf("an Evaluator answers %s, want the first node", r.Node.Name)
	}
	s.add(etl)
	for _, c := range []*preemption.Cluster{s.Clone(), s.Cluster} {
		var steps []string
		for d, err := range c.Schedule(t.Context(), noon, nil) {
			s.must(err)
			steps = append(steps, describe(d)...)
		}
		if !slices.Equal(steps, []string{"etl on plain0"}) {
			t.Errorf("Schedule decides %q, want the node without GPUs", steps)
		}
	}
}
