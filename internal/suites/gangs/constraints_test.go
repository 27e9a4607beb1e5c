package gangs

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/size"
	"example.com/preemption/internal/testkit/world"
)

func jobSelector() *preemption.Selector {
	return &preemption.Selector{MatchLabels: map[string]string{"job": "train"}}
}

func towardsJob(key string) []preemption.PodAffinityTerm {
	return []preemption.PodAffinityTerm{{TopologyKey: key, Selector: jobSelector()}}
}

func spreadOver(key string, skew int32) []preemption.TopologySpreadConstraint {
	return []preemption.TopologySpreadConstraint{{TopologyKey: key, MaxSkew: skew, Selector: jobSelector()}}
}

// constrain labels the members as a Job would, each with an index, and gives them constraints.
func constrain(g *preemption.Gang, c *preemption.Constraints) {
	for i, m := range g.Members {
		m.Labels, m.Constraints = map[string]string{"job": "train", "index": fmt.Sprint(i)}, c
	}
}

func workers(n int, gpus int64) *preemption.Gang {
	g := &preemption.Gang{Name: "train", Priority: 10}
	for i := range n {
		g.Members = append(g.Members, &preemption.Pod{
			Name: fmt.Sprint("worker-", i), Priority: 10, Requests: preemption.Resources{"gpu": gpus},
		})
	}
	return g
}

// Eight nodes of two GPUs, in racks of four and in two zones. Each node of the first rack has two
// pods, and one group of four pods fills the second. Placed one by one, members would take the
// first rack.
func TestShapesShareAVictim(t *testing.T) {
	s := preemption.ClusterState{PodGroups: []*preemption.PodGroup{{Name: "g", DisruptionMode: preemption.DisruptAll}}}
	for i := range 8 {
		name := fmt.Sprint("n", i)
		s.Nodes = append(s.Nodes, &preemption.Node{
			Name:        name,
			Allocatable: preemption.Resources{"gpu": 2, preemption.PodCount: 9},
			Labels:      map[string]string{"host": name, "rack": fmt.Sprint(i / 4), "zone": fmt.Sprint(i % 2)},
		})
		if i >= 4 {
			s.Pods = append(s.Pods, &preemption.Pod{
				Name: name, NodeName: name, Group: "g", Requests: preemption.Resources{"gpu": 2},
			})
			continue
		}
		for _, pod := range []string{"a", "b"} {
			s.Pods = append(s.Pods, &preemption.Pod{
				Name: name + pod, NodeName: name, Requests: preemption.Resources{"gpu": 1},
			})
		}
	}
	c := fixture.NewCluster(t, s)
	for name, constraints := range map[string]*preemption.Constraints{
		"none":     nil,
		"per host": {PodAntiAffinity: towardsJob("host")},
		"one rack": {PodAffinity: towardsJob("rack")},
		"spread":   {TopologySpread: spreadOver("zone", 1)},
		"all": {
			PodAntiAffinity: towardsJob("host"), PodAffinity: towardsJob("rack"), TopologySpread: spreadOver("zone", 2),
		},
	} {
		g := workers(4, 2)
		constrain(g, constraints)
		r := legalPlan(t, fixture.Strict(t), preemption.Evaluator{}, c, g, preemption.BestPlacement{})
		if fmt.Sprint(names(r.Delete)) != "[n4 n5 n6 n7]" {
			t.Errorf("%s: want the group evicted:\n%s", name, r.Explain())
		}
	}

	// Workers that follow a launcher, which fits anywhere, choose its rack.
	g := workers(5, 2)
	for _, m := range g.Members[1:] {
		m.Constraints = &preemption.Constraints{PodAffinity: towardsJob("rack")}
	}
	g.Members[0].Labels, g.Members[0].Requests = jobSelector().MatchLabels, nil
	r := legalPlan(t, fixture.Strict(t), preemption.Evaluator{}, c, g, preemption.BestPlacement{})
	if fmt.Sprint(names(r.Delete)) != "[n4 n5 n6 n7]" {
		t.Errorf("with a launcher: want the group evicted:\n%s", r.Explain())
	}
}

// With the built-in filters the placer and the reprieve skip nodes and victims. They give the answer
// of the same filters in disguise, for which all are tested.
func TestSkippingChangesNoGivenPlacement(t *testing.T) {
	t.Parallel()
	preempted := 0
	for seed := range uint64(size.Of(120, 3000)) {
		c, g := constrainedCase(t, rand.New(rand.NewPCG(seed, 1)))
		stock := fixture.AsKubeScheduler(t, c) // by default, further searches follow that know only the built-in filters
		r, err := new(preemption.Evaluator).PreemptGroup(t.Context(), stock, g, nil)
		if err != nil {
			t.Fatal(err)
		}
		want, err := (&preemption.Evaluator{Filters: world.ByPods(nil)}).PreemptGroup(t.Context(), stock, g, nil)
		if err != nil {
			t.Fatal(err)
		}
		if r.Outcome != want.Outcome || r.Outcome != preemption.OutcomeUnhelpful && r.Explain() != want.Explain() {
			t.Fatalf("seed %d:\n%s\nwant\n%s", seed, r.Explain(), want.Explain())
		}
		if r.Outcome == preemption.OutcomePreempt {
			preempted++
		}
		best := legalPlan(t, fixture.Strict(t), preemption.Evaluator{}, c, g, preemption.BestPlacement{})
		if placed(best) < placed(r) {
			t.Fatalf("seed %d: the best placement has fewer members:\n%s", seed, best.Explain())
		}
	}
	if preempted < size.Of(30, 100) {
		t.Errorf("%d gangs preempt, want more", preempted)
	}
}

// constrainedCase is a full cluster, some of whose pods belong to the job or repel it, and a gang
// with constraints.
func constrainedCase(t *testing.T, r *rand.Rand) (*preemption.Cluster, *preemption.Gang) {
	draw := func() *preemption.Constraints {
		key := []string{"host", "rack"}[r.IntN(2)]
		return []*preemption.Constraints{
			{PodAntiAffinity: towardsJob(key)}, {PodAffinity: towardsJob(key)},
			{TopologySpread: spreadOver(key, 1+r.Int32N(2))}, nil,
		}[r.IntN(4)]
	}
	var s preemption.ClusterState
	for i := range 4 + r.IntN(6) {
		name := fmt.Sprint("n", i)
		s.Nodes = append(s.Nodes, &preemption.Node{
			Name:        name,
			Allocatable: preemption.Resources{"gpu": 4, preemption.PodCount: 9},
			Labels:      map[string]string{"host": name, "rack": fmt.Sprint(r.IntN(3))},
		})
		for j := range 3 + r.IntN(2) {
			id := fmt.Sprint(name, "-", j)
			p := &preemption.Pod{
				Name: id, UID: id, NodeName: name, Priority: r.Int32N(12), Requests: preemption.Resources{"gpu": 1},
			}
			switch r.IntN(25) {
			case 0, 1:
				p.Labels = map[string]string{"job": "train"}
			case 2:
				p.Constraints = draw()
			}
			s.Pods = append(s.Pods, p)
		}
	}
	g := workers(2+r.IntN(4), 1+r.Int64N(3))
	constrain(g, draw())
	if r.IntN(3) == 0 {
		g.Members[r.IntN(len(g.Members))].Constraints = draw()
	}
	g.MinCount = r.IntN(len(g.Members))
	return fixture.NewCluster(t, s), g
}
