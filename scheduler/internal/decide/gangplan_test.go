package decide

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/library"
)

// The first plan takes the only pod of checkout down, and the search that would spare it is slow. The deadline ends that search, and
// the first plan stands.
func TestAGangsPlanEndsAtItsDeadline(t *testing.T) {
	state := preemption.ClusterState{AsKubeScheduler: true}
	whole := preemption.Resources{preemption.CPU: 1}
	for i, owner := range []string{"search", "search", "search", "checkout"} {
		node := &preemption.Node{Name: fmt.Sprint("n", i), Allocatable: preemption.Resources{preemption.CPU: 1, preemption.PodCount: 9}}
		state.Nodes = append(state.Nodes, node)
		state.Pods = append(state.Pods, &preemption.Pod{Name: fmt.Sprint(owner, i), NodeName: node.Name, Requests: whole,
			Start: time.Unix(int64(1+i), 0), Owner: preemption.Owner{Kind: "ReplicaSet", Name: owner}})
	}
	cluster, err := preemption.NewCluster(state)
	if err != nil {
		t.Fatal(err)
	}
	gang := &preemption.Gang{Name: "train", Priority: 100, Members: []*preemption.Pod{{Name: "worker", Priority: 100, Requests: whole}}}

	// Each question about a victim takes a second.
	planWithin := func(limit time.Duration) (victim string, took time.Duration) {
		synctest.Test(t, func(t *testing.T) {
			planner := GangPlanner{Cluster: cluster}
			library.Rules.SetOwnRules(&planner.Evaluator, true)
			restrict(&planner.Evaluator, func(*preemption.Victim) bool {
				time.Sleep(time.Second)
				return true
			})
			ctx, cancel := context.WithTimeout(t.Context(), limit)
			defer cancel()
			began := time.Now()
			if plan, err := planner.Plan(ctx, gang); err == nil {
				victim = plan.Delete[0].Owner.Name
			}
			took = time.Since(began)
		})
		return victim, took
	}
	victim, unhurried := planWithin(time.Hour)
	if victim != "search" {
		t.Fatalf("with enough time the victim is of %q, want search", victim)
	}
	for limit := unhurried - time.Second/2; limit > 0; limit -= time.Second {
		if victim, took := planWithin(limit); victim == "checkout" && took < unhurried {
			return
		}
	}
	t.Error("no deadline has left the first plan standing")
}
