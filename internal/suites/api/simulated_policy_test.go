package api_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/simulate"
)

// owned gives a pod a controller that replaces it, and a grace period.
func owned(p *preemption.Pod) *preemption.Pod {
	p.Owner, p.GracePeriod = preemption.Owner{Kind: "ReplicaSet", Name: p.Name}, 30*time.Second
	return p
}

// settle fails unless the world settles. It returns the names of the victims in their order.
func settle(t *testing.T, w simulate.World) (r *simulate.Report, victims []string) {
	t.Helper()
	r, err := simulate.Run(t.Context(), w)
	if err != nil {
		t.Fatal(err)
	}
	if r.End != simulate.Settled {
		t.Fatal(r.Ending())
	}
	for _, p := range r.Preemptions {
		for _, v := range p.Victims {
			victims = append(victims, v.Name)
		}
	}
	return r, victims
}

// The guaranteed pod reclaims from the borrower, which evicts the ByPriority pod. If that evicted
// the guaranteed pod, the three would go round for ever.
func TestGuaranteedBorrowerAndByPrioritySettle(t *testing.T) {
	queues := []*preemption.Queue{queueOfGPUs("guaranteed", "", 1), {Name: "borrower"}, {Name: "old", ByPriority: true}}
	trio := []*preemption.Pod{
		owned(tenantPod("guaranteed", "guaranteed", "", 0, 1)),
		owned(tenantPod("borrower", "borrower", "", 100, 1)),
		owned(tenantPod("old", "old", "", 50, 1)),
	}
	// A ByPriority pod yields to a higher priority alone. The borrower evicts it, and then has to give its
	// nomination up to the guaranteed pod.
	for first, want := range [][]string{nil, {"borrower"}, {"old"}} {
		t.Run(trio[first].Name+" runs first", func(t *testing.T) {
			running := trio[first].Clone()
			running.NodeName = "n"
			c := fixture.NewCluster(t, preemption.ClusterState{Queues: queues, Nodes: []*preemption.Node{gpuNode("n", 1)}, Pods: []*preemption.Pod{running}})
			r, victims := settle(t, simulate.World{Cluster: c, Pending: slices.Delete(slices.Clone(trio), first, first+1)})
			if !slices.Equal(victims, want) || r.Cluster().QueueUse("guaranteed")["gpu"] != 1 {
				t.Errorf("victims %v, want %v and the guaranteed pod running", victims, want)
			}
		})
	}
}

// The cheap pod has the higher priority, so the default orders spare it.
func TestSimulationFollowsCostAndReplacementsKeepIt(t *testing.T) {
	s := preemption.ClusterState{AsKubeScheduler: true, Queues: []*preemption.Queue{{Name: "q"}}}
	for i, cost := range []int64{3, 2} {
		p := owned(tenantPod([]string{"costly", "cheap"}[i], "q", fmt.Sprint("n", i), int32(i), 1))
		p.Cost = cost
		s.Nodes, s.Pods = append(s.Nodes, gpuNode(p.NodeName, 2)), append(s.Pods, p)
	}
	s.Nodes = append(s.Nodes, gpuNode("spare", 1))
	w := simulate.World{Cluster: fixture.NewCluster(t, s), Pending: []*preemption.Pod{tenantPod("large", "q", "", 9, 2)}}
	if _, victims := settle(t, w); !slices.Equal(victims, []string{"costly"}) {
		t.Errorf("by the default orders: victims %v", victims)
	}
	w.Policy.Evaluator.Orders = []preemption.Order{preemption.LowestCost}
	r, victims := settle(t, w)
	if !slices.Equal(victims, []string{"cheap"}) {
		t.Errorf("by cost: victims %v", victims)
	}
	if p := r.Cluster().Pod("", "cheap~2"); p == nil || p.NodeName == "" || p.Cost != 2 || p.Queue != "q" {
		t.Errorf("the replacement is %#v", p)
	}
}

func TestSimulationFollowsAnyPriority(t *testing.T) {
	newer, older := owned(created(2, "a", 5, 1)), owned(created(1, "a", 5, 1))
	w := simulate.World{Cluster: oneNodeWith(t, 1, newer), Pending: []*preemption.Pod{older}}
	w.Policy.Evaluator = lowerOrNewerEqualPriority
	if r, victims := settle(t, w); !slices.Equal(victims, []string{"p2"}) || r.Cluster().Pod("a", "p1").NodeName != "n" {
		t.Errorf("victims %v, want the newer pod to yield once", victims)
	}

	// An Eligible that lets pods evict each other makes a cycle, which is reported.
	w.Policy.Evaluator.Eligible = func(*preemption.Pod, *preemption.Victim, *preemption.Node) bool { return true }
	r, err := simulate.Run(t.Context(), w)
	if err != nil {
		t.Fatal(err)
	}
	if r.End != simulate.Repeats {
		t.Errorf("with every pod eligible: %s", r.Ending())
	}
}

// A nomination does not hold against a higher priority, so the replacement of such a victim takes
// the freed capacity back. With queues, it holds against other queues at any priority.
func TestEvictingAHigherPriorityNeedsQueuesToSettle(t *testing.T) {
	for _, x := range []struct {
		queues []*preemption.Queue
		want   simulate.End
	}{
		{nil, simulate.Repeats},
		{[]*preemption.Queue{queueOfGPUs("lender", "", 1)}, simulate.Settled},
	} {
		borrower, lender := owned(podOnGPUs("borrower", "n", 9, 1)), owned(podOnGPUs("lender", "", 0, 1))
		if x.queues != nil {
			lender.Queue = "lender"
		}
		c := fixture.NewCluster(t, preemption.ClusterState{Queues: x.queues, Nodes: []*preemption.Node{gpuNode("n", 1)}, Pods: []*preemption.Pod{borrower}})
		w := simulate.World{Cluster: c, Pending: []*preemption.Pod{lender}}
		w.Policy.Evaluator = preemption.Evaluator{AnyPriority: true, Eligible: func(p *preemption.Pod, _ *preemption.Victim, _ *preemption.Node) bool {
			return p.Name == "lender"
		}}
		r, err := simulate.Run(t.Context(), w)
		if err != nil {
			t.Fatal(err)
		}
		if r.End != x.want || len(r.Preemptions) == 0 {
			t.Errorf("with %d queues: %s", len(x.queues), r.Ending())
		}
	}
}
