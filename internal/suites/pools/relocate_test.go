package pools

import (
	"fmt"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/size"
	"example.com/preemption/relocate"
)

func wantMoves(t testing.TB, filters []preemption.Filter, c *preemption.Cluster, g *preemption.Gang, moves int) {
	t.Helper()
	mover := relocate.Mover{Filters: filters, Movable: anyPod}
	plan, err := mover.Plan(t.Context(), c, g)
	check(t, err)
	if plan == nil || len(plan.Moves) != moves {
		t.Errorf("the plan is %v, want one of %d moves", plan, moves)
	}
}

// The job selects the first pool. Its pod can move to the second, whose pod can move to the third.
func TestMovesMayLeaveTheJobsPool(t *testing.T) {
	var s scene
	s.addPod(s.addNode("own"), 64).NodeSelector = map[string]string{"pool": "second"}
	s.addPod(s.addNode("second"), 64).NodeSelector = map[string]string{"pool": "third"}
	s.addNode("third")
	wantMoves(t, nil, s.cluster(t), gangOf(1, pendingIn("own", 64)), 2)
}

// The worker in the job's pool restarts only together with its launcher, which needs a place in another pool.
func TestMovedGroupHasAPodInAnotherPool(t *testing.T) {
	var s scene
	s.state.PodGroups = []*preemption.PodGroup{atomicGroup("", "training", 0)}
	for _, pool := range []string{"own", "foreign"} {
		p := s.addPod(s.addNode(pool), 8)
		p.Group, p.NodeSelector = "training", map[string]string{"pool": pool}
	}
	s.addNode("own").Allocatable["cpu"] = 8
	wantMoves(t, nil, s.cluster(t), gangOf(1, pendingIn("own", 64)), 2)
}

// keepingMembersInPool has a custom filter that keeps the pods of pendingIn in the pool "own", and lets others go anywhere.
func keepingMembersInPool(name string) []preemption.Filter {
	return append(preemption.DefaultFilters(), preemption.NodeFilter(name, func(p *preemption.Pod, n *preemption.Node) preemption.Status {
		if p.Priority == 100 && n.Labels["pool"] != "own" {
			return preemption.Status{Code: preemption.Unresolvable}
		}
		return preemption.Status{}
	}))
}

// A custom filter may tell pods apart that have the same selectors, whatever its name is.
func TestMoveUnderCustomNodeFilter(t *testing.T) {
	for _, name := range []string{"Custom", "NodeAffinity", "TaintToleration"} {
		t.Run(name, func(t *testing.T) {
			var s scene
			s.addPod(s.addNode("own"), 8)
			s.addNode("foreign")
			wantMoves(t, keepingMembersInPool(name), s.cluster(t), gangOf(1, pendingIn("", 64)), 1)
		})
	}
}

// variedPool has 60,000 pods with anti-affinity and so many different node affinities, and one foreign node.
func variedPool(t testing.TB, affinities int) *preemption.Cluster {
	var s scene
	for range 2000 {
		n := s.addNode("own")
		for i := range 30 {
			in := preemption.Requirement{Key: "pool", Operator: preemption.SelectorIn, Values: []string{"own", fmt.Sprint("spare-", i%affinities)}}
			s.addPod(n, 2).Constraints = &preemption.Constraints{
				NodeAffinity:    []preemption.NodeSelectorTerm{{MatchExpressions: []preemption.Requirement{in}}},
				PodAntiAffinity: term("host", "rival"),
			}
		}
	}
	s.addNode("foreign")
	return s.cluster(t)
}

// This job needs nearly all steps of the search.
func TestFindingReachableNodesLeavesTheStepsToTheSearch(t *testing.T) {
	size.Slow(t)
	for _, affinities := range []int{7, 30} {
		wantMoves(t, nil, variedPool(t, affinities), gangOf(145, pendingIn("own", 6)), 145)
	}
}
