package schedule_test

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/cputime"
)

// A fleet has nodes of 32 cores, in three zones and in racks of 25.
type fleet struct {
	preemption.ClusterState
	*rand.Rand
	adjust func(*preemption.Decision, *preemption.Evaluator)
}

// A feature changes the i-th pod of a batch.
type feature func(f *fleet, i int, p *preemption.Pod)

// batch adds pods of one core, which form services of 30. There are so many for each node.
func (f *fleet) batch(perNode float64, priority int32, features ...feature) {
	first := len(f.Pods)
	for i := range int(perNode * float64(len(f.Nodes))) {
		name, app := fmt.Sprint("p", first+i), fmt.Sprint("app", first+i/30)
		p := ofService(app, &preemption.Pod{
			Name: name, UID: name, Priority: priority, GracePeriod: 30 * time.Second, Arrived: noon.Add(time.Duration(first + i)),
			Requests: preemption.Resources{preemption.CPU: 1000, preemption.Memory: 1 << 30},
		})
		for _, change := range features {
			change(f, i, p)
		}
		f.Pods = append(f.Pods, p)
	}
}

func placed(f *fleet, i int, p *preemption.Pod) {
	p.NodeName, p.Start = f.Nodes[i%len(f.Nodes)].Name, noon.Add(-time.Duration(1+f.IntN(1e5))*time.Second)
}

func stoppingTogether(_ *fleet, _ int, p *preemption.Pod) { deleted(p, noon.Add(30*time.Second)) }

func stoppingInTurn(f *fleet, _ int, p *preemption.Pod) {
	deleted(p, noon.Add(time.Duration(5+f.IntN(25))*time.Second))
}

func unequal(f *fleet, _ int, p *preemption.Pod) {
	p.Requests[preemption.CPU], p.Requests[preemption.Memory] = 1000+f.Int64N(2000), (1+f.Int64N(2000))<<20
}

// rolled gives old and new pods the same services, as in a real rollout.
func rolled(_ *fleet, i int, p *preemption.Pod) { ofService(fmt.Sprint("rolled", i/30), p) }

func oneService(_ *fleet, _ int, p *preemption.Pod) { ofService("large", p) }

func ofSevenPriorities(_ *fleet, i int, p *preemption.Pod) { p.Priority += int32(i / 30 % 7) }

// restarted gives old and new pods the same jobs of eight.
func restarted(_ *fleet, i int, p *preemption.Pod) {
	p.Owner = preemption.Owner{Kind: "Job", Name: fmt.Sprint("restarted", i/8)}
}

func overZones(_ *fleet, _ int, p *preemption.Pod) {
	spread := preemption.TopologySpreadConstraint{TopologyKey: "zone", MaxSkew: 1, Selector: &preemption.Selector{MatchLabels: p.Labels}}
	p.Constraints = &preemption.Constraints{TopologySpread: []preemption.TopologySpreadConstraint{spread}}
}

func apartByHost(_ *fleet, _ int, p *preemption.Pod) {
	term := preemption.PodAffinityTerm{TopologyKey: "host", Selector: &preemption.Selector{MatchLabels: p.Labels}}
	p.Constraints = &preemption.Constraints{PodAntiAffinity: []preemption.PodAffinityTerm{term}}
}

// asGPUJobs gives each node eight GPUs, and each pod one.
func asGPUJobs(f *fleet, i int, p *preemption.Pod) {
	f.Nodes[i%len(f.Nodes)].Allocatable[gpu], p.Requests[gpu] = 8, 1
	p.Owner = preemption.Owner{Kind: "Job", Name: p.Name}
}

// onNamedNodes gives each node a resource that no other has.
func onNamedNodes(f *fleet, i int, _ *preemption.Pod) {
	n := f.Nodes[i%len(f.Nodes)]
	n.Allocatable[n.Name] = 1
}

func underPDBs(f *fleet, i int, p *preemption.Pod) {
	if i%30 == 0 {
		f.DisruptionBudgets = append(f.DisruptionBudgets, &preemption.PodDisruptionBudget{
			Name: p.Owner.Name, Selector: &preemption.Selector{MatchLabels: p.Labels}, MinAvailable: &preemption.Amount{Value: 20},
		})
	}
}

// inTeams gives each of ten teams a tenth of the cores, and takes the pods from some of them in turn.
func inTeams(from, to int) feature {
	return func(f *fleet, i int, p *preemption.Pod) {
		for len(f.Queues) < 10 {
			guarantee := preemption.Resources{preemption.CPU: 3200 * int64(len(f.Nodes))}
			f.Queues = append(f.Queues, &preemption.Queue{Name: fmt.Sprint("team", len(f.Queues)), Guarantee: guarantee})
		}
		p.Queue = fmt.Sprint("team", from+i%(to-from))
	}
}

var inTenTeams = inTeams(0, 10)

func inGangsOfEight(like preemption.PodGroup) feature { return inGangsOf(8, like) }

func inGangsOf(size int, like preemption.PodGroup) feature {
	return func(f *fleet, i int, p *preemption.Pod) {
		if i%size == 0 {
			g := like
			if g.Name, g.Priority, g.DisruptionMode = p.Name, p.Priority, preemption.DisruptAll; like.Parent != "" {
				g.Parent = p.Name
				f.CompositePodGroups = append(f.CompositePodGroups, &preemption.CompositePodGroup{Name: p.Name, Priority: p.Priority, DisruptionMode: preemption.DisruptAll})
			}
			f.PodGroups = append(f.PodGroups, &g)
		}
		p.Group = f.PodGroups[len(f.PodGroups)-1].Name
		p.Owner = preemption.Owner{Kind: "Job", Name: p.Group}
	}
}

// rollout replaces two pods of each full node. The features apply to the old and the new pods.
func rollout(features ...feature) func(*fleet) {
	return func(f *fleet) {
		f.batch(30, 5, placed)
		f.batch(2, 5, append([]feature{rolled, placed, stoppingInTurn}, features...)...)
		f.batch(2, 5, append([]feature{rolled}, features...)...)
	}
}

func burst(features ...feature) func(*fleet) {
	return func(f *fleet) { f.batch(32, 0, placed); f.batch(2, 5, features...) }
}

// withGPUs gives the pods these amounts in turn.
func withGPUs(amounts ...int64) feature {
	return func(_ *fleet, i int, p *preemption.Pod) { p.Requests[gpu] = amounts[i%len(amounts)] }
}

func avoidingANode(f *fleet, i int, p *preemption.Pod) {
	avoided := preemption.Requirement{Key: "host", Operator: preemption.SelectorNotIn, Values: []string{fmt.Sprint(i % len(f.Nodes))}}
	p.Constraints = &preemption.Constraints{NodeAffinity: []preemption.NodeSelectorTerm{{MatchExpressions: []preemption.Requirement{avoided}}}}
}

// scattered gives each node 8 GPUs, of which some are used. The pending pods need a whole node.
func scattered(features ...feature) func(*fleet) {
	return func(f *fleet) {
		for _, n := range f.Nodes {
			n.Allocatable[gpu] = 8
		}
		f.batch(1, 0, placed, withGPUs(1, 3, 4, 8))
		f.batch(2, 0, append([]feature{withGPUs(8)}, features...)...)
	}
}

// gpuBurst fills each node with jobs of 4, 2, 1 and 1 GPUs. The pending pods need one.
func gpuBurst(running, pending feature) func(*fleet) {
	return func(f *fleet) {
		for _, gpus := range []int64{4, 2, 1, 1} {
			f.batch(1, 0, placed, asGPUJobs, withGPUs(gpus), running)
		}
		f.batch(2, 5, asGPUJobs, pending)
	}
}

func asItIs(*fleet, int, *preemption.Pod) {}

func inGPUTeam(name string) feature {
	return func(f *fleet, _ int, p *preemption.Pod) {
		if p.Queue = name; f.Queues == nil {
			f.Queues = []*preemption.Queue{{Name: "borrower"}, {Name: "lender", Guarantee: preemption.Resources{gpu: 8 * int64(len(f.Nodes))}}}
		}
	}
}

func rolloutInTeams(features ...feature) func(*fleet) {
	return func(f *fleet) {
		f.batch(30, 20, placed, inTenTeams)
		f.batch(2, 5, append([]feature{rolled, placed, stoppingInTurn, inTenTeams}, features...)...)
		f.batch(2, 5, append([]feature{rolled, inTenTeams}, features...)...)
	}
}

// The rows of BenchmarkCycle. Each has two pending pods for each node, unless its name says otherwise.
var cycleRows = []struct {
	name  string
	build func(*fleet)
}{
	{"fit", func(f *fleet) { f.batch(10, 5, placed); f.batch(2, 0) }},
	{"fit with a spread", func(f *fleet) { f.batch(10, 5, placed); f.batch(2, 0, overZones) }},
	{"fit in gangs", func(f *fleet) { f.batch(10, 5, placed); f.batch(2, 0, inGangsOfEight(preemption.PodGroup{})) }},
	{"fit as one service", func(f *fleet) { f.batch(10, 5, placed); f.batch(2, 0, oneService) }},
	{"fit with Pack", func(f *fleet) {
		f.batch(10, 5, placed)
		f.batch(2, 0)
		f.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) { e.Pack = preemption.CPU }
	}},
	{"fit on GPUs", func(f *fleet) { f.batch(2.5, 5, placed, asGPUJobs); f.batch(2, 0, asGPUJobs) }},
	{"fit on GPUs in gangs", func(f *fleet) {
		f.batch(2.5, 5, placed, asGPUJobs)
		f.batch(2, 0, asGPUJobs, inGangsOfEight(preemption.PodGroup{}))
	}},
	{"fit on GPUs in racks", func(f *fleet) {
		f.batch(2.5, 5, placed, asGPUJobs)
		f.batch(2, 0, asGPUJobs, inGangsOfEight(preemption.PodGroup{Within: "rack"}))
	}},
	{"fit on GPUs as one gang", func(f *fleet) {
		f.batch(2.5, 5, placed, asGPUJobs)
		f.batch(2, 0, asGPUJobs, inGangsOf(2*len(f.Nodes), preemption.PodGroup{}))
	}},
	{"fit beside a resource for each node", func(f *fleet) { f.batch(10, 5, placed, onNamedNodes); f.batch(2, 0) }},
	{"refused", func(f *fleet) { f.batch(32, 0, placed); f.batch(2, 0, unequal) }},
	{"refused in teams", func(f *fleet) { f.batch(32, 0, placed, inTenTeams); f.batch(2, 0, unequal, inTenTeams) }},
	{"refused beside an elastic group", func(f *fleet) {
		f.batch(32, 0, placed)
		f.batch(2, 0, unequal)
		f.PodGroups = append(f.PodGroups, &preemption.PodGroup{Name: "elastic", DisruptionMode: preemption.DisruptAll, MinCount: 1})
	}},
	{"refused beside idle GPUs", scattered(unequal)},
	{"refused beside idle GPUs, with anti-affinity", scattered(unequal, apartByHost)},
	{"refused beside idle GPUs, each avoiding a node", scattered(avoidingANode)},
	{"refused beside idle GPUs, in gangs", scattered(withGPUs(7), inGangsOfEight(preemption.PodGroup{Within: "rack"}))},
	{"refused beside idle GPUs, while every other fits", scattered(unequal, withGPUs(8, 0))},
	{"refused composite gangs", func(f *fleet) {
		f.batch(32, 0, placed)
		f.batch(2, 0, inGangsOfEight(preemption.PodGroup{Parent: "own"}))
	}},
	{"wait for pods that end together", func(f *fleet) { f.batch(30, 5, placed); f.batch(2, 5, placed, stoppingTogether); f.batch(2, 5) }},
	{"wait", rollout()},
	{"wait with a spread", rollout(overZones)},
	{"wait with anti-affinity", rollout(apartByHost)},
	{"wait above PDBs", func(f *fleet) {
		f.batch(30, 0, placed, underPDBs)
		f.batch(2, 5, placed, stoppingInTurn)
		f.batch(2, 5)
	}},
	{"wait in gangs", func(f *fleet) {
		f.batch(30, 5, placed)
		f.batch(2, 5, placed, stoppingInTurn)
		f.batch(2, 5, inGangsOfEight(preemption.PodGroup{}))
	}},
	{"wait as restarted jobs", rollout(inGangsOfEight(preemption.PodGroup{}), restarted)},
	{"wait in teams", rolloutInTeams()},
	{"preempt", burst()},
	{"preempt with a spread", burst(overZones)},
	{"preempt with anti-affinity", burst(apartByHost)},
	{"preempt under PDBs", func(f *fleet) { f.batch(32, 0, placed, underPDBs); f.batch(2, 5) }},
	{"preempt among teams", func(f *fleet) { f.batch(32, 0, placed, inTeams(0, 5)); f.batch(2, 0, inTeams(5, 10)) }},
	{"preempt in gangs", burst(inGangsOfEight(preemption.PodGroup{}))},
	{"preempt GPU jobs", gpuBurst(asItIs, asItIs)},
	{"preempt GPU jobs among teams", gpuBurst(inGPUTeam("borrower"), inGPUTeam("lender"))},

	// Each of these decisions still takes a millisecond or more.
	{"slow/wait in teams of several priorities", rolloutInTeams(ofSevenPriorities)},
	{"slow/wait with a custom WaitFor", func(f *fleet) {
		rollout()(f)
		f.adjust = func(_ *preemption.Decision, e *preemption.Evaluator) {
			e.WaitFor = preemption.EndingWithin(noon, 2*time.Minute)
		}
	}},
	{"slow/wait as one service with a spread", rollout(oneService, overZones)},
	{"slow/preempt GPU jobs in gangs", gpuBurst(asItIs, inGangsOfEight(preemption.PodGroup{}))},
	{"slow/preempt jobs", func(f *fleet) { f.batch(32, 0, placed, inGangsOfEight(preemption.PodGroup{})); f.batch(2, 5) }},
	{"slow/a tenth preempt larger jobs in gangs", func(f *fleet) {
		f.batch(32, 0, placed, inGangsOf(16, preemption.PodGroup{}))
		f.batch(0.2, 5, inGangsOfEight(preemption.PodGroup{}))
	}},
	{"slow/a tenth await scattered jobs in gangs", func(f *fleet) {
		f.batch(30, 5, placed)
		f.batch(2, 5, placed, stoppingTogether, inGangsOfEight(preemption.PodGroup{}))
		old := f.Pods[30*len(f.Nodes):]
		f.Shuffle(len(old), func(i, j int) { old[i].NodeName, old[j].NodeName = old[j].NodeName, old[i].NodeName })
		f.batch(0.2, 5, inGangsOfEight(preemption.PodGroup{}))
	}},
}

// BenchmarkCycle reports the processor time of the first cycle, and of one a second later. Compare each row with "fit".
func BenchmarkCycle(b *testing.B) {
	for _, row := range cycleRows {
		for _, nodes := range []int{500, 5000} {
			b.Run(fmt.Sprint(row.name, "/", nodes), func(b *testing.B) {
				var spent [2]cputime.Sum
				for range b.N {
					f := &fleet{Rand: rand.New(rand.NewPCG(1, 2))}
					for i := range nodes {
						f.Nodes = append(f.Nodes, &preemption.Node{
							Name: fmt.Sprint("n", i), Labels: map[string]string{"host": fmt.Sprint(i), "zone": fmt.Sprint(i % 3), "rack": fmt.Sprint(i / 25)},
							Allocatable: preemption.Resources{preemption.CPU: 32_000, preemption.Memory: 128 << 30},
						})
					}
					row.build(f)
					c, err := preemption.NewCluster(f.ClusterState)
					if err != nil {
						b.Fatal(err)
					}
					for cycle := range spent {
						spent[cycle].Add(b, func() {
							for _, err := range c.Schedule(b.Context(), noon.Add(time.Duration(1+cycle)*time.Second), f.adjust) {
								if err != nil {
									b.Fatal(err)
								}
							}
						})
					}
				}
				b.ReportMetric(float64(spent[0])/1e6/float64(b.N), "first-cpu-ms")
				b.ReportMetric(float64(spent[1])/1e6/float64(b.N), "later-cpu-ms")
			})
		}
	}
}
