package combinations

import (
	"fmt"
	"slices"
	"testing"

	"example.com/preemption"
)

// lentOut has ads and lab with these guarantees, and nodes that lab fills with pods of one size.
func lentOut(nodes []*preemption.Node, ads, lab, podSize int64) state {
	return state{
		Nodes: nodes, Queues: list(queue("ads", resources{gpu: ads}), queue("lab", resources{gpu: lab})),
		Pods: onEach(nodes, int(8/podSize), "lab", 0, gpus(podSize)),
	}
}

// role returns pending members of ads that carry their role as a label.
func role(count int, name string, r resources, constraints *preemption.Constraints) []*preemption.Pod {
	members := pods(count, name, "ads", "", 0, r)
	for _, m := range members {
		m.Labels, m.Constraints = map[string]string{"role": name}, constraints
	}
	return members
}

func towards(role, key string) []preemption.PodAffinityTerm {
	selector := &preemption.Selector{MatchLabels: map[string]string{"role": role}}
	return list(preemption.PodAffinityTerm{TopologyKey: key, Selector: selector})
}

func avoids(role, key string) *preemption.Constraints {
	return &preemption.Constraints{PodAntiAffinity: towards(role, key)}
}

// slice returns members that have to share a rack.
func slice(count int, name string) []*preemption.Pod {
	return role(count, name, gpus(8), &preemption.Constraints{PodAffinity: towards(name, "rack")})
}

func placedBy(r *preemption.GangResult) (placed int) {
	for _, a := range r.Assignments {
		if a.Node != nil {
			placed++
		}
	}
	return placed
}

// wantPlan wants each planner to place so many members by evicting so many pods.
func wantPlan(t *testing.T, s state, g *preemption.Gang, members, victims int, planners ...preemption.Planner) {
	t.Helper()
	for _, planner := range planners {
		r := askGang(t, byDefault, cluster(t, s), g, planner)
		if placedBy(r) != members || len(r.Delete) != victims {
			t.Errorf("%T: %d members and %d victims, want %d and %d. %s",
				planner, placedBy(r), len(r.Delete), members, victims, r.Reason)
		}
	}
}

func TestElasticGangReclaimsUpToItsGuarantee(t *testing.T) {
	placer := preemption.FirstNode(preemption.DefaultFilters()...)
	planners := append(list[preemption.Planner](
		preemption.GivenPlacement{Placer: placer}, preemption.BestPlacement{Placer: placer}), bothPlanners...)
	job := gang("job", 0, role(6, "worker", gpus(8), nil)...)
	job.MinCount = 1
	s := lentOut(manyMachines(8, 2), 32, 32, 4)
	s.Pods = s.Pods[2:] // one worker fits as it is
	wantPlan(t, s, job, 4, 6, planners...)

	// Only the last of ten racks has borrowed pods.
	s, job.Within = lentOut(manyMachines(20, 2), 32, 0, 4), "rack"
	s.Queues = append(s.Queues, queue("steady", gpus(144)))
	for _, p := range s.Pods[:36] {
		p.Queue = "steady"
	}
	wantPlan(t, s, job, 2, 4, planners...)
}

func TestLauncherThatAvoidsItsWorkersDoesNotSpreadThem(t *testing.T) {
	s := lentOut(manyMachines(40, 2), 160, 160, 8)
	for _, launchers := range list(1, 3) {
		wantPlan(t, s, gang("job", 10, slices.Concat(role(launchers, "launcher", size(0, 1), avoids("worker", "host")),
			role(16, "worker", gpus(1), nil))...), 16+launchers, 2, bothPlanners...)
		wantPlan(t, s, gang("job", 10, slices.Concat(role(launchers, "launcher", size(0, 1), nil),
			role(16, "worker", gpus(1), avoids("launcher", "host")))...), 16+launchers, 2, bothPlanners...)
	}
}

// The nodes are in zones 0, 1 and 0, so the launcher has to take the second.
func TestRolesThatAvoidEachOthersZone(t *testing.T) {
	s := lentOut(manyMachines(3, 3), 24, 0, 1)
	for _, owner := range list(0, 1) {
		terms := make([]*preemption.Constraints, 2)
		terms[owner] = avoids(list("worker", "launcher")[owner], "zone")
		job := gang("job", 10, append(role(1, "launcher", size(0, 1), terms[0]),
			role(2, "worker", gpus(8), terms[1])...)...)
		wantPlan(t, s, job, 3, 16, bothPlanners...)
	}
}

func TestSlicesTakeARackEach(t *testing.T) {
	job := gang("job", 10, append(slice(2, "left"), slice(2, "right")...)...)
	t.Run("free racks", func(t *testing.T) {
		s := lentOut(machines("a1", "a2", "b1", "b2", "c1", "c2"), 48, 0, 8)
		s.Pods = s.Pods[1:2]
		wantPlan(t, s, job, 4, 0, bothPlanners...)
	})
	t.Run("nobody to evict", func(t *testing.T) {
		s := state{Nodes: machines("a1", "b1", "b2", "c1", "c2")}
		withoutQueue := gang("job", 10, append(slice(2, "left"), slice(2, "right")...)...)
		for _, m := range withoutQueue.Members {
			m.Queue = ""
		}
		wantPlan(t, s, withoutQueue, 4, 0, preemption.BestPlacement{})
	})
	t.Run("borrowed racks", func(t *testing.T) {
		s := lentOut(manyMachines(13, 2)[1:], 96, 0, 4) // the first rack is one node short
		wantPlan(t, s, job, 4, 8, bothPlanners...)
		s.Pods = s.Pods[:len(s.Pods)-8] // which leaves one rack of two nodes empty, and one half empty
		wantPlan(t, s, job, 4, 2, bothPlanners...)
	})
	t.Run("the larger slice needs the only large rack", func(t *testing.T) {
		s := lentOut(machines("a1", "a2", "a3", "b1", "b2"), 40, 0, 2)
		wantPlan(t, s, gang("job", 10, append(slice(2, "small"), slice(3, "large")...)...), 5, 20, bothPlanners...)
	})
	t.Run("many slices", func(t *testing.T) {
		var members []*preemption.Pod
		for i := range 5 {
			members = append(members, slice(3, fmt.Sprint("s", i, "w"))...)
		}
		wantPlan(t, lentOut(manyMachines(32, 4), 128, 0, 8), gang("job", 10, members...), 15, 15, bothPlanners...)
	})
}
