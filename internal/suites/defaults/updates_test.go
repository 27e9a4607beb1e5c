package defaults

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/size"
)

// A churn is a cluster of like nodes, whose pods are mostly single replicas. There Preempt skips most nodes by what the
// cluster has kept about workloads and starts.
type churn struct {
	*rand.Rand
	*preemption.Cluster
	t      *testing.T
	serial int
}

func (w *churn) newPod(node string) *preemption.Pod {
	w.serial++
	app := list(fmt.Sprint("single-", w.serial), fmt.Sprint("small-", w.IntN(12)), "large")[max(w.IntN(6)-3, 0)]
	p := pod(fmt.Sprint("p", w.serial), node, int32(w.IntN(5)/4), int64(1+w.IntN(2)), w.IntN(60), of(app))
	p.NotReady = w.IntN(12) == 0
	return p
}

// fill gives a node pods until it is full.
func (w *churn) fill(n *preemption.Node) {
	free := n.Allocatable[preemption.CPU]
	for _, p := range w.PodsOn(n) {
		free -= p.Requests[preemption.CPU]
	}
	for free > 0 {
		p := w.newPod(n.Name)
		p.Requests[preemption.CPU] = min(p.Requests[preemption.CPU], free)
		free -= p.Requests[preemption.CPU]
		check(w.t, w.AddPod(p))
	}
}

func (w *churn) addNode() {
	n := node(fmt.Sprint("n", len(w.Nodes())), 6, "")
	check(w.t, w.AddNode(n))
	w.fill(n)
}

func (w *churn) step() {
	n := w.Nodes()[w.IntN(len(w.Nodes()))]
	if len(w.PodsOn(n)) == 0 {
		w.fill(n)
	}
	p := w.PodsOn(n)[w.IntN(len(w.PodsOn(n)))].Clone()
	switch w.IntN(12) {
	case 0:
		w.addNode()
	case 1:
		ending(preemption.TerminatingByPreemption, -time.Duration(w.IntN(8))*time.Minute)(p)
		check(w.t, w.UpdatePod(p))
	case 2:
		p.Termination, p.TerminatesAt = preemption.NotTerminating, time.Time{}
		check(w.t, w.UpdatePod(p))
	case 3:
		check(w.t, w.AddPod(w.newPod("")))
	case 4, 5, 6:
		check(w.t, w.RemovePod("ns", p.Name))
	case 7, 8, 9:
		check(w.t, w.RemovePod("ns", p.Name))
		w.fill(n)
	default:
		for _, n := range w.Nodes() {
			w.fill(n)
		}
	}
}

// Examine reads every node of a rebuilt cluster, so it needs neither the bounds nor their upkeep.
func TestAnUpdatedClusterDecidesLikeAnExaminedCopy(t *testing.T) {
	var e preemption.Evaluator
	for seed := range uint64(size.ByLevel(60, 200, 1000)) {
		w := &churn{Rand: rand.New(rand.NewPCG(seed, 0)), Cluster: build(t, preemption.ClusterState{}), t: t}
		for range 2 + w.IntN(12) {
			w.addNode()
		}
		for step := range 60 {
			w.step()
			urgent := pod("urgent", "", 1000, int64(1+w.IntN(5)), 0)
			got, err := e.Preempt(t.Context(), w.Cluster, urgent)
			check(t, err)
			x, err := e.Examine(t.Context(), build(t, w.State()), urgent)
			check(t, err)
			if got.Node != x.Node || !slices.Equal(names(got.Delete), names(x.Delete)) {
				t.Fatalf("seed %d, step %d: it evicts %v on %v, want %v on %v", seed, step, got.Delete, got.Node, x.Delete, x.Node)
			}
			if step%10 == 0 {
				members := list(pod("w1", "", 1000, 3, 0), pod("w2", "", 1000, 3, 0))
				want(t, plan(t, w.Cluster, members...).Delete, names(plan(t, build(t, w.State()), members...).Delete)...)
			}
		}
	}
}
