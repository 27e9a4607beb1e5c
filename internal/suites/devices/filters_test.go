package devices

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/seed"
	"example.com/preemption/internal/testkit/size"
	"example.com/preemption/preemptiontest"
)

// An adjacentGPUs wants an aligned run of a node's GPUs, which the preemptor does not request. So it is with a claim in DRA, and no
// bound can then rule out a node. A pod's label says which GPU is its first.
type adjacentGPUs struct{ wanted, calls int }

func (f *adjacentGPUs) fits(_ *preemption.Pod, n *preemption.Node, pods []*preemption.Pod) preemption.Status {
	f.calls++
	var taken uint64
	for _, p := range pods {
		if first, err := strconv.Atoi(p.Labels["first"]); err == nil {
			taken |= (1<<p.Requests["gpu"] - 1) << first
		}
	}
	for first := 0; first < int(n.Allocatable["gpu"]); first += f.wanted {
		if taken>>first&(1<<f.wanted-1) == 0 {
			return preemption.Status{}
		}
	}
	return preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"node(s) had no adjacent GPUs"}}
}

func (f *adjacentGPUs) evaluator(monotone bool) preemption.Evaluator {
	return preemption.Evaluator{Filters: append(preemption.DefaultFilters(), preemption.PodsFilter("AdjacentGPUs", monotone, f.fits))}
}

// numberedNode adds a full node whose jobs hold so many GPUs each, in this order. Some plain jobs follow, which hold none.
func (s *site) numberedNode(plain int, gpus ...int64) {
	name, first := fmt.Sprint("n", len(s.Nodes)), int64(0)
	for _, count := range gpus {
		s.job(fmt.Sprint("job", len(s.Pods)), name, has(1, count)).Labels["first"] = fmt.Sprint(first)
		first += count
	}
	for range plain {
		s.job(fmt.Sprint("job", len(s.Pods)), name, has(1, 0))
	}
	s.node(name, has(64, first))
}

// The jobs without GPUs are lighter, but of no use. To try all sets of four with them would take thousands of calls on each node.
func TestCustomFilterIsNotAskedAboutEachSet(t *testing.T) {
	// A call takes at least two steps. Each node gets 320 steps and a reprieve, and one gets 8,000 more.
	const nodes, sample, callsPerNode, callsForHardNodes = 100, 10, 200, 4_000
	s, r := &site{}, rand.New(rand.NewPCG(1, 1))
	for range nodes {
		s.numberedNode(8, slices.Repeat([]int64{1}, 48)...)
	}
	for _, p := range s.Pods {
		p.Start = noon.Add(-time.Duration(r.IntN(1e6)) * time.Second)
	}
	c := fixture.NewCluster(t, s.ClusterState)
	for _, monotone := range []bool{true, false} {
		for searched, sampling := range map[int]*preemption.Sampling{nodes: nil, 2 * sample: {Min: sample}} {
			f := &adjacentGPUs{wanted: 4}
			e := f.evaluator(monotone)
			e.Sampling = sampling
			_, err := withoutRule(e).Preempt(t.Context(), c, s.pending("urgent", has(1, 0)))
			check(t, err)
			without := f.calls
			_, err = e.Preempt(t.Context(), c, s.pending("urgent", has(1, 0)))
			if check(t, err); f.calls-2*without > searched*callsPerNode+callsForHardNodes {
				t.Errorf("monotone is %t: on %d nodes the rule takes %d further calls", monotone, searched, f.calls-2*without)
			}
		}
	}
}

// The youngest pod has a single GPU, and settles the first search. Only the jobs without GPUs are lighter, so one call rules out a node.
func TestDryRunLeavesHeavierPodsInPlace(t *testing.T) {
	const nodes = 100
	s := &site{}
	for range nodes - 1 {
		s.numberedNode(8, 2, 2, 2, 2)
	}
	s.numberedNode(8, 1)
	youngest := s.Pods[len(s.Pods)-9]
	youngest.Start = noon
	f := &adjacentGPUs{wanted: 1}
	e := f.evaluator(true)
	e.Statuses = func(*preemption.Node) (preemption.Status, bool) {
		return preemption.Status{Code: preemption.Unschedulable}, true
	}
	r, err := e.Preempt(t.Context(), fixture.NewCluster(t, s.ClusterState), s.pending("urgent", has(1, 0)))
	if check(t, err); !slices.Equal(r.Delete, []*preemption.Pod{youngest}) || f.calls >= 2*nodes {
		t.Errorf("it evicts %v after %d calls, want %v after about %d", r.Delete, f.calls, youngest, nodes)
	}
}

// Each node needs two victims. Those of the first hold 4 GPUs, and the younger ones of the others hold 5.
func TestLighterVictimsThatOnlyAFilterKnows(t *testing.T) {
	s := &site{}
	s.numberedNode(8, 1, 3, 4)
	s.Pods[2].Priority = 1000
	for range 3 {
		s.numberedNode(8, 1, 4, 3)
		s.Pods[len(s.Pods)-9].Priority = 1000
	}
	c := fixture.NewCluster(t, s.ClusterState)
	for _, monotone := range []bool{true, false} {
		for _, sampling := range []*preemption.Sampling{nil, {Min: 3}} {
			e := (&adjacentGPUs{wanted: 4}).evaluator(monotone)
			e.Sampling = sampling
			for route, decide := range fixture.BothWays(&e) {
				r, err := decide(t.Context(), c, s.pending("urgent", has(1, 0)))
				if check(t, err); !slices.Equal(r.Delete, []*preemption.Pod{s.Pods[0], s.Pods[1]}) {
					t.Errorf("%s: with monotone %t and sampling %v it evicts %v, want the jobs of n0", route, monotone, sampling, r.Delete)
				}
			}
		}
	}
}

// The reprieve takes four jobs with six GPUs. The first steps of a node do not come upon the two jobs that hold five.
func TestHardNodeGetsMoreSteps(t *testing.T) {
	s := &site{}
	s.numberedNode(5, 2, 3, 1, 1, 1)
	for i, hours := range []time.Duration{9, 3, 0, 5, 1, 4, 6, 7, 8, 2} {
		s.Pods[i].Start = noon.Add(-hours * time.Hour)
	}
	e := (&adjacentGPUs{wanted: 4}).evaluator(false)
	for route, decide := range fixture.BothWays(&e) {
		r, err := decide(t.Context(), fixture.NewCluster(t, s.ClusterState), s.pending("urgent", has(1, 4)))
		if check(t, err); !slices.Equal(r.Delete, s.Pods[:2]) {
			t.Errorf("%s evicts %v, want %v", route, r.Delete, s.Pods[:2])
		}
	}
}

// Pools are runs of nodes, so the first sample may have only jobs of eight GPUs.
func TestSampleFindsThePoolOfNotebooksBesideAFilter(t *testing.T) {
	s := &site{}
	for i := range 100 {
		s.numberedNode(0, []int64{8, 1}[i/50])
	}
	e := (&adjacentGPUs{wanted: 1}).evaluator(true)
	e.Sampling = &preemption.Sampling{Min: 10}
	for route, decide := range fixture.BothWays(&e) {
		r, err := decide(t.Context(), fixture.NewCluster(t, s.ClusterState), s.pending("urgent", has(1, 1)))
		if check(t, err); r.Delete[0].Requests["gpu"] != 1 {
			t.Errorf("%s evicts %v, which has eight GPUs", route, r.Delete)
		}
	}
}

// Where the first sample has passed over most nodes, a new one of the same size has no victims.
func TestSampleKeepsTheFewNodesWhereEvictionsHelp(t *testing.T) {
	s := &site{}
	for i := range 100 {
		gpus := map[int]int64{50: 1, 99: 8}[i]
		s.numberedNode(1, cmp.Or(gpus, 8))
		if gpus == 0 {
			s.Pods[2*i].Priority = 1000
		}
	}
	e := (&adjacentGPUs{wanted: 1}).evaluator(true)
	e.Sampling = &preemption.Sampling{Min: 10}
	for route, decide := range fixture.BothWays(&e) {
		r, err := decide(t.Context(), fixture.NewCluster(t, s.ClusterState), s.pending("urgent", has(1, 0)))
		if check(t, err); r.Node.Name != "n50" {
			t.Errorf("%s evicts %v, want the job of one GPU on n50", route, r.Delete)
		}
	}
}

// Preempt leaves in place the pods that cannot win. The checker tries all sets, and Examine searches each node in full. Many starts
// are equal, so that ties count too.
func TestBestVictimsForAFilterAgainstTheDefinition(t *testing.T) {
	changed := 0
	for number := range size.Of(150, 3000) {
		w := &world{Rand: rand.New(rand.NewPCG(seed.Value(), uint64(number)))}
		for range 5 {
			w.numberedNode(1, pick(w, []int64{1, 3, 4}, []int64{3, 2, 3}, []int64{2, 1, 1, 4}, []int64{5, 3}, []int64{1, 2, 2, 3}, []int64{3, 3, 2})...)
		}
		for _, p := range w.Pods {
			p.Priority, p.Start = 10*w.Int32N(int32(1+number%2)), noon.Add(-time.Duration(w.IntN(3))*time.Hour)
		}
		c, p := fixture.NewCluster(t, w.ClusterState), w.pending("urgent", has(1, 0))
		e := (&adjacentGPUs{wanted: pick(w, 1, 2, 4)}).evaluator(w.IntN(2) == 0)
		e.Victims = preemption.VictimsBest
		r, err := e.Preempt(t.Context(), c, p)
		check(t, err)
		check(t, preemptiontest.CheckResult(c, nil, p, r, preemptiontest.Settings{Evaluator: e, Most: 8}))
		x, err := e.Examine(t.Context(), c, p)
		if check(t, err); !slices.Equal(r.Delete, x.Delete) {
			t.Errorf("world %d: Preempt evicts %v, and Examine %v", number, r.Delete, x.Delete)
		}
		if x.DecidedBy == "holding fewer devices" {
			changed++
		}
	}
	wantSome(t, changed, 45)
}

// A group is listed first by its own priority, so its pod of priority 0 is the top victim even beside a pod of 10. That pod would
// lose by itself, but the lighter victims need it.
func TestPodBehindAGroupIsNotLeftInPlace(t *testing.T) {
	s := &site{}
	for i, gpus := range []int64{1, 3} {
		s.numberedNode(0, 1, gpus)
		s.group(fmt.Sprint("group", i), s.Pods[2*i])
		s.PodGroups[i].Priority, s.Pods[2*i+1].Priority = 20, 10
	}
	e := (&adjacentGPUs{wanted: 4}).evaluator(true)
	for route, decide := range fixture.BothWays(&e) {
		r, err := decide(t.Context(), fixture.NewCluster(t, s.ClusterState), s.pending("urgent", has(1, 0)))
		if check(t, err); r.Node.Name != "n0" {
			t.Errorf("%s evicts %v, want the two GPUs of n0", route, r.Delete)
		}
	}
}
