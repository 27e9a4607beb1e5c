package large

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/site"
	"example.com/preemption/internal/testkit/size"
)

const (
	nodesInRack  = 18
	racksInBlock = 8
	sliceSize    = 8 // as in site.Slices
	unreachable  = math.MaxInt32
)

// A hall is a full cluster whose best plan for slices of whole nodes is known. Its jobs span the racks of one block, and
// small pods fill the other nodes.
type hall struct {
	preemption.ClusterState
	blocks []block
}

type block struct {
	jobs  []occupant
	nodes [racksInBlock][]occupant // without a job
}

// An occupant is a job, or the small pods of one node.
type occupant struct {
	pods     int
	priority int32
	nodes    [racksInBlock]int
}

func newHall(seed uint64, blocks int, queues bool) *hall {
	h := &hall{ClusterState: site.Site{Nodes: blocks * racksInBlock * nodesInRack, NodesPerRack: nodesInRack, Free: 100}.State()}
	random := rand.New(rand.NewPCG(seed, 3))
	if queues {
		h.Queues = []*preemption.Queue{{Name: "ml", Guarantee: site.GPUs(8 * len(h.Nodes))}}
	}
	for nodes := range slices.Chunk(h.Nodes, racksInBlock*nodesInRack) {
		h.addBlock(slices.Collect(slices.Chunk(nodes, nodesInRack)), random)
	}
	return h
}

func (h *hall) addBlock(free [][]*preemption.Node, random *rand.Rand) {
	var b block
	for range 5 {
		job, name, each := occupant{priority: 100 * random.Int32N(3)}, fmt.Sprint("job", len(h.PodGroups)), 3+random.IntN(10)
		h.PodGroups = append(h.PodGroups, &preemption.PodGroup{Name: name, Priority: job.priority, DisruptionMode: preemption.DisruptAll})
		for _, rack := range random.Perm(racksInBlock)[:2+random.IntN(3)] {
			job.nodes[rack] = min(each, len(free[rack]))
			for _, n := range free[rack][:job.nodes[rack]] {
				h.addPod(&job, n, 8).Group = name
			}
			free[rack] = free[rack][job.nodes[rack]:]
		}
		b.jobs = append(b.jobs, job)
	}
	for rack, nodes := range free {
		for _, n := range nodes {
			small, gpus := occupant{priority: 100 * random.Int32N(3)}, 1<<random.IntN(4)
			for range 8 / gpus {
				h.addPod(&small, n, gpus)
			}
			b.nodes[rack] = append(b.nodes[rack], small)
		}
		slices.SortFunc(b.nodes[rack], func(x, y occupant) int { return x.pods - y.pods })
	}
	h.blocks = append(h.blocks, b)
}

func (h *hall) addPod(of *occupant, n *preemption.Node, gpus int) *preemption.Pod {
	name := fmt.Sprint("p", len(h.Pods))
	p := &preemption.Pod{Name: name, UID: name, NodeName: n.Name, Priority: of.priority, Requests: site.GPUs(gpus)}
	h.Pods = append(h.Pods, p)
	of.pods++
	return p
}

// A table has the fewest victims for each number of slices.
type table []int

// joined lowers the entries of a table to what two independent parts of the cluster reach together.
func (t table) joined(a, b table) table {
	for len(t) < len(a)+len(b)-1 {
		t = append(t, unreachable)
	}
	for i := range a {
		for j := range b {
			t[i+j] = min(t[i+j], a[i]+b[j])
		}
	}
	return t
}

// optimum tries every set of each block's jobs, and completes each rack with its cheapest other nodes.
func (h *hall) optimum(count, mostInRack int) cost {
	for _, top := range []int32{0, 100, 200} {
		all := table{0}
		for _, b := range h.blocks {
			var best table
			for set := range 1 << len(b.jobs) {
				best = best.joined(b.withJobsGone(set, top, mostInRack), table{0})
			}
			all = table{}.joined(all, best)
		}
		if count < len(all) {
			return cost{placed: count * sliceSize, priority: top, pods: all[count]}
		}
	}
	return cost{}
}

func (b block) withJobsGone(set int, top int32, mostInRack int) table {
	all := table{0}
	var freed [racksInBlock]int
	for i, job := range b.jobs {
		if set>>i&1 == 1 && job.priority <= top {
			all[0] += job.pods
			for rack, nodes := range job.nodes {
				freed[rack] += nodes
			}
		}
	}
	for rack, nodes := range b.nodes {
		byNodes := make([]int, 1+freed[rack])
		for _, small := range nodes {
			if small.priority <= top {
				byNodes = append(byNodes, byNodes[len(byNodes)-1]+small.pods)
			}
		}
		var inRack table
		for count := 0; count <= mostInRack && count*sliceSize < len(byNodes); count++ {
			inRack = append(inRack, byNodes[count*sliceSize])
		}
		all = table{}.joined(all, inRack)
	}
	return all
}

// With queues the default planner decides, and without them BestPlacement. BENCHMARKS.md has the figures.
func TestSlicesAgainstTheOptimum(t *testing.T) {
	t.Parallel()
	cases, optimal, excess := size.Of(8, 60), 0, 0.0
	for seed := range cases {
		count, blocks, queues := []int{2, 8, 16, 32, 64}[seed%5], []int{7, 14, 35}[seed%3], seed%2 == 0
		shape, mostInRack := site.Slices, 2
		if seed%4 >= 2 {
			shape, mostInRack = site.Exclusive, 1
			count = min(count, 6*blocks)
		}
		h := newHall(uint64(seed), blocks, queues)
		got := decide(t, evaluatorWith(""), h.ClusterState, site.Site{Queues: queues}.Gang(shape, count*sliceSize, 8), plannerForSlices(queues))
		want := h.optimum(count, mostInRack)
		if got.betterThan(want) || got.clearlyWorseThan(want) {
			t.Errorf("seed %d: the plan costs %+v, and the optimum %+v", seed, got, want)
		}
		if got == want {
			optimal++
		}
		excess += 100 * float64(got.pods-want.pods) / float64(want.pods*cases)
	}
	t.Logf("%d of %d plans are optimal, and they evict %.1f%% more pods on average", optimal, cases, excess)
	if excess > 3 {
		t.Error("want at most 3% more pods")
	}
}

func plannerForSlices(queues bool) preemption.Planner {
	if queues {
		return nil
	}
	return preemption.BestPlacement{}
}

// BenchmarkSlices decides on 5,040 nodes with queues. NewCluster is the yardstick.
func BenchmarkSlices(b *testing.B) {
	h := newHall(1, 35, true)
	c := fixture.NewCluster(b, h.ClusterState)
	b.Run("NewCluster", func(b *testing.B) {
		for b.Loop() {
			fixture.NewCluster(b, h.ClusterState)
		}
	})
	for _, count := range []int{8, 64} {
		g := site.Site{Queues: true}.Gang(site.Slices, count*sliceSize, 8)
		b.Run(fmt.Sprint(count), func(b *testing.B) {
			for b.Loop() {
				b.ReportMetric(float64(len(forGang(nil)(b, &preemption.Evaluator{}, c, g))), "victims")
			}
		})
	}
}
