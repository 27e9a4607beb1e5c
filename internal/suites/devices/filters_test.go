package devices

import (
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
	const nodes, sample, mostCallsPerNode = 100, 10, 200
	s, r := &site{}, rand.New(rand.NewPCG(1, 1))
	for range nodes {
		s.numberedNode(8, slices.Repeat([]int64{1}, 48)...)
	}
	for _, p := range s.Pods {
		p.Start = noon.Add(-time.Duration(r.IntN(1e6)) * time.Second)
	}
	c := fixture.NewCluster(t, s.ClusterState)
	for _, monotone := range []bool{true, false} {
		for searched, sampling := range map[int]*preemption.Sampling{nodes: nil, sample: {Min: sample}} {
			f := &adjacentGPUs{wanted: 4}
			e := f.evaluator(monotone)
			e.Sampling = sampling
			_, err := withoutRule(e).Preempt(t.Context(), c, s.pending("urgent", has(1, 0)))
			check(t, err)
			without := f.calls
			_, err = e.Preempt(t.Context(), c, s.pending("urgent", has(1, 0)))
			if check(t, err); f.calls-2*without > searched*mostCallsPerNode {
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
