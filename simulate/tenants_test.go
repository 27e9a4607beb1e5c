package simulate

import (
	"cmp"
	"fmt"
	"testing"
	"time"

	"example.com/preemption"
)

// rivalTeams has pods that come to rest under the rules. With anyClaim they evict each other for ever.
func rivalTeams() preemption.ClusterState {
	gpus := func(n int64) preemption.Resources { return preemption.Resources{"gpu": n} }
	node := func(name string, n int64) *preemption.Node {
		return &preemption.Node{Name: name, Allocatable: preemption.Resources{"gpu": n, preemption.PodCount: 9}}
	}
	state := preemption.ClusterState{
		Queues: []*preemption.Queue{
			{Name: "a", Parent: "org", Guarantee: gpus(6)}, {Name: "b", Parent: "org", Guarantee: gpus(2)},
			{Name: "c", Guarantee: gpus(4)}, {Name: "org"},
		},
		Nodes: []*preemption.Node{node("small", 4), node("large", 8)},
		Pods: []*preemption.Pod{
			{Queue: "b", Priority: 2, Requests: gpus(8), GracePeriod: 5 * time.Second},
			{Queue: "a", Priority: 2, Requests: gpus(8), NodeName: "large"},
			{Queue: "b", Priority: 0, Requests: gpus(2)},
			{Queue: "a", Priority: 0, Requests: gpus(4), NodeName: "small", GracePeriod: 5 * time.Second},
			{Queue: "c", Priority: 2, Requests: gpus(4)},
			{Queue: "b", Priority: 1, Requests: gpus(4), GracePeriod: 5 * time.Second},
			{Queue: "a", Priority: 1, Requests: gpus(4)},
		},
	}
	for i, p := range state.Pods {
		p.Name, p.GracePeriod = fmt.Sprint("p", i), cmp.Or(p.GracePeriod, 30*time.Second)
		p.UID, p.Owner = p.Name, preemption.Owner{Kind: "ReplicaSet", Name: p.Name}
	}
	return state
}

var anyClaim = preemption.Evaluator{AnyClaim: true, Eligible: preemption.EligibleIfAll()}

func TestCyclesBetweenQueuesAreReported(t *testing.T) {
	c, err := preemption.NewCluster(rivalTeams())
	if err != nil {
		t.Fatal(err)
	}
	if r, err := Run(t.Context(), World{Cluster: c}); err != nil || r.End != Settled {
		t.Errorf("%v, %v; want it to settle", r, err)
	}
	r, err := Run(t.Context(), World{Cluster: c, Policy: Policy{Evaluator: anyClaim}})
	if err != nil {
		t.Fatal(err)
	}
	if r.End != Repeats || len(r.Cycle.Pods) == 0 || len(r.Preemptions[0].Borrowings) == 0 {
		t.Errorf("%s; want a cycle of reclaims", r.Ending())
	}
}

// Beside the rivals, urgent evicts a pod that never ends. The run does not repeat until that pod counts as stuck, and urgent has
// evicted the other one. Kube-scheduler waits for ever, so its run repeats long before.
func TestARunDoesNotRepeatBeforeAVictimCountsAsStuck(t *testing.T) {
	const grace = time.Hour
	for asKubeScheduler, node := range map[bool]string{false: "second", true: ""} {
		state, disk := rivalTeams(), preemption.Resources{"disk": 1}
		state.AsKubeScheduler, state.Now = asKubeScheduler, time.Unix(1, 0)
		for i, name := range []string{"first", "second"} {
			state.Nodes = append(state.Nodes, &preemption.Node{Name: name, Allocatable: preemption.Resources{"disk": 1, preemption.PodCount: 9}})
			state.Pods = append(state.Pods, &preemption.Pod{Name: name, NodeName: name, Priority: int32(i), Requests: disk})
		}
		state.Pods[len(state.Pods)-2].GracePeriod = grace
		state.Pods = append(state.Pods, &preemption.Pod{Name: "urgent", Priority: 100, Requests: disk})
		c, err := preemption.NewCluster(state)
		if err != nil {
			t.Fatal(err)
		}
		r, err := Run(t.Context(), World{Cluster: c, Policy: Policy{Evaluator: anyClaim}, Condition: func(p *preemption.Pod) Condition {
			return map[string]Condition{"first": Stuck}[p.Name]
		}})
		if err != nil {
			t.Fatal(err)
		}
		if got := r.Cluster().Pod("", "urgent").NodeName; got != node || r.End != Repeats || (r.Cycle.From < grace) != asKubeScheduler {
			t.Errorf("with AsKubeScheduler %t urgent runs on %q, want %q; %s", asKubeScheduler, got, node, r.Ending())
		}
	}
}
