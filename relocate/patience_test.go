package relocate_test

import (
	"fmt"
	"testing"

	"example.com/preemption/internal/testkit/size"
)

// Each job in this file has a simple plan. The search misses it if it is charged too many steps.

// addNode adds a node that runs so many pods of one CPU, and has some CPUs free. It returns the first of those pods,
// which can be changed until the next call.
func (s *scene) addNode(rack string, pods, free int64) *pod {
	n := node{Name: fmt.Sprint("n", len(s.Nodes)), Rack: rack, CPU: pods + free}
	s.Nodes = append(s.Nodes, n)
	first := len(s.Pods)
	for range pods {
		s.Pods = append(s.Pods, pod{Name: fmt.Sprint("p", len(s.Pods)), Node: n.Name, CPU: 1})
	}
	return &s.Pods[first]
}

// addMembers adds copies of a pod to the job. Their app is "job".
func (s *scene) addMembers(count int, member pod) {
	for range count {
		member.Name, member.App = fmt.Sprint("m", len(s.Job)), "job"
		s.Job = append(s.Job, member)
	}
}

func (s *scene) wantMoves(t *testing.T, want int) {
	t.Helper()
	plan := s.legalPlan(t, s.question(t))
	if plan == nil {
		t.Fatalf("there is no plan, but %d moves suffice", want)
	}
	if len(plan.Moves) != want {
		t.Errorf("the plan has %d moves, want %d", len(plan.Moves), want)
	}
}

// Each member needs a whole node, and so three moves. All pods ask for the only model by node affinity.
func TestNodeAffinityOfAllPods(t *testing.T) {
	size.Slow(t)
	const members = 160
	s := fragmented(5000, 0, 2, 2, 2).withPods(func(p *pod, _ int) { p.Model = "new" })
	for i := range s.Nodes {
		s.Nodes[i].Model = "new"
	}
	s.addMembers(members, pod{GPU: 8, Model: "new"})
	s.wantMoves(t, 3*members)
}

// The job needs one rack of the new model, and the first rack is of the old one. Ranking the racks takes many steps,
// because several members fit on each node. The job needs 64 CPUs, and a rack has 16 free.
func TestRackOfTheRightModel(t *testing.T) {
	s := &scene{Rack: true}
	for rack := range 40 {
		for range 16 {
			s.addNode(fmt.Sprint(rack), 30, 1)
			s.Nodes[len(s.Nodes)-1].Model = []string{"old", "new"}[rack%2]
		}
	}
	s.addMembers(16, pod{CPU: 4, Model: "new"})
	s.wantMoves(t, 64-16)
}
