package relocate_test

import "testing"

// Moves add no room, so a job can have all the free room of the cluster, but no more. In twoHalves, each of two nodes
// has 4 GPUs and 64 CPUs free.
func TestJobUpToAllFreeRoom(t *testing.T) {
	overcommit := func(s *scene) {
		s.Nodes = append(s.Nodes, nodes("c1")...)
		s.Pods = append(s.Pods, pod{Name: "over", Node: "c1", GPU: 11, CPU: 70, Fixed: true})
	}
	huge, all := pod{Name: "huge", GPU: 9}, pod{Name: "all", GPU: 8}
	for _, test := range []struct {
		name           string
		change         func(*scene)
		members, moves int // of the plan; no members means no plan
	}{
		{"all free GPUs", func(*scene) {}, 1, 1},
		{"all free GPUs, for two members", func(s *scene) { s.Job = []pod{{Name: "a", GPU: 6}, {Name: "b", GPU: 2}} }, 2, 1},
		{"one GPU more", func(s *scene) { s.Job = []pod{all, {Name: "one", GPU: 1}} }, 0, 0},
		{"all free GPUs and CPUs", func(s *scene) { s.Job = []pod{{Name: "a", GPU: 8, CPU: 64}, {Name: "b", CPU: 64}} }, 2, 1},
		{"one CPU more", func(s *scene) {
			s.Job, s.Pods[1].CPU = []pod{{Name: "a", GPU: 8, CPU: 64}, {Name: "b", CPU: 64}}, 1
		}, 0, 0},
		{"MinCount needs all free GPUs", func(s *scene) { s.Job, s.Min = []pod{all, {Name: "too", GPU: 8}}, 1 }, 1, 1},
		{"MinCount is met without the first member", func(s *scene) { s.Job, s.Min = []pod{huge, all}, 1 }, 1, 1},
		{"MinCount needs one GPU more", func(s *scene) { s.Job, s.Min = []pod{huge, all, {Name: "one", GPU: 1}}, 2 }, 0, 0},
		{"an overcommitted node takes no room from the others", overcommit, 1, 1},
		{"nor if it is the first node", func(s *scene) {
			overcommit(s)
			s.Nodes = nodes("c1 a1 b1")
		}, 1, 1},
		{"nor does it add any", func(s *scene) {
			overcommit(s)
			s.Job = []pod{all, {Name: "one", GPU: 1}}
		}, 0, 0},
		{"the room of a terminating pod is free", func(s *scene) {
			s.Pods = append(s.Pods, pod{Name: "leaving", Node: "b1", GPU: 4, Leaving: true})
		}, 1, 1},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := twoHalves()
			test.change(s)
			plan, moves := s.legalPlan(t, s.question(t)), 0
			if plan != nil {
				moves = len(plan.Moves)
			}
			if members := len(destinations(plan)) - moves; members != test.members || moves != test.moves {
				t.Errorf("the plan has %d members and %d moves, want %d and %d", members, moves, test.members, test.moves)
			}
		})
	}
}
