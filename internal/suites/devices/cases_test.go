package devices

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/preemptiontest"
)

// lenient is a filter that the library cannot see through, so each node gets a reprieve.
var lenient = preemption.PodsFilter("Lenient", true, func(*preemption.Pod, *preemption.Node, []*preemption.Pod) (fits preemption.Status) { return })

// A scene builds a cluster, and returns what the urgent pod requests and which applications lose pods for it.
type scene func(s *site) (requests resources, want string)

// playEverywhere plays each scene on every route, with and without teams and a custom filter.
func playEverywhere(t *testing.T, e preemption.Evaluator, scenes map[string]scene) {
	for name, build := range scenes {
		for _, queue := range []string{"", "team"} {
			for _, e.Filters = range [][]preemption.Filter{nil, append(preemption.DefaultFilters(), lenient)} {
				t.Run(fmt.Sprintf("%s/queue=%s/filters=%d", name, queue, len(e.Filters)), func(t *testing.T) {
					s := &site{queue: queue}
					if queue != "" {
						s.Queues = []*preemption.Queue{{Name: queue}}
					}
					requests, want := build(s)
					for route, victims := range victimsByRoute(t, fixture.NewCluster(t, s.ClusterState), e, s.pending("urgent", requests)) {
						if got := apps(victims); got != want {
							t.Errorf("%s evicts %q, want %q", route, got, want)
						}
					}
				})
			}
		}
	}
}

// notebookOrTraining has a notebook of one GPU on one node, and a younger job of eight on another.
func notebookOrTraining(s *site) (notebook *preemption.Pod) {
	s.node("a", has(64, 1))
	s.node("b", has(64, 8))
	notebook = s.job("notebook", "a", has(1, 1))
	s.job("train", "b", has(8, 8))
	return notebook
}

func TestVictimsWithFewerDevicesGoFirst(t *testing.T) {
	playEverywhere(t, preemption.Evaluator{}, map[string]scene{
		"between nodes": func(s *site) (resources, string) {
			s.node("a", has(64, 8))
			s.node("b", has(64, 8))
			s.fill("a", has(7, 7))
			s.job("notebook", "a", has(1, 1))
			s.job("train", "b", has(8, 8))
			return has(1, 1), "notebook"
		},
		"within a node, where two smaller pods would do too": func(s *site) (resources, string) {
			s.node("a", has(64, 8))
			s.job("two", "a", has(1, 2))
			s.job("x", "a", has(1, 1))
			s.job("y", "a", has(1, 1))
			s.job("four", "a", has(1, 4))
			return has(1, 2), "two"
		},
		"the devices of several victims add up": func(s *site) (resources, string) {
			s.node("a", has(8, 8))
			s.node("b", has(8, 8))
			s.job("five", "a", has(4, 5))
			s.job("none", "a", has(4, 0))
			s.job("three", "b", has(4, 3))
			s.job("three", "b", has(4, 3))
			return has(8, 0), "five none"
		},
		"a job's devices on other nodes count": func(s *site) (resources, string) {
			for _, name := range []string{"a", "b", "c", "d"} {
				s.node(name, has(8, 8))
			}
			s.group("small", s.job("small", "a", has(8, 2)), s.job("small", "b", has(8, 2)))
			s.group("large", s.job("large", "c", has(8, 1)), s.job("large", "d", has(8, 8)))
			return has(8, 0), "small"
		},
		"of equally light victims the youngest goes": func(s *site) (resources, string) {
			s.node("c", has(64, 1))
			s.job("old", "c", has(1, 1))
			notebookOrTraining(s)
			return has(1, 1), "notebook"
		},
		"pods without owners": func(s *site) (resources, string) {
			notebookOrTraining(s)
			s.Pods[0].Owner, s.Pods[1].Owner = preemption.Owner{}, preemption.Owner{}
			return has(1, 1), "notebook"
		},
		"a plain pod evicts on a plain node": func(s *site) (resources, string) {
			s.node("plain", has(8, 0))
			s.node("gpu", has(8, 8))
			s.job("report", "plain", has(8, 0))
			s.job("train", "gpu", has(8, 8))
			return has(8, 0), "report"
		},
		"GPU memory in MiB": func(s *site) (resources, string) {
			s.node("a", with(has(64, 0), "gpu-memory", 81920))
			s.job("small", "a", with(has(1, 0), "gpu-memory", 20480))
			s.job("large", "a", with(has(1, 0), "gpu-memory", 61440))
			return with(has(1, 0), "gpu-memory", 10240), "small"
		},
		"a node's only GPU is one GPU": func(s *site) (resources, string) {
			s.node("a", has(64, 1))
			s.node("b", has(64, 8))
			s.job("notebook", "a", has(1, 1))
			s.fill("b", has(4, 4))
			s.job("train", "b", has(4, 4))
			return has(1, 1), "notebook"
		},
		"so is one of sixteen": func(s *site) (resources, string) {
			s.node("a", has(64, 8))
			s.node("b", has(64, 16))
			s.fill("a", has(1, 6))
			s.fill("b", has(1, 13))
			s.job("two", "a", has(1, 2))
			s.job("three", "b", has(1, 3))
			return has(1, 1), "two"
		},
		"handles do not outweigh GPUs": func(s *site) (resources, string) {
			s.node("a", with(has(64, 8), "rdma", 1000))
			s.fill("a", has(3, 3))
			s.job("notebook", "a", with(has(1, 1), "rdma", 16))
			s.job("train", "a", has(4, 4))
			return has(1, 1), "notebook"
		},
		"a GPU under two names counts once": func(s *site) (resources, string) {
			s.node("a", with(has(64, 8), "gpu-memory", 8*81920))
			s.fill("a", has(1, 3))
			s.job("two", "a", with(has(1, 2), "gpu-memory", 2*81920))
			s.job("three", "a", has(1, 3))
			return has(1, 1), "two"
		},
		"all memory of a node's only GPU is one GPU": func(s *site) (resources, string) {
			s.node("a", with(has(64, 1), "gpu-memory", 81920))
			s.node("b", has(64, 7))
			s.job("notebook", "a", with(has(1, 1), "gpu-memory", 81920))
			s.job("train", "b", has(1, 7))
			return has(1, 1), "notebook"
		},
		"a notebook goes although a last replica is lighter still": func(s *site) (resources, string) {
			for _, name := range []string{"a", "b", "c"} {
				s.node(name, has(8, 8))
			}
			s.replicas(1, "checkout", "a", has(8, 0))
			s.job("notebook", "b", has(8, 1))
			s.job("train", "c", has(8, 8))
			return has(8, 0), "notebook"
		},
		"the lightest spare replica saves a last one": func(s *site) (resources, string) {
			for _, name := range []string{"a", "b", "c", "d", "e"} {
				s.node(name, has(8, 8))
			}
			s.replicas(1, "small", "a", has(8, 1))
			s.replicas(1, "small", "b", has(8, 1))
			s.replicas(1, "large", "c", has(8, 8))
			s.replicas(1, "large", "d", has(8, 8))
			s.replicas(1, "checkout", "e", has(8, 0))
			return has(8, 0), "small"
		},
	})
}

func TestDevicesOnlyBreakTies(t *testing.T) {
	// besideTraining has a pod without devices on one node, and a younger job of eight GPUs on another.
	besideTraining := func(kind string, change func(*site, *preemption.Pod)) scene {
		return func(s *site) (resources, string) {
			s.node("a", has(8, 0))
			s.node("b", has(8, 8))
			change(s, s.pod(kind, "light", "a", has(8, 0)))
			s.job("train", "b", has(8, 8))
			return has(8, 0), "train"
		}
	}
	asIs := func(*site, *preemption.Pod) {}
	scenes := map[string]scene{
		"a last replica":         besideTraining("Service", asIs),
		"a pod without an owner": besideTraining("", asIs),
		"a node's agent":         besideTraining("DaemonSet", asIs),
		"a unique pod":           besideTraining("Job", func(_ *site, p *preemption.Pod) { p.Unique = true }),
		"a higher priority":      besideTraining("Job", func(_ *site, p *preemption.Pod) { p.Priority = 10 }),
		"a PDB": besideTraining("Job", func(s *site, p *preemption.Pod) {
			s.DisruptionBudgets = []*preemption.PodDisruptionBudget{{Name: "pdb", Selector: &preemption.Selector{MatchLabels: p.Labels}}}
		}),
		"a driver": besideTraining("Job", func(s *site, p *preemption.Pod) {
			s.node("c", has(1, 0))
			s.pod("Pod", p.Name, "c", has(1, 0))
		}),
		"thirty replicas": func(s *site) (resources, string) {
			s.node("a", has(30, 1))
			s.node("b", has(30, 1))
			s.node("c", has(1, 0))
			s.replicas(1, "web", "c", has(1, 0))
			s.replicas(30, "web", "a", has(1, 0))
			s.job("notebook", "b", has(30, 1))
			return has(30, 1), "notebook"
		},
		"two last replicas": func(s *site) (resources, string) {
			s.node("a", has(8, 0))
			s.node("b", has(8, 8))
			s.replicas(1, "checkout", "a", has(4, 0))
			s.replicas(1, "login", "a", has(4, 0))
			s.job("train", "b", has(8, 8))
			return has(8, 0), "train"
		},
		"both replicas of a service": func(s *site) (resources, string) {
			s.node("a", has(8, 0))
			s.node("b", has(8, 8))
			s.replicas(2, "checkout", "a", has(4, 0))
			s.job("train", "b", has(4, 4))
			s.job("train", "b", has(4, 4))
			return has(8, 0), "train"
		},
		"a heavy spare replica saves a last one": func(s *site) (resources, string) {
			s.node("a", has(9, 0))
			s.node("b", has(9, 8))
			s.node("c", has(9, 0))
			s.node("d", has(2, 8))
			s.replicas(1, "web", "d", has(1, 0))
			s.replicas(1, "model", "d", has(1, 8))
			s.replicas(1, "model", "b", has(9, 8))
			s.replicas(3, "web", "c", has(3, 0))
			s.replicas(1, "checkout", "a", has(9, 0))
			return has(9, 0), "model"
		},
	}
	for device, amount := range map[string]int64{"rdma": 1000, "pod-eni": 9} {
		scenes["two pods without any "+device] = func(s *site) (resources, string) {
			s.node("a", with(has(4, 0), device, amount))
			s.node("b", with(has(4, 0), device, amount))
			s.job("x", "a", with(has(4, 0), device, 1))
			s.job("y", "b", has(2, 0))
			s.job("z", "b", has(2, 0))
			return has(4, 0), "x"
		}
	}
	playEverywhere(t, preemption.Evaluator{}, scenes)
}

func TestCallersOverruleTheDevices(t *testing.T) {
	both := func(s *site) (resources, string) { notebookOrTraining(s); return has(1, 1), "train" }
	playEverywhere(t, preemption.Evaluator{Orders: preemption.DefaultOrders()}, map[string]scene{"Orders": both})
	playEverywhere(t, preemption.Evaluator{Orders: slices.Insert(preemption.DefaultOrders(), 2, preemption.LowestCost)}, map[string]scene{"costs of zero": both})
	playEverywhere(t, preemption.Evaluator{Compare: preemption.CompareImportance}, map[string]scene{"Compare": both})
	playEverywhere(t, preemption.Evaluator{}, map[string]scene{
		"Cost": func(s *site) (resources, string) {
			notebookOrTraining(s).Cost = 1
			return has(1, 1), "train"
		},
		"but not the Cost of another pod": func(s *site) (resources, string) {
			s.node("c", has(64, 1))
			notebookOrTraining(s)
			s.job("costly", "c", has(1, 1)).Cost = 1
			s.Pods[1].Start = noon
			return has(1, 1), "notebook"
		},
	})

	s := &site{AsKubeScheduler: true}
	notebookOrTraining(s)
	s.Nodes[0].Allocatable[preemption.PodCount], s.Nodes[1].Allocatable[preemption.PodCount] = 110, 110
	for route, decide := range fixture.BothWays(&preemption.Evaluator{}) {
		r, err := decide(t.Context(), fixture.NewCluster(t, s.ClusterState), s.pending("urgent", has(1, 1)))
		if check(t, err); apps(r.Delete) != "train" {
			t.Errorf("as kube-scheduler, %s evicts %v", route, r.Delete)
		}
	}
}

// A node's eight slots are eight devices. Once it counts them in thousands, they are next to none.
func TestResizedNodeIsWeighedAgain(t *testing.T) {
	s := &site{}
	s.node("a", with(has(8, 0), "slots", 8))
	s.node("b", has(8, 8))
	s.node("c", has(8, 8))
	s.group("x", s.job("x", "a", with(has(8, 0), "slots", 8)))
	s.job("y", "b", has(8, 2))
	s.job("z", "c", has(8, 4))
	c := fixture.NewCluster(t, s.ClusterState)
	for _, want := range []string{"y", "x"} {
		r, err := new(preemption.Evaluator).Preempt(t.Context(), c, s.pending("urgent", has(8, 0)))
		if check(t, err); apps(r.Delete) != want {
			t.Errorf("it evicts %v, want %s", r.Delete, want)
		}
		check(t, c.UpdateNode(&preemption.Node{Name: "a", Allocatable: with(has(8, 0), "slots", 1000)}))
	}
}

// Three pods of one GPU arrive together, and take a notebook each. Among teams an earlier victim costs nothing, so there the notebooks
// may share a node.
func TestBurstTakesTheNotebooks(t *testing.T) {
	for queue, perNode := range map[string]int{"": 1, "team": 8} {
		s := &site{queue: queue}
		if queue != "" {
			s.Queues = []*preemption.Queue{{Name: queue}}
		}
		for i := range 8 / perNode {
			s.node(fmt.Sprint("a", i), has(64, int64(perNode)))
		}
		s.node("b", has(64, 8))
		for i := range 8 {
			s.job(fmt.Sprint("notebook", i), fmt.Sprint("a", i/perNode), has(1, 1)).GracePeriod = 30 * time.Second
		}
		s.job("train", "b", has(8, 8)).GracePeriod = 30 * time.Second
		for i := range 3 {
			s.Pods = append(s.Pods, s.pending(fmt.Sprint("urgent", i), has(1, 1)))
		}
		var stopped []*preemption.Pod
		for d, err := range fixture.NewCluster(t, s.ClusterState).Schedule(t.Context(), noon, nil) {
			check(t, err)
			stopped = append(stopped, d.Stop...)
		}
		if got := apps(stopped); got != "notebook5 notebook6 notebook7" {
			t.Errorf("queue %q: the burst evicts %s", queue, got)
		}
	}
}

// The manual names this price. Without the rule, all eight pods would share the room of train.
func TestBurstCanTakeAllNotebooksAndTheLargeJob(t *testing.T) {
	s := &site{}
	for i := range 7 {
		s.node(fmt.Sprint("a", i), has(64, 1))
		s.job("notebook"+fmt.Sprint(i), fmt.Sprint("a", i), has(1, 1))
	}
	s.node("b", has(64, 8))
	s.job("train", "b", has(8, 8))
	for i := range 8 {
		s.Pods = append(s.Pods, s.pending(fmt.Sprint("urgent", i), has(1, 1)))
	}
	for want, orders := range map[int][]preemption.Order{8: nil, 1: preemption.DefaultOrders()} {
		victims, adjust := 0, func(_ *preemption.Decision, e *preemption.Evaluator) { e.Orders = orders }
		for d, err := range fixture.NewCluster(t, s.ClusterState).Schedule(t.Context(), noon, adjust) {
			check(t, err)
			victims += len(d.Stop)
		}
		if victims != want {
			t.Errorf("with %d orders the burst evicts %d pods, want %d", len(orders), victims, want)
		}
	}
}

// A service has lost three of its six replicas already. The rule does not send the next preemptor to it.
func TestDevicesDrawNoBurstToOneService(t *testing.T) {
	s := &site{}
	for i := range 3 {
		s.node(fmt.Sprint("n", i), has(8, 0))
		s.replicas(1, "web", fmt.Sprint("n", i), has(8, 0))
		s.replicas(1, "web", "", has(8, 0))
	}
	s.node("gpu", has(8, 8))
	s.job("train", "gpu", has(8, 8))
	for route, decide := range fixture.BothWays(&preemption.Evaluator{}) {
		r, err := decide(t.Context(), fixture.NewCluster(t, s.ClusterState), s.pending("urgent", has(8, 0)))
		if check(t, err); apps(r.Delete) != "train" {
			t.Errorf("%s evicts %v", route, r.Delete)
		}
	}
}

// The notebook leaves enough only together with a deleted pod, which needs six hours to stop.
func TestDevicesAreNotWorthALongWait(t *testing.T) {
	for _, queue := range []string{"", "team"} {
		s := &site{queue: queue, Now: noon}
		if queue != "" {
			s.Queues = []*preemption.Queue{{Name: queue}}
		}
		s.node("a", has(64, 2))
		s.node("b", has(64, 8))
		slow := s.job("slow", "a", has(1, 1))
		slow.Termination, slow.GracePeriod, slow.TerminatesAt = preemption.TerminatingOther, 6*time.Hour, noon.Add(6*time.Hour)
		s.job("notebook", "a", has(1, 1))
		s.job("train", "b", has(8, 8))
		for route, victims := range victimsByRoute(t, fixture.NewCluster(t, s.ClusterState), preemption.Evaluator{}, s.pending("urgent", has(1, 2))) {
			if apps(victims) != "train" {
				t.Errorf("queue %q: %s evicts %v", queue, route, victims)
			}
		}
	}
}

// No pod has an owner. The lightest has a cost, so the next one goes.
func TestTheNextLightestPodWithoutAnOwnerGoes(t *testing.T) {
	s := &site{Now: noon}
	for _, gpus := range []int64{1, 2, 8} {
		name := fmt.Sprint("of", gpus)
		s.node(name, has(4, 8))
		s.pod("", name, name, has(4, gpus))
	}
	s.Pods[0].Cost = 1
	for route, victims := range victimsByRoute(t, fixture.NewCluster(t, s.ClusterState), preemption.Evaluator{}, s.pending("urgent", has(4, 1))) {
		if apps(victims) != "of2" {
			t.Errorf("%s evicts %v", route, victims)
		}
	}
}

// The lightest job leaves enough only together with an earlier victim. That is too slow, or its room is promised to a lower pod.
func TestDevicesAreNotWorthANomineesRoomOrASlowerStart(t *testing.T) {
	for trouble, want := range map[string]string{"none": "two", "a nominee": "three", "a slow victim": "three"} {
		s := &site{queue: "team", Queues: []*preemption.Queue{{Name: "team"}}, Now: noon}
		s.node("a", has(64, 3))
		s.node("b", has(64, 3))
		s.node("c", has(64, 4))
		earlier := s.job("earlier", "a", has(1, 1))
		s.job("two", "a", has(1, 2))
		s.job("three", "b", has(1, 3))
		s.job("four", "c", has(1, 4))
		for _, p := range s.Pods {
			p.GracePeriod = 30 * time.Second
		}
		if trouble == "a slow victim" {
			earlier.GracePeriod = 4 * time.Minute
		}
		earlier.Termination, earlier.TerminatesAt = preemption.TerminatingByPreemption, noon.Add(earlier.GracePeriod)
		if trouble == "a nominee" {
			nominee := s.pending("nominee", has(1, 1))
			nominee.Priority, nominee.NominatedNode, s.Pods = 50, "a", append(s.Pods, nominee)
		}
		for route, victims := range victimsByRoute(t, fixture.NewCluster(t, s.ClusterState), preemption.Evaluator{}, s.pending("urgent", has(1, 3))) {
			if apps(victims) != want {
				t.Errorf("with %s, %s evicts %v, want %s", trouble, route, victims, want)
			}
		}
	}
}

// A service's last replica becomes a spare one when another starts elsewhere, and the last again when that is gone.
func TestReplicaIsSparedOnlyWhileItIsTheLast(t *testing.T) {
	s := &site{}
	for _, name := range []string{"a", "b", "c", "d"} {
		s.node(name, has(8, 8))
	}
	s.replicas(1, "checkout", "a", has(8, 0))
	s.replicas(1, "model", "b", has(8, 1))
	s.job("train", "c", has(8, 8))
	s.fill("d", has(7, 0))
	c, second := fixture.NewCluster(t, s.ClusterState), s.pod("Service", "model", "d", has(1, 0))
	for i, want := range []string{"train", "model", "train"} {
		if i == 1 {
			check(t, c.AddPod(second))
		} else if i == 2 {
			check(t, c.RemovePod("", second.Name))
		}
		r, err := new(preemption.Evaluator).Preempt(t.Context(), c, s.pending("urgent", has(8, 0)))
		if check(t, err); apps(r.Delete) != want {
			t.Errorf("decision %d evicts %v, want %s", i, r.Delete, want)
		}
	}
}

// The plugin breaks ties by a sample of the nodes. That chooses among the notebooks, wherever the youngest pod runs.
func TestSampleChoosesAmongTheLightest(t *testing.T) {
	for _, youngest := range []int{0, 1} {
		s := &site{}
		for i := range 400 {
			name, gpus := fmt.Sprint("n", i), []int64{1, 8}[(i+youngest)%2]
			s.node(name, has(64, gpus))
			s.job(name, name, has(1, gpus))
		}
		c, chosen := fixture.NewCluster(t, s.ClusterState), map[*preemption.Node]bool{}
		e := preemption.Evaluator{Sampling: &preemption.Sampling{Min: 20, TiesOnly: true, Offset: rand.New(rand.NewPCG(1, 1)).IntN}}
		for range 30 {
			r, err := e.Preempt(t.Context(), c, s.pending("urgent", has(1, 1)))
			if check(t, err); r.Delete[0].Requests["gpu"] != 1 {
				t.Fatalf("it evicts %v, which has eight GPUs", r.Delete)
			}
			chosen[r.Node] = true
		}
		if len(chosen) < 10 {
			t.Errorf("30 decisions have chosen only %d nodes", len(chosen))
		}
	}
}

// A sample finds a rare notebook wherever it runs. Where notebooks are common, it still varies the choice.
func TestPlainSampleFindsANotebook(t *testing.T) {
	for every, leastChosen := range map[int]int{400: 1, 2: 10} {
		s := &site{}
		for i := range 400 {
			name, gpus := fmt.Sprint("n", i), int64(8)
			if i%every == 0 {
				gpus = 1
			}
			s.node(name, has(64, gpus))
			s.job(name, name, has(1, gpus))
		}
		c, chosen := fixture.NewCluster(t, s.ClusterState), map[*preemption.Node]bool{}
		e := preemption.Evaluator{Sampling: &preemption.Sampling{Min: 20, Offset: rand.New(rand.NewPCG(1, 1)).IntN}}
		for i := range 16 {
			e.Filters = [][]preemption.Filter{nil, append(preemption.DefaultFilters(), lenient)}[i/8]
			for route, decide := range fixture.BothWays(&e) {
				r, err := decide(t.Context(), c, s.pending("urgent", has(1, 1)))
				if check(t, err); r.Delete[0].Requests["gpu"] != 1 {
					t.Fatalf("%s evicts %v, which has eight GPUs", route, r.Delete)
				}
				chosen[r.Node] = true
			}
		}
		if len(chosen) < leastChosen {
			t.Errorf("with a notebook on one node in %d, 32 decisions have chosen only %d nodes", every, len(chosen))
		}
	}
}

func TestCheckerKnowsTheRule(t *testing.T) {
	for _, queue := range []string{"", "team"} {
		s := &site{queue: queue}
		if queue != "" {
			s.Queues = []*preemption.Queue{{Name: queue}}
		}
		notebookOrTraining(s)
		c, p, e := fixture.NewCluster(t, s.ClusterState), s.pending("urgent", has(1, 1)), preemption.Evaluator{Victims: preemption.VictimsBest}
		for _, decider := range []*preemption.Evaluator{&e, withoutRule(e)} {
			r, err := decider.Preempt(t.Context(), c, p)
			check(t, err)
			plan, err := decider.PreemptGroup(t.Context(), c, gangOf(p), nil)
			check(t, err)
			for _, judge := range []*preemption.Evaluator{&e, withoutRule(e)} {
				settings, agree := preemptiontest.Settings{Evaluator: *judge, Most: 8}, len(judge.Orders) == len(decider.Orders)
				if err := preemptiontest.CheckResult(c, nil, p, r, settings); (err == nil) != agree {
					t.Errorf("queue %q: with %d orders, CheckResult says of %v: %v", queue, len(judge.Orders), r.Delete, err)
				}
				if err := preemptiontest.CheckGang(c, plan, settings); (err == nil) != agree {
					t.Errorf("queue %q: with %d orders, CheckGang says of %v: %v", queue, len(judge.Orders), plan.Delete, err)
				}
			}
		}
	}
}
