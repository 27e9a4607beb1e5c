package reports

import (
	"fmt"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/simulate"
)

// The reports in this file are about groups and about several decisions in a row, in clusters without queues.

// varySettings is vary at a scale of up to 30, with the default settings in half of the clusters.
func varySettings(t *testing.T, play func(s *scene, scale int) string) {
	vary(t, func(s *scene, scale int) string {
		if s.IntN(2) == 0 {
			s.e = preemption.Evaluator{}
		}
		return play(s, min(scale, 30))
	})
}

func (s *scene) labelledNode() *preemption.Node {
	n := s.node()
	n.Labels = map[string]string{"host": n.Name, "zone": "z"}
	return n
}

// bare adds a pod without an owner. It is pending if n is nil.
func (s *scene) bare(n *preemption.Node, app string, priority, gpus int) *preemption.Pod {
	p := s.pod(n, "", priority, gpus)
	p.Owner, p.Labels = preemption.Owner{}, map[string]string{"app": app}
	return p
}

// job adds a gang whose members need a node each.
func (s *scene) job(members, minimum int) *preemption.Gang {
	g := s.gang("job", "", members, 8)
	g.MinCount = minimum
	for _, p := range g.Members {
		p.Labels = map[string]string{"app": "job"}
	}
	return g
}

func selecting(app string) *preemption.Selector {
	return &preemption.Selector{MatchLabels: map[string]string{"app": app}}
}

// play simulates a gang. It wants so many members to run at the end, and the fewest victims that this takes.
func (s *scene) play(g *preemption.Gang, members, fewest int) (fault string) {
	planner := []preemption.Planner{nil, preemption.BestPlacement{}}[s.IntN(2)]
	r, err := simulate.Run(s.t.Context(), simulate.World{
		Cluster: s.c, Gangs: []*preemption.Gang{g}, Now: now, Planner: planner, Policy: simulate.Policy{Evaluator: s.e},
	})
	s.check(err)
	running, evicted := 0, 0
	for _, p := range r.Pods {
		if p.Pod.Group == g.Name && p.State == simulate.Running {
			running++
		}
		evicted += len(p.Evictions)
	}
	// Like kube-scheduler 1.37, the default planner chooses the nodes without looking at their victims.
	mayEvictMore := members > 0 && planner == nil && s.Release == preemption.Release137
	if running != members || evicted < fewest || evicted > fewest && !mayEvictMore {
		return fmt.Sprintf("%d run and %d are evicted, want %d and %d", running, evicted, members, fewest)
	}
	return ""
}

// Volcano 2630. A group has a minimum of one, and only its first replica preempted.
func TestAllReplicasPreempt(t *testing.T) {
	varySettings(t, func(s *scene, scale int) string {
		free, low, replicas := s.between(0, 2*scale), s.between(1, 5*scale), s.between(2, 6*scale)
		for i := range free + low + 2 {
			if n := s.labelledNode(); i >= free+low {
				s.bare(n, "db", 1000, 8)
			} else if i >= free {
				s.bare(n, "low", 10, 8)
			}
		}
		g := s.job(replicas, 1)
		rules := []*preemption.Constraints{
			nil, {PodAffinity: []preemption.PodAffinityTerm{{TopologyKey: "zone", Selector: selecting("job")}}},
			{TopologySpread: []preemption.TopologySpreadConstraint{{TopologyKey: "host", MaxSkew: 1, Selector: selecting("job")}}},
		}[s.IntN(3)]
		for _, p := range g.Members {
			p.Constraints = rules
		}
		s.build()
		want := min(replicas, free+low)
		return s.play(g, want, max(0, want-free))
	})
}

// Volcano 2462. Some members started, although the cluster cannot hold the minimum.
func TestNobodyStartsBelowTheMinimum(t *testing.T) {
	varySettings(t, func(s *scene, scale int) string {
		free, low := s.between(1, 4*scale), s.between(0, 4*scale)
		for i := range free + low + 3 {
			if n := s.labelledNode(); i >= free+low {
				s.bare(n, "db", 1000, 1)
			} else if i >= free {
				s.bare(n, "low", 10, s.between(1, 8))
			}
		}
		g := s.job(free+low+s.between(1, 3), 0)
		s.build()
		return s.play(g, 0, 0)
	})
}

// Koordinator 940. A gang was failed for one member that fits nowhere, although the others make up its minimum.
func TestAHopelessMemberFailsNoGang(t *testing.T) {
	varySettings(t, func(s *scene, scale int) string {
		good, bad := s.between(2, 5*scale), s.between(1, 3)
		free := s.between(0, good)
		for i := range good + 2 {
			if n := s.labelledNode(); i >= free {
				s.bare(n, "low", 10, 8)
			}
		}
		g := s.job(good+bad, s.between(1, good+1))
		for _, i := range s.Perm(good + bad)[:bad] {
			g.Members[i].NodeSelector = map[string]string{"zone": "none"}
		}
		s.build()
		want, victims := good, good-free
		if g.MinCount > good {
			want, victims = 0, 0
		}
		return s.play(g, want, victims)
	})
}

// Koordinator 3137. Earlier victims still terminate, and further pods were evicted for the same shortage.
func TestEarlierVictimsCount(t *testing.T) {
	varySettings(t, func(s *scene, scale int) string {
		n := s.labelledNode()
		for i := range 8 {
			s.bare(n, "low", 10+i, 1)
		}
		for range 3 * scale {
			s.bare(s.labelledNode(), "db", 1000, 8)
		}
		first, second := s.between(1, 4), s.between(1, 4)
		a, b := s.bare(nil, "a", 100, first), s.bare(nil, "b", 100+s.between(-1, 0), second)
		s.build()
		var got []int
		for _, p := range []*preemption.Pod{a, a, b, a, b} {
			got = append(got, len(s.decide(s.c.Pod("", p.Name)).Delete))
		}
		if want := []int{first, 0, second, 0, 0}; !slices.Equal(got, want) {
			return fmt.Sprintf("the decisions evict %v, want %v", got, want)
		}
		return ""
	})
}

// Volcano 1300. A workload may lose only so many pods at a time, however many are wanted in one pass.
func TestOnePassKeepsTheLimit(t *testing.T) {
	varySettings(t, func(s *scene, scale int) string {
		s.e.Budgets = preemption.BudgetsRespected
		replicas, waiting := s.between(2, 8*scale), s.between(1, 10*scale)
		allowed := s.between(0, replicas+3)
		for range replicas {
			s.bare(s.labelledNode(), "web", 10, 8)
		}
		s.DisruptionBudgets = []*preemption.PodDisruptionBudget{{Name: "web", Selector: selecting("web"), Allowed: int32(allowed)}}
		for range waiting {
			s.bare(nil, "new", 100, 8)
		}
		s.build()
		evicted := 0
		for _, p := range slices.Repeat(s.Pods[replicas:], 2) {
			evicted += len(s.decide(s.c.Pod("", p.Name)).Delete)
		}
		if want := min(allowed, replicas, waiting); evicted != want {
			return fmt.Sprintf("%d are evicted, want %d", evicted, want)
		}
		return ""
	})
}

// Kueue 14589. An elastic job gives up only what is needed, as long as it keeps its minimum.
func TestAnElasticJobShrinks(t *testing.T) {
	varySettings(t, func(s *scene, scale int) string {
		size := s.between(3, 8*scale)
		least, need := s.between(1, size), s.between(1, size)
		for range size {
			s.bare(s.labelledNode(), "elastic", 10, 8).Group = "elastic"
		}
		s.PodGroups = []*preemption.PodGroup{{Name: "elastic", Priority: 10, DisruptionMode: preemption.DisruptAll, MinCount: least}}
		g := s.job(need, 0)
		s.build()
		want := need
		if size-need < least {
			want = size
		}
		r, err := s.e.PreemptGroup(s.t.Context(), s.c, g, []preemption.Planner{preemption.BestPlacement{}, preemption.GivenPlacement{}}[s.IntN(2)])
		s.check(err)
		if len(r.Delete) != want {
			return fmt.Sprintf("%d of %d are evicted for %d at a minimum of %d, want %d", len(r.Delete), size, need, least, want)
		}
		return ""
	})
}
