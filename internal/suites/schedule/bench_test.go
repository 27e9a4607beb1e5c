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

func overZones(_ *fleet, _ int, p *preemption.Pod) {
	spread := preemption.TopologySpreadConstraint{TopologyKey: "zone", MaxSkew: 1, Selector: &preemption.Selector{MatchLabels: p.Labels}}
	p.Constraints = &preemption.Constraints{TopologySpread: []preemption.TopologySpreadConstraint{spread}}
}

func underPDBs(f *fleet, i int, p *preemption.Pod) {
	if i%30 == 0 {
		f.DisruptionBudgets = append(f.DisruptionBudgets, &preemption.PodDisruptionBudget{
			Name: p.Owner.Name, Selector: &preemption.Selector{MatchLabels: p.Labels}, MinAvailable: &preemption.Amount{Value: 20},
		})
	}
}

// inTenTeams gives each team a tenth of the cores.
func inTenTeams(f *fleet, i int, p *preemption.Pod) {
	if p.Queue = fmt.Sprint("team", i%10); len(f.Queues) < 10 {
		f.Queues = append(f.Queues, &preemption.Queue{Name: p.Queue, Guarantee: preemption.Resources{preemption.CPU: 3200 * int64(len(f.Nodes))}})
	}
}

func inGangsOfEight(like preemption.PodGroup) feature {
	return func(f *fleet, i int, p *preemption.Pod) {
		if i%8 == 0 {
			g := like
			if g.Name, g.DisruptionMode = p.Name, preemption.DisruptAll; like.Parent != "" {
				g.Parent = p.Name
				f.CompositePodGroups = append(f.CompositePodGroups, &preemption.CompositePodGroup{Name: p.Name, DisruptionMode: preemption.DisruptAll})
			}
			f.PodGroups = append(f.PodGroups, &g)
		}
		p.Group = f.PodGroups[len(f.PodGroups)-1].Name
		p.Owner = preemption.Owner{Kind: "Job", Name: p.Group}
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
	{"refused", func(f *fleet) { f.batch(32, 0, placed); f.batch(2, 0, unequal) }},
	{"refused in teams", func(f *fleet) { f.batch(32, 0, placed, inTenTeams); f.batch(2, 0, unequal, inTenTeams) }},
	{"refused beside an elastic group", func(f *fleet) {
		f.batch(32, 0, placed)
		f.batch(2, 0, unequal)
		f.PodGroups = append(f.PodGroups, &preemption.PodGroup{Name: "elastic", DisruptionMode: preemption.DisruptAll, MinCount: 1})
	}},
	{"refused composite gangs", func(f *fleet) {
		f.batch(32, 0, placed)
		f.batch(2, 0, inGangsOfEight(preemption.PodGroup{Parent: "own"}))
	}},
	{"rollout", func(f *fleet) { f.batch(30, 5, placed); f.batch(2, 5, placed, stoppingTogether); f.batch(2, 5) }},
	{"rollout in turn", func(f *fleet) { f.batch(30, 5, placed); f.batch(2, 5, placed, stoppingInTurn); f.batch(2, 5) }},
	{"rollout with a spread", func(f *fleet) {
		f.batch(30, 5, placed)
		f.batch(2, 5, placed, stoppingInTurn)
		f.batch(2, 5, overZones)
	}},
	{"a tenth of a rollout above lower pods", func(f *fleet) {
		f.batch(30, 0, placed, underPDBs)
		f.batch(2, 5, placed, stoppingInTurn)
		f.batch(0.2, 5)
	}},
	{"a tenth of a rollout in teams", func(f *fleet) {
		f.batch(30, 5, placed, inTenTeams)
		f.batch(2, 5, placed, stoppingInTurn, inTenTeams)
		f.batch(0.2, 5, inTenTeams)
	}},
	{"a tenth preempt under PDBs", func(f *fleet) { f.batch(32, 0, placed, underPDBs); f.batch(0.2, 5) }},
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
							Name: fmt.Sprint("n", i), Labels: map[string]string{"zone": fmt.Sprint(i % 3), "rack": fmt.Sprint(i / 25)},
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
							for _, err := range c.Schedule(b.Context(), noon.Add(time.Duration(1+cycle)*time.Second), nil) {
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
