// Package reports plays situations that users of other schedulers have reported.
package reports

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/relocate"
)

// Each report is rebuilt with invented values. The right results are model-labelled, and are computed without the library.

const gpu = "example.com/gpu"

var now = time.Unix(2e6, 0)

type scene struct {
	*rand.Rand
	preemption.ClusterState
	t      *testing.T
	c      *preemption.Cluster
	e      preemption.Evaluator
	serial int
}

// vary plays a report on 200 small clusters, and on 4 whose scale is 100, with the advised settings.
func vary(t *testing.T, play func(s *scene, scale int) string) {
	for seed := range 204 {
		s := &scene{t: t, Rand: rand.New(rand.NewPCG(uint64(seed), 27))}
		s.Release = []preemption.Release{preemption.Release137, preemption.Release138}[seed%2]
		s.e = preemption.Evaluator{Budgets: preemption.BudgetsRespected, Eligible: preemption.SpareStuck(now, 2*time.Minute), SpareLastReplicas: true, CountNominees: true}
		if fault := play(s, 1+seed/200*99); fault != "" {
			t.Fatalf("seed %d: %s", seed, fault)
		}
	}
}

func (s *scene) check(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *scene) between(low, high int) int { return low + s.IntN(high-low+1) }

func (s *scene) node() *preemption.Node {
	n := &preemption.Node{Name: fmt.Sprint("n", len(s.Nodes)), Allocatable: preemption.Resources{gpu: 8, preemption.PodCount: 99}}
	s.Nodes = append(s.Nodes, n)
	return n
}

// pod adds a pod of a Job of its own. It is pending if n is nil.
func (s *scene) pod(n *preemption.Node, queue string, priority, gpus int) *preemption.Pod {
	s.serial++
	name := fmt.Sprint("p", s.serial)
	p := &preemption.Pod{
		Name: name, UID: name, Queue: queue, Priority: int32(priority), Requests: preemption.Resources{gpu: int64(gpus)},
		Owner: preemption.Owner{Kind: "Job", Name: name}, GracePeriod: time.Minute,
	}
	if n != nil {
		p.NodeName, p.Start = n.Name, time.Unix(int64(s.between(1, 1e6)), 0)
	}
	s.Pods = append(s.Pods, p)
	return p
}

func (s *scene) gang(name, queue string, count, gpus int) *preemption.Gang {
	g := &preemption.Gang{Name: name, Priority: 100}
	for range count {
		p := s.pod(nil, queue, 100, gpus)
		p.Group, g.Members = name, append(g.Members, p)
	}
	s.PodGroups = append(s.PodGroups, &preemption.PodGroup{Name: name, Priority: 100})
	return g
}

func (s *scene) build() {
	s.Shuffle(len(s.Nodes), func(i, j int) { s.Nodes[i], s.Nodes[j] = s.Nodes[j], s.Nodes[i] })
	var err error
	s.c, err = preemption.NewCluster(s.ClusterState)
	s.check(err)
}

func (s *scene) plan(g *preemption.Gang) *preemption.GangResult {
	r, err := s.e.PreemptGroup(s.t.Context(), s.c, g, []preemption.Planner{preemption.BestPlacement{}, preemption.GivenPlacement{}}[s.IntN(2)])
	s.check(err)
	s.check(s.c.CommitGroup(r))
	return r
}

func (s *scene) decide(p *preemption.Pod) *preemption.Result {
	r, err := s.e.Preempt(s.t.Context(), s.c, p)
	s.check(err)
	s.check(s.c.Commit(r))
	return r
}

func gpus(n int) preemption.Resources { return preemption.Resources{gpu: int64(n)} }

func lost(pods []*preemption.Pod) map[string]int {
	byQueue := map[string]int{}
	for _, p := range pods {
		byQueue[p.Queue] += int(p.Requests[gpu])
	}
	return byQueue
}

// Nodes are free, but the team's limit admits only some members. Its own lower pods have to go for the rest.
func TestSomeMembersFitTheLimit(t *testing.T) {
	vary(t, func(s *scene, scale int) string {
		members := s.between(2, 6) * min(scale, 10)
		admitted, own := s.between(1, members-1), members+s.between(0, 4*scale)
		for i := range own {
			s.pod(s.node(), "team", 10+i%3*10, 8)
		}
		for range s.between(admitted, members+3*scale) {
			s.node()
		}
		s.Queues = []*preemption.Queue{{Name: "team", Guarantee: gpus(8 * (own + admitted)), Limit: gpus(8 * (own + admitted))}}
		g := s.gang("job", "team", members, 8)
		s.build()
		r, top := s.plan(g), int32(0)
		for _, p := range r.Delete {
			top = max(top, p.Priority)
		}
		var priorities []int32
		for i := range own {
			priorities = append(priorities, int32(10+i%3*10))
		}
		slices.Sort(priorities)
		if want := members - admitted; len(r.Delete) != want || top != priorities[want-1] {
			return fmt.Sprintf("%v with %d victims up to %d, want %d up to %d", r.Outcome, len(r.Delete), top, want, priorities[want-1])
		}
		return ""
	})
}

// A sibling uses a large job's guarantee, while a third team reclaims from a borrower at the same time.
func TestTwoTeamsReclaimAtOnce(t *testing.T) {
	vary(t, func(s *scene, scale int) string {
		hero, other := s.between(2, 5)*min(scale, 20), s.between(1, 4)*min(scale, 20)
		s.Queues = []*preemption.Queue{
			{Name: "a"}, {Name: "hero", Parent: "a", Guarantee: gpus(8 * hero)}, {Name: "noisy", Parent: "a"},
			{Name: "other", Guarantee: gpus(8 * other)}, {Name: "guest"},
		}
		for i := range hero + other {
			n, count, queue := s.node(), 1<<s.IntN(3), "noisy"
			if i >= hero {
				queue = "guest"
			}
			for range count {
				s.pod(n, queue, s.between(1, 3)*10, 8/count)
			}
		}
		gangs := []*preemption.Gang{s.gang("big", "hero", hero, 8), s.gang("small", "other", other, 8)}
		s.Shuffle(2, func(i, j int) { gangs[i], gangs[j] = gangs[j], gangs[i] })
		s.build()
		// The manual says that nominees do not count for the borrowed rule. So the second may have to wait until the first is bound.
		for range 2 {
			var plans []*preemption.GangResult
			gangs = slices.DeleteFunc(gangs, func(g *preemption.Gang) bool {
				r := s.plan(g)
				if r.Outcome == preemption.OutcomePreempt {
					plans = append(plans, r)
				}
				return r.Outcome == preemption.OutcomePreempt
			})
			for _, r := range plans {
				for _, p := range r.Delete {
					s.c.RemovePod(p.Namespace, p.Name)
				}
				for _, a := range r.Assignments {
					if len(s.c.PodsOn(a.Node)) > 0 {
						return "a member's node is not free"
					}
					p := *a.Pod
					p.NodeName, p.Start = a.Node.Name, now
					s.check(s.c.UpdatePod(&p))
				}
			}
		}
		if len(gangs) > 0 {
			return gangs[0].Name + " never starts"
		}
		return ""
	})
}

// The other team borrows one pod, which goes only if its priority is lower. Beyond that, only the needed own pods may go.
func TestOwnVictimsAreMinimal(t *testing.T) {
	vary(t, func(s *scene, scale int) string {
		nodes, want := s.between(2, 5)*scale, 1<<s.between(1, 2)
		others, borrowed := 100, 0
		if s.IntN(2) == 0 {
			others, borrowed = 0, 2
		}
		for range nodes {
			n := s.node()
			for range 3 {
				s.pod(n, "own", 10, 2)
			}
			s.pod(n, "other", others, 2)
		}
		s.Queues = []*preemption.Queue{
			{Name: "own", Guarantee: gpus(2 * nodes)}, {Name: "other", Guarantee: gpus(2*nodes - 2)}, {Name: "idle", Guarantee: gpus(4*nodes + 2)},
		}
		p := s.pod(nil, "own", 100, want)
		s.build()
		if got := lost(s.decide(p).Delete); got["own"] != want-borrowed || got["other"] != borrowed {
			return fmt.Sprintf("evicts %v, want %d of own and %d of other", got, want-borrowed, borrowed)
		}
		return ""
	})
}

// Half-empty nodes run services with PDBs. A job needs whole nodes, and each costs one move.
func TestConsolidationKeepsPDBs(t *testing.T) {
	vary(t, func(s *scene, scale int) string {
		movable, nodes, allowed := 0, 0, map[string]int{}
		for i := range s.between(2, 5) * scale {
			app, replicas := fmt.Sprint("app", i), s.between(1, 4)
			allowed[app] = s.IntN(3)
			s.DisruptionBudgets = append(s.DisruptionBudgets, &preemption.PodDisruptionBudget{
				Name: app, Allowed: int32(allowed[app]), Selector: &preemption.Selector{MatchLabels: map[string]string{"app": app}},
			})
			for range replicas {
				s.pod(s.node(), "", 500, 4).Labels = map[string]string{"app": app}
			}
			movable, nodes = movable+min(replicas, allowed[app]), nodes+replicas
		}
		g := s.gang("job", "", s.between(1, 4)*min(scale, 20), 8)
		s.build()
		plan, err := (&relocate.Mover{Movable: func(*preemption.Pod) bool { return true }}).Plan(s.t.Context(), s.c, g)
		s.check(err)
		if possible := len(g.Members) <= min(movable, nodes/2); possible != (plan != nil) {
			return fmt.Sprintf("a plan exists: %v, is found: %v", possible, plan != nil)
		} else if !possible {
			return ""
		}
		for _, m := range plan.Moves {
			allowed[m.Pod.Labels["app"]]--
			if allowed[m.Pod.Labels["app"]] < 0 {
				return "a PDB is broken"
			}
		}
		if len(plan.Moves) != len(g.Members) {
			return fmt.Sprintf("%d moves, want %d", len(plan.Moves), len(g.Members))
		}
		return ""
	})
}
