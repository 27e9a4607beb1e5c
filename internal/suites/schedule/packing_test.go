package schedule_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
)

// halfUsed adds an empty node, and then one on which half of the GPUs are taken.
func (s *platform) halfUsed() *platform {
	s.addMachine("empty", resources{gpu: 8})
	s.addMachine("used", resources{gpu: 8})
	s.add(asking(resources{gpu: 4}, "old", "used"))
	return s
}

func TestAJobGoesWhereTheFewestGPUsAreLeft(t *testing.T) {
	for _, queue := range []string{"", "lab"} {
		asPodAndGang(t, func(s *platform, submit func(*preemption.Pod) *preemption.Pod) {
			if queue != "" {
				s.must(s.SetQueue(&preemption.Queue{Name: queue}))
			}
			s.halfUsed().wantOn("used", submit(inQueue(queue, asking(resources{gpu: 4}, "train", ""))))
		})
	}
}

// The first node has less left of the further resource, and the second has fewer GPUs left.
func TestAJobIsPackedByItsGPUsAndNotByALookAlike(t *testing.T) {
	for name, x := range map[string]struct {
		gpus            []int64 // of the nodes; the job has no room beyond the first two
		has             int64   // of the further resource
		wantsGPUs, uses int64
	}{
		"a thousand handles":             {[]int64{8, 8}, 1000, 4, 8},
		"a third of the handles":         {[]int64{8, 8}, 1000, 1, 333},
		"GPU memory in MiB":              {[]int64{8, 8}, 8 * 40960, 1, 81920},
		"nine interfaces":                {[]int64{8, 8}, 9, 1, 1},
		"nine interfaces and four GPUs":  {[]int64{4, 4}, 9, 1, 1},
		"nine interfaces and 16 GPUs":    {[]int64{16, 16}, 9, 2, 1},
		"nodes with 1, 8 and 16 GPUs":    {[]int64{16, 8, 1}, 9, 1, 1},
		"interfaces on plain nodes, too": {[]int64{16, 16, 0, 0}, 9, 1, 1},
		"four adapters":                  {[]int64{8, 8}, 4, 2, 1},
		"two disks":                      {[]int64{8, 8}, 2, 1, 1},
		"two GPUs and many handles":      {[]int64{2, 2}, 1000, 1, 1},
	} {
		for _, names := range [][2]string{{card, "a"}, {card, "z"}, {gpu, "a"}, {gpu, "a-gpu"}, {gpu, "z-gpu"}} {
			main, further := names[0], names[1]
			t.Run(name+"/"+main+" and "+further, func(t *testing.T) {
				asPodAndGang(t, func(s *platform, submit func(*preemption.Pod) *preemption.Pod) {
					for i, gpus := range x.gpus {
						node := fmt.Sprint("n", i)
						if s.addMachine(node, resources{main: gpus, further: x.has}); i >= 2 {
							s.add(withCores(64, asking(resources{main: gpus}, "on-"+node, node)))
						}
					}
					s.add(asking(resources{further: x.has / 2}, "copy", "n0"), asking(resources{main: x.gpus[1] / 2}, "old", "n1"))
					s.wantOn("n1", submit(asking(resources{main: x.wantsGPUs, further: x.uses}, "train", "")))
				})
			})
		}
	}
}

func TestAJobWithMoreAdaptersThanGPUsIsPackedByItsGPUs(t *testing.T) {
	asPodAndGang(t, func(s *platform, submit func(*preemption.Pod) *preemption.Pod) {
		for _, node := range []string{"n0", "n1"} {
			s.addMachine(node, resources{gpu: 8, "efa": 16})
		}
		s.add(asking(resources{"efa": 8}, "copy", "n0"), asking(resources{gpu: 4}, "old", "n1"))
		s.wantOn("n1", submit(asking(resources{gpu: 2, "efa": 4}, "train", "")))
	})
}

func TestAJobIsPackedByGPUMemoryIfItRequestsNoWholeGPU(t *testing.T) {
	asPodAndGang(t, func(s *platform, submit func(*preemption.Pod) *preemption.Pod) {
		for _, node := range []string{"n0", "n1"} {
			s.addMachine(node, resources{"gpu-memory": 81920, "rdma": 1000})
		}
		s.add(asking(resources{"rdma": 500}, "copy", "n0"), asking(resources{"gpu-memory": 40960}, "old", "n1"))
		s.wantOn("n1", submit(asking(resources{"gpu-memory": 10240, "rdma": 1}, "notebook", "")))
	})
}

// The node with GPUs has fewer interfaces left.
func TestPackingByAHandleSendsNoTaskToTheGPUs(t *testing.T) {
	asPodAndGang(t, func(s *platform, submit func(*preemption.Pod) *preemption.Pod) {
		s.addMachine("gpu", resources{gpu: 8, "eni": 9})
		s.addMachine("plain", resources{"eni": 9})
		s.add(asking(resources{gpu: 1, "eni": 1}, "old", "gpu"))
		s.wantOn("plain", submit(asking(resources{"eni": 1}, "task", "")))
	})
}

func TestReplicasAreNotPacked(t *testing.T) {
	asPodAndGang(t, func(s *platform, submit func(*preemption.Pod) *preemption.Pod) {
		s.halfUsed().wantOn("empty", submit(ofService("model", asking(resources{gpu: 1}, "model", ""))))
	})
	for _, gpus := range []int64{0, 1} {
		s := newPlatform(t, 0)
		s.addMachine("n0", resources{gpu: 8})
		s.addMachine("n1", resources{gpu: 8})
		s.wantOn("n0 n1", s.job(inGroup("model", ofService("model", asking(resources{gpu: gpus}, "model", ""))), 2)...)
	}
}

func TestTheCallersPackOverrulesTheMainDevice(t *testing.T) {
	asPodAndGang(t, func(s *platform, submit func(*preemption.Pod) *preemption.Pod) {
		s.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) { e.Pack = preemption.CPU }
		s.halfUsed().addMachine("busy", resources{gpu: 8})
		s.add(withCores(60, asking(resources{gpu: 1}, "etl", "busy")))
		s.wantOn("busy", submit(asking(resources{gpu: 1}, "train", "")))
	})
}

func TestKubeSchedulersRulesPackNothing(t *testing.T) {
	asPodAndGang(t, func(s *platform, submit func(*preemption.Pod) *preemption.Pod) {
		state := s.halfUsed().State()
		state.AsKubeScheduler = true
		var err error
		s.Cluster, err = preemption.NewCluster(state)
		s.must(err)
		s.wantOn("empty", submit(asking(resources{gpu: 4}, "train", "")))
	})
}

// Two jobs take half a node each, and a third needs most of a node.
func TestGivingJobsAGroupScattersNothing(t *testing.T) {
	for resource, unit := range map[string]int64{gpu: 1, preemption.CPU: 8} {
		for _, size := range []int{1, 2} {
			for _, isGang := range []bool{false, true} {
				s := newPlatform(t, 0)
				s.addMachine("n0", resources{gpu: 8})
				s.addMachine("n1", resources{gpu: 8})
				for _, name := range []string{"first", "second"} {
					like := asking(resources{resource: 4 * unit / int64(size)}, name, "")
					if isGang {
						like.Group = name
					}
					s.wantOn("n0", s.job(like, size)...)
				}
				s.wantOn("n1", s.job(asking(resources{resource: 6 * unit}, "large", ""), 1)...)
			}
		}
	}
}

// Both teams are guaranteed two nodes. Four workers on four nodes would keep the other team's job out.
func TestASmallGangLeavesAWholeNodeToAnotherTeam(t *testing.T) {
	s := newPlatform(t, 0)
	for i := range 4 {
		s.addMachine(fmt.Sprint("n", i), resources{gpu: 8})
	}
	for _, team := range []string{"ads", "web"} {
		s.must(s.SetQueue(&preemption.Queue{Name: team, Guarantee: resources{gpu: 16}}))
	}
	s.wantOn("n0", s.job(inGroup("workers", inQueue("web", asking(resources{gpu: 2}, "workers", ""))), 4)...)
	s.wantOn("n1", s.job(inQueue("ads", sized(8, "train", 0, "")), 1)...)
}

func TestAGangWithALauncherIsNotSpread(t *testing.T) {
	for gpus, want := range []string{"empty", "used"} {
		s := newPlatform(t, 0).halfUsed()
		launcher := s.job(inGroup("mpi", withCores(4, asking(nil, "launcher", ""))), 1)
		workers := s.job(inGroup("mpi", withCores(8, asking(resources{gpu: int64(gpus)}, "worker", ""))), 3)
		s.wantOn(want, slices.Concat(launcher, workers)...)
	}
}

func TestALauncherKeepsOffTheGPUsOfItsPackedWorkers(t *testing.T) {
	s := newPlatform(t, 0).halfUsed()
	s.addMachine("plain", nil)
	launcher := s.job(inGroup("mpi", asking(nil, "launcher", "")), 1)
	s.wantOn("used", s.job(inGroup("mpi", asking(resources{gpu: 2}, "worker", "")), 2)...)
	s.wantOn("plain", launcher...)
}

// Packed first, the launcher would take the cores that the worker needs on the only node with enough GPUs.
func TestAGangThatCannotBePackedStartsAllTheSame(t *testing.T) {
	s := newPlatform(t, 0).halfUsed()
	s.add(asking(resources{gpu: 1}, "notebook", "empty"), withCores(40, asking(nil, "etl", "empty")))
	launcher := s.job(inGroup("mpi", withCores(20, asking(nil, "launcher", ""))), 1)
	s.wantOn("used", s.job(inGroup("mpi", withCores(50, asking(resources{gpu: 4}, "worker", ""))), 1)...)
	s.wantOn("empty", launcher...)
}

// A job that outlives a node gains from being spread, but whole nodes of GPUs are worth more.
func TestAnElasticJobIsSpreadOnlyWithoutDevices(t *testing.T) {
	for _, x := range []struct {
		gpus    int64
		minimum int
		want    string
	}{{1, 2, "used"}, {0, 2, "empty used"}, {0, 4, "empty"}} {
		s := newPlatform(t, 0).halfUsed()
		workers := s.job(inGroup("w", asking(resources{gpu: x.gpus}, "w", "")), 4)
		s.must(s.SetPodGroup(&preemption.PodGroup{Name: "w", DisruptionMode: preemption.DisruptAll, MinCount: x.minimum}))
		s.wantOn(x.want, workers...)
	}
}

// The gang may evict nobody, so no search for victims chooses its nodes. Each deleted pod leaves room for all of it.
func TestAGangThatOnlyWaitsIsNotSpread(t *testing.T) {
	for _, devices := range []resources{nil, {"eni": 1}} {
		s := newPlatform(t, 0)
		s.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) {
			e.Eligible = func(*preemption.Pod, *preemption.Victim, *preemption.Node) bool { return false }
		}
		s.addMachine("gpu0", resources{gpu: 8, "eni": 9})
		for _, node := range []string{"plain0", "plain1"} {
			s.addMachine(node, resources{"eni": 9})
		}
		for _, node := range []string{"gpu0", "plain0", "plain1"} {
			s.add(deleted(withCores(64, asking(nil, "old-"+node, node)), noon.Add(30*time.Second)))
		}
		like := inGroup("w", asking(devices, "w", ""))
		like.Priority = 5
		workers := s.job(like, 3)
		s.play(time.Minute)
		s.wantOn("plain0", workers...)
	}
}

// The zone b has more idle GPUs than the zone a, but most are on a node that the gang cannot use.
func TestAGangTakesTheZoneWithTheFewestGPUsThatItCanUse(t *testing.T) {
	for name, spoil := range map[string]func(*preemption.Node, *preemption.Pod){
		"cordoned":   func(n *preemption.Node, _ *preemption.Pod) { n.Unschedulable = true },
		"too small":  func(n *preemption.Node, _ *preemption.Pod) { n.Allocatable[preemption.CPU] = 0 },
		"unselected": func(_ *preemption.Node, p *preemption.Pod) { p.NodeSelector = map[string]string{"model": "new"} },
		"avoided": func(_ *preemption.Node, p *preemption.Pod) {
			notOld := preemption.Requirement{Key: "model", Operator: preemption.SelectorNotIn, Values: []string{"old"}}
			p.Constraints = &preemption.Constraints{NodeAffinity: []preemption.NodeSelectorTerm{{MatchExpressions: []preemption.Requirement{notOld}}}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			node := func(zone, model string, gpus int64) *preemption.Node {
				labels := map[string]string{"zone": zone, "model": model}
				return &preemption.Node{Name: zone + "-" + model, Labels: labels, Allocatable: resources{gpu: gpus, preemption.CPU: 64}}
			}
			s, old, like := newPlatform(t, 0), node("b", "old", 8), inGroup("w", asking(resources{gpu: 1}, "w", ""))
			spoil(old, like)
			for _, n := range []*preemption.Node{node("a", "new", 8), old, node("b", "new", 4)} {
				s.must(s.AddNode(n))
			}
			workers := s.job(like, 2)
			s.must(s.SetPodGroup(&preemption.PodGroup{Name: "w", DisruptionMode: preemption.DisruptAll, Within: "zone"}))
			s.wantOn("b-new", workers...)
		})
	}
}
