package preemption

import (
	"fmt"
	"math/rand"
	"slices"
	"testing"
	"time"
)

const (
	benchGPU     = "example.com/gpu"
	nodesPerRack = 40
)

func extraResource(i int) string { return fmt.Sprint("example.com/x", i) }

// gpuState has 30 pods on each node and all GPUs taken. With jobs, the GPU pods form atomic groups
// over four nodes.
func gpuState(nodes, extras int, jobs bool) (s ClusterState) {
	r := rand.New(rand.NewSource(1))
	for i := range nodes {
		n := &Node{Name: fmt.Sprint("n", i), Labels: map[string]string{"rack": fmt.Sprint(i / nodesPerRack)},
			Allocatable: Resources{CPU: 96000, Memory: 512 << 30, benchGPU: 8, PodCount: 110}}
		for x := range extras {
			n.Allocatable[extraResource(x)] = 100
		}
		s.Nodes = append(s.Nodes, n)
		for j := range 30 {
			name := fmt.Sprint("p", i, "-", j)
			pod := &Pod{Namespace: "t", Name: name, UID: name, NodeName: n.Name, Priority: int32(r.Intn(8)) * 100,
				Start: time.Unix(1e9+r.Int63n(1e6), 0), Owner: Owner{Kind: "Job", Name: fmt.Sprint(r.Intn(20000))},
				Requests: Resources{CPU: 2900 + 100*r.Int63n(4), Memory: (8 + r.Int63n(8)) << 30}}
			if j < 8 {
				pod.Requests[benchGPU] = 1
			} else if j-8 < extras {
				pod.Requests[extraResource(j-8)] = 1
			}
			if j < 8 && jobs {
				pod.Group = fmt.Sprint("g", i/4, "-", j)
				if i%4 == 0 {
					s.PodGroups = append(s.PodGroups, &PodGroup{Namespace: "t", Name: pod.Group, Priority: pod.Priority, DisruptionMode: DisruptAll})
				}
				pod.Priority = s.PodGroups[i/4*8+j].Priority
			}
			s.Pods = append(s.Pods, pod)
		}
	}
	return s
}

func gpuCluster(tb testing.TB, s ClusterState) *Cluster {
	tb.Helper()
	c, err := NewCluster(s)
	if err != nil {
		tb.Fatal(err)
	}
	return c
}

func gpuPod(name string, cores, gpus int64) *Pod {
	return &Pod{Namespace: "new", Name: name, UID: name, Priority: 1000, Requests: Resources{CPU: cores * 1000, Memory: 16 << 30, benchGPU: gpus}}
}

// gpuPreemptors returns pods of 2, 1 and 4 GPUs, which request one of each extra resource too.
func gpuPreemptors(extras int) []*Pod {
	pods := []*Pod{gpuPod("a", 8, 2), gpuPod("b", 4, 1), gpuPod("c", 16, 4)}
	for _, p := range pods {
		for x := range extras {
			p.Requests[extraResource(x)] = 1
		}
	}
	return pods
}

// gpuGang has 16 workers of 4 GPUs.
func gpuGang(launcher bool) *Gang {
	g := &Gang{Namespace: "new", Name: "job", Priority: 1000}
	if launcher {
		g.Members = append(g.Members, gpuPod("launcher", 1, 0))
	}
	for i := range 16 {
		g.Members = append(g.Members, gpuPod(fmt.Sprint("w", i), 8, 4))
	}
	return g
}

type cliffSetting struct {
	name      string
	evaluator Evaluator
}

// cliffSettings are hooks that change few answers, so that they show what having one costs.
func cliffSettings() []cliffSetting {
	tie := Order{"tie", func(_, _ *Candidate) int { return 0 }}
	withPodsFilter := func() []Filter {
		return append(DefaultFilters(), PodsFilter("yes", true, func(*Pod, *Node, []*Pod) Status { return Status{} }))
	}
	return []cliffSetting{
		{"zero", Evaluator{}},
		{"DefaultFilters", Evaluator{Filters: DefaultFilters()}},
		{"Eligible-all", Evaluator{Eligible: func(*Pod, *Victim, *Node) bool { return true }}},
		{"Eligible-tenth", Evaluator{Eligible: func(_ *Pod, v *Victim, _ *Node) bool { return v.Start().Unix()%10 == 0 }}},
		{"Compare", Evaluator{Compare: func(a, b *Victim) int { return CompareImportance(a, b) }}},
		{"Order-last", Evaluator{Orders: append(DefaultOrders(), tie)}},
		{"VictimsPerOwner", Evaluator{Accept: VictimsPerOwner(func(string, Owner) int { return 1 })}},
		{"PodsFilter", Evaluator{Filters: withPodsFilter()}},
		{"VictimsBest", Evaluator{Victims: VictimsBest}},
		{"VictimsBest-PodsFilter", Evaluator{Victims: VictimsBest, Filters: withPodsFilter()}},
		{"BudgetsRespected-PodsFilter", Evaluator{Budgets: BudgetsRespected, Filters: withPodsFilter()}},
	}
}

// preemptInTurn times decisions for the pods in turn, each after prepare unless that is nil.
func preemptInTurn(b *testing.B, e *Evaluator, c *Cluster, pods []*Pod, prepare func()) {
	for i := 0; b.Loop(); i++ {
		if prepare != nil {
			prepare()
		}
		if r, err := e.Preempt(b.Context(), c, pods[i%len(pods)]); err != nil || r.Outcome != OutcomePreempt {
			b.Fatal(r, err)
		}
	}
}

func examineInTurn(b *testing.B, e *Evaluator, c *Cluster, pods []*Pod) {
	for i := 0; b.Loop(); i++ {
		if x, err := e.Examine(b.Context(), c, pods[i%len(pods)]); err != nil || x.Outcome != OutcomePreempt {
			b.Fatal(err)
		}
	}
}

func preemptGang(b *testing.B, e *Evaluator, c *Cluster, g *Gang, planner Planner) {
	var r *GangResult
	for b.Loop() {
		var err error
		if r, err = e.PreemptGroup(b.Context(), c, g, planner); err != nil || r.Outcome != OutcomePreempt {
			b.Fatal(r, err)
		}
	}
	b.ReportMetric(float64(len(r.Delete)), "victims")
	b.ReportMetric(map[bool]float64{true: 1}[r.Exact], "exact")
}

// BenchmarkCliffs times a custom scheduler's settings on 5,000 nodes of 30 pods. Package simulate
// has the rows of FewestStranded.
func BenchmarkCliffs(b *testing.B) {
	SkipUnlessLarge(b)
	c := gpuCluster(b, gpuState(5000, 0, false))
	for _, x := range cliffSettings() {
		b.Run(x.name, func(b *testing.B) { preemptInTurn(b, &x.evaluator, c, gpuPreemptors(0), nil) })
	}
	b.Run("sparing-pinned", func(b *testing.B) {
		e := &Evaluator{Compare: CompareSparingPinned, Orders: slices.Insert(DefaultOrders(), 4, FewestPinned)}
		preemptInTurn(b, e, c, gpuPreemptors(0), nil)
	})
	b.Run("Examine", func(b *testing.B) { examineInTurn(b, &Evaluator{}, c, gpuPreemptors(0)) })
	nodeFilter := append(DefaultFilters(), NodeFilter("yes", func(*Pod, *Node) Status { return Status{} }))
	b.Run("gang", func(b *testing.B) { preemptGang(b, &Evaluator{}, c, gpuGang(false), BestPlacement{}) })
	b.Run("gang-GivenPlacement", func(b *testing.B) { preemptGang(b, &Evaluator{}, c, gpuGang(false), nil) })
	b.Run("gang-launcher", func(b *testing.B) { preemptGang(b, &Evaluator{}, c, gpuGang(true), BestPlacement{}) })
	b.Run("gang-NodeFilter", func(b *testing.B) {
		preemptGang(b, &Evaluator{Filters: nodeFilter}, c, gpuGang(false), BestPlacement{})
	})
	b.Run("gang-victim-groups", func(b *testing.B) {
		preemptGang(b, &Evaluator{}, gpuCluster(b, gpuState(5000, 0, true)), gpuGang(false), BestPlacement{})
	})
	for _, extras := range []int{4, 5} {
		b.Run(fmt.Sprint("resources=", 4+extras), func(b *testing.B) {
			preemptInTurn(b, &Evaluator{}, gpuCluster(b, gpuState(5000, extras, false)), gpuPreemptors(extras), nil)
		})
	}
}

// BenchmarkChurn replaces pods and then decides, and times both: the first decision after updates
// does part of their work. Its last case builds a new cluster for each decision instead.
func BenchmarkChurn(b *testing.B) {
	SkipUnlessLarge(b)
	s := gpuState(5000, 0, false)
	c, r := gpuCluster(b, s), rand.New(rand.NewSource(2))
	for _, replaced := range []int{0, 50, 500, 5000} {
		b.Run(fmt.Sprint("replaced=", replaced), func(b *testing.B) {
			preemptInTurn(b, &Evaluator{}, c, gpuPreemptors(0), func() {
				for range replaced {
					replacePod(b, c, s.Pods[r.Intn(len(s.Pods))])
				}
			})
		})
	}
	b.Run("rebuilt", func(b *testing.B) {
		for b.Loop() {
			r, err := new(Evaluator).Preempt(b.Context(), gpuCluster(b, s), gpuPreemptors(0)[0])
			if err != nil || r.Outcome != OutcomePreempt {
				b.Fatal(r, err)
			}
		}
	})
}

func replacePod(tb testing.TB, c *Cluster, p *Pod) {
	if err := c.RemovePod(p.Namespace, p.Name); err != nil {
		tb.Fatal(err)
	}
	if err := c.AddPod(p); err != nil {
		tb.Fatal(err)
	}
}

// BenchmarkGangShapes times the constraints of training jobs beside a plain gang, on 5,000 nodes.
func BenchmarkGangShapes(b *testing.B) {
	SkipUnlessLarge(b)
	s := gpuState(5000, 0, false)
	for i, n := range s.Nodes {
		n.Labels = map[string]string{"host": n.Name, "rack": fmt.Sprint(i / nodesPerRack), "zone": fmt.Sprint(i / nodesPerRack % 3)}
	}
	c, job := gpuCluster(b, s), &Selector{MatchLabels: map[string]string{"job": "train"}}
	for _, planner := range []Planner{BestPlacement{}, GivenPlacement{}} {
		for _, shape := range []struct {
			name        string
			constraints *Constraints
		}{
			{"plain", nil},
			{"one-to-a-host", &Constraints{PodAntiAffinity: []PodAffinityTerm{{TopologyKey: "host", Selector: job}}}},
			{"one-rack", &Constraints{PodAffinity: []PodAffinityTerm{{TopologyKey: "rack", Selector: job}}}},
			{"spread", &Constraints{TopologySpread: []TopologySpreadConstraint{{TopologyKey: "zone", MaxSkew: 1, Selector: job}}}},
		} {
			g := gpuGang(false)
			for _, m := range g.Members {
				m.Labels, m.Constraints = job.MatchLabels, shape.constraints
			}
			b.Run(fmt.Sprintf("%T/%s", planner, shape.name), func(b *testing.B) { preemptGang(b, &Evaluator{}, c, g, planner) })
		}
	}
}

// BenchmarkGangScale times the search over sets of victims on ever more nodes, with queues.
func BenchmarkGangScale(b *testing.B) {
	SkipUnlessLarge(b)
	for _, nodes := range []int{500, 5000} {
		b.Run(fmt.Sprint("nodes=", nodes), func(b *testing.B) {
			c, g := gpuCluster(b, tenantState(nodes, 0.3)), gpuGang(false)
			inLender(g.Members)
			b.ReportAllocs()
			preemptGang(b, &Evaluator{}, c, g, BestPlacement{})
		})
	}
}

// lender is the queue that the benchmarks' preemptors are in.
const lender = "leaf-1"

// tenantState is gpuState with 200 queues: 4 roots, 16 below them and 180 leaves. A tenth of the
// leaves borrow half of what they use, and the lender is guaranteed all that. The other leaves use
// their guarantee. Pods have a queue in runs of four; the borrowers have that share of the runs.
func tenantState(nodes int, borrowersShare float64) ClusterState {
	s, r := gpuState(nodes, 0, false), rand.New(rand.NewSource(3))
	for i := range 20 {
		s.Queues = append(s.Queues, &Queue{Name: fmt.Sprint("inner-", i)})
		if i >= 4 {
			s.Queues[i].Parent = fmt.Sprint("inner-", i%4)
		}
	}
	for i := range 180 {
		s.Queues = append(s.Queues, &Queue{Name: fmt.Sprint("leaf-", i), Parent: fmt.Sprint("inner-", 4+i%16), Guarantee: Resources{benchGPU: 0}})
	}
	leaves, leaf := s.Queues[20:], 0
	for i, p := range s.Pods {
		if i%30%4 == 0 {
			if leaf = 10 * r.Intn(18); r.Float64() >= borrowersShare {
				leaf += 1 + r.Intn(9)
			}
		}
		p.Queue = leaves[leaf].Name
		leaves[leaf].Guarantee[benchGPU] += p.Requests[benchGPU]
	}
	for i := 0; i < len(leaves); i += 10 {
		borrowed := leaves[i].Guarantee[benchGPU] / 2
		leaves[i].Guarantee[benchGPU] -= borrowed
		leaves[1].Guarantee[benchGPU] += borrowed
	}
	return s
}

func inLender(pods []*Pod) []*Pod {
	for _, p := range pods {
		p.Queue, p.Priority = lender, 0
	}
	return pods
}

// BenchmarkTenants times decisions and updates with queues on 5,000 nodes of 30 pods, in 125 racks,
// and reclaim on a tenth and ten times of that.
func BenchmarkTenants(b *testing.B) {
	SkipUnlessLarge(b)
	s := tenantState(5000, 0.3)
	c, pods := gpuCluster(b, s), inLender(gpuPreemptors(0))
	b.Run("reclaim/Preempt", func(b *testing.B) { preemptInTurn(b, &Evaluator{}, c, pods, nil) })
	b.Run("reclaim/Examine", func(b *testing.B) { examineInTurn(b, &Evaluator{}, c, pods) })
	b.Run("reclaim/Preempt-best", func(b *testing.B) { preemptInTurn(b, &Evaluator{Victims: VictimsBest}, c, pods, nil) })
	b.Run("reclaim/Examine-best", func(b *testing.B) { examineInTurn(b, &Evaluator{Victims: VictimsBest}, c, pods) })
	b.Run("reclaim-few-borrowed/Preempt", func(b *testing.B) { preemptInTurn(b, &Evaluator{}, gpuCluster(b, tenantState(5000, 0.1)), pods, nil) })
	b.Run("reclaim-few-borrowed/Examine", func(b *testing.B) { examineInTurn(b, &Evaluator{}, gpuCluster(b, tenantState(5000, 0.1)), pods) })

	b.Run("reclaim/Preempt-by-cost", func(b *testing.B) {
		costly, r := tenantState(5000, 0.3), rand.New(rand.NewSource(4))
		for _, p := range costly.Pods {
			p.Cost = 1 + p.Requests[benchGPU]*r.Int63n(600)
		}
		e := &Evaluator{Orders: slices.Insert(DefaultOrders(), 1, LowestCost)}
		preemptInTurn(b, e, gpuCluster(b, costly), pods, nil)
	})

	// A borrower has no claim, and evicts in its own queue.
	own := gpuPreemptors(0)
	for _, p := range own {
		p.Queue = "leaf-0"
	}
	b.Run("own-queue/Preempt", func(b *testing.B) { preemptInTurn(b, &Evaluator{}, c, own, nil) })
	b.Run("own-queue/Examine", func(b *testing.B) { examineInTurn(b, &Evaluator{}, c, own) })

	b.Run("own-queue/far-over-the-limit-best", func(b *testing.B) {
		limited := tenantState(5000, 0.3)
		limited.Queues[20].Limit = Resources{benchGPU: 100} // leaf-0, which uses several times that
		preemptInTurn(b, &Evaluator{Victims: VictimsBest}, gpuCluster(b, limited), own, nil)
	})

	borrowers := gpuGang(false)
	for _, m := range borrowers.Members {
		m.Queue = "leaf-0"
	}
	lenders := gpuGang(false)
	inLender(lenders.Members)
	b.Run("default-planner/lender", func(b *testing.B) { preemptGang(b, &Evaluator{}, c, lenders, nil) })
	b.Run("default-planner/borrower", func(b *testing.B) { preemptGang(b, &Evaluator{}, c, borrowers, nil) })

	plain := gpuState(5000, 0, false)
	for _, x := range []struct {
		name  string
		state ClusterState
	}{{"queues", s}, {"no-queues", plain}} {
		c, r := gpuCluster(b, x.state), rand.New(rand.NewSource(2))
		g, confined := gpuGang(false), gpuGang(false)
		if confined.Within = "rack"; x.state.Queues != nil {
			inLender(g.Members)
			inLender(confined.Members)
		}
		b.Run(x.name+"/gang", func(b *testing.B) { preemptGang(b, &Evaluator{}, c, g, BestPlacement{}) })
		b.Run(x.name+"/gang-within-rack", func(b *testing.B) { preemptGang(b, &Evaluator{}, c, confined, BestPlacement{}) })
		b.Run(x.name+"/pod-replaced", func(b *testing.B) {
			for b.Loop() {
				replacePod(b, c, x.state.Pods[r.Intn(len(x.state.Pods))])
			}
		})
	}
	for _, nodes := range []int{500, 5000, 50_000} {
		b.Run(fmt.Sprint("nodes=", nodes), func(b *testing.B) {
			c, size := measured(b, tenantState(nodes, 0.3))
			b.ReportAllocs()
			preemptInTurn(b, &Evaluator{}, c, pods, nil)
			b.ReportMetric(float64(size)/1e6, "cluster-MB")
		})
	}
}
