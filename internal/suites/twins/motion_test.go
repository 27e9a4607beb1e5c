package twins

import (
	"fmt"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/size"
	"example.com/preemption/internal/testkit/world"
)

// Among tenants, the bound of a node counts the nominees that keep their room there, and the pods to wait for.

func cores(n int) preemption.Resources { return preemption.Resources{preemption.CPU: int64(n) * 1000} }

// twoTeams has empty nodes of eight CPUs. The queue "ours" is guaranteed all of them.
func twoTeams(nodes int) preemption.ClusterState {
	s := preemption.ClusterState{Queues: []*preemption.Queue{{Name: "ours", Guarantee: cores(8 * nodes)}, {Name: "theirs"}}}
	for i := range nodes {
		s.Nodes = append(s.Nodes, &preemption.Node{Name: fmt.Sprint("n", i), Allocatable: cores(8)})
		s.Nodes[i].Allocatable[preemption.PodCount] = 110
	}
	return s
}

// teamsInMotion has full nodes with nominees of both teams. Pods terminate, also a part of an atomic or elastic group.
func teamsInMotion(w *world.World) preemption.ClusterState {
	s := twoTeams(12)
	s.Queues[1].Guarantee = cores(world.Pick(w, 0, 30, 60))
	for i := range 6 {
		s.PodGroups = append(s.PodGroups, &preemption.PodGroup{Name: fmt.Sprint("g", i), DisruptionMode: preemption.DisruptAll, MinCount: w.Choose(3)})
	}
	add := func(cpus int) *preemption.Pod {
		name := fmt.Sprint("p", len(s.Pods))
		s.Pods = append(s.Pods, &preemption.Pod{
			Name: name, UID: name, Queue: world.Pick(w, "ours", "theirs", "theirs"), Priority: world.Pick[int32](w, 0, 10, 100, 200),
			Requests: cores(cpus), Start: w.Start(), Cost: int64(w.Choose(3)),
		})
		return s.Pods[len(s.Pods)-1]
	}
	rarity := world.Pick(w, 2, 3, 8)
	for _, n := range s.Nodes {
		for free := 8; free > 0; {
			cpus := min(1+w.Choose(3), free)
			free -= cpus
			p := add(cpus)
			p.NodeName = n.Name
			if p.Queue == "theirs" && w.OneIn(2) {
				p.Group = world.Pick(w, s.PodGroups...).Name
			}
			if w.OneIn(rarity) {
				p.Termination = preemption.TerminatingOther
			}
		}
		for range w.Choose(3) {
			add(1 + w.Choose(2)).NominatedNode = n.Name
		}
	}
	return s
}

func TestTenantsInMotionAgreeWithExamine(t *testing.T) {
	t.Parallel()
	seen := make(map[string]bool)
	for seed := range uint64(size.Of(200, 2000)) {
		w := world.New(world.Seeded(seed, 34))
		c := fixture.NewCluster(t, teamsInMotion(w))
		e := &preemption.Evaluator{Victims: world.Pick(w, preemption.VictimsReprieve, preemption.VictimsBest)}
		e.Orders = world.Pick(w, nil, slices.Insert(preemption.DefaultOrders(), 1, preemption.LowestCost))
		pods := make([]*preemption.Pod, 3)
		for i := range pods {
			pods[i] = &preemption.Pod{Name: fmt.Sprint("urgent-", i), Queue: "ours", Priority: 100, Requests: cores(1 + w.Choose(6))}
		}
		for _, p := range append(pods, pods[0]) { // the first one asks again as a nominee
			r, err := e.Preempt(t.Context(), c, p)
			got, want := world.Decision(r, err), world.Decision(fixture.BothWays(e)["Examine"](t.Context(), c, p))
			if err != nil || got != want {
				t.Fatalf("seed %d, pod %s:\nPreempt: %s\nExamine: %s", seed, p, got, want)
			}
			if err := c.Commit(r); err != nil {
				t.Fatal(err)
			}
			for kind, is := range map[string]bool{
				"a nominee yields":           len(r.ClearNominations) > 0,
				"a nominee holds":            r.Node != nil && len(c.NominatedTo(r.Node.Name)) > 1,
				"it waits for several pods":  len(r.Delete) == 0 && len(r.Terminating) > 1,
				"it waits for a group's pod": slices.ContainsFunc(r.Terminating, func(p *preemption.Pod) bool { return p.Group != "" }),
			} {
				seen[kind] = seen[kind] || is
			}
		}
	}
	for kind, was := range seen {
		if !was {
			t.Errorf("there is no decision in which %s", kind)
		}
	}
}

// No node is better than the first, so no other has to be searched.
func TestTenantsInMotionSearchOneNode(t *testing.T) {
	for _, promised := range []bool{false, true} {
		fitTests := func(nodes int) int {
			s := twoTeams(nodes)
			s.AsKubeScheduler = true // by default a second search tries to spare pods without an owner
			for _, n := range s.Nodes {
				for i := range 8 {
					p := &preemption.Pod{Name: fmt.Sprint(n.Name, "-", i), NodeName: n.Name, Queue: "theirs", Requests: cores(1)}
					if i < 2 {
						p.Termination = preemption.TerminatingOther
					}
					s.Pods = append(s.Pods, p)
				}
				if promised {
					s.Pods = append(s.Pods, &preemption.Pod{Name: n.Name, NominatedNode: n.Name, Queue: "ours", Priority: 100, Requests: cores(2)})
				}
			}
			if promised {
				s.Pods[2].Priority, s.Pods[3].Priority = -1, -1
			}
			p := &preemption.Pod{Name: "urgent", Queue: "ours", Priority: 100, Requests: cores(2)}
			r, err := new(preemption.Evaluator).Preempt(t.Context(), fixture.NewCluster(t, s), p)
			if err != nil || len(r.Terminating) != 2 || len(r.Delete) > 0 != promised {
				t.Fatal(world.Decision(r, err))
			}
			return r.FilterRuns
		}
		if one, all := fitTests(1), fitTests(5000); all > one {
			t.Errorf("nominees: %t: %d fit tests on 5,000 nodes, and %d on one", promised, all, one)
		}
	}
}
