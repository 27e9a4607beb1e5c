package simulate_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/size"
	"example.com/preemption/simulate"
)

var (
	firstWorld = flag.Int("first-world", 0, "the first seed of TestASettledWorldIsAtRest")
	worlds     = flag.Int("worlds", size.Of(16_000, 100_000), "how many seeds it tries")
)

// A crowd draws a small, nearly full cluster in which pods and gangs compete for the room of terminating pods.
type crowd struct {
	*rand.Rand
	state      preemption.ClusterState
	world      simulate.World
	stuck      map[string]bool
	stuckShare float64
	serial     int
}

func crowdedWorld(t testing.TB, seed int) simulate.World {
	c := &crowd{Rand: rand.New(rand.NewPCG(uint64(seed), 1)), stuck: map[string]bool{}}
	c.state.Release = oneOf(c, preemption.Release137, preemption.Release138)
	c.stuckShare = oneOf(c, 0, 0.5, 0.5, 1)
	c.world = simulate.World{Now: time.Unix(2e6, 0), Lag: c.IntN(2) == 0, SkipBackOff: c.IntN(2) == 0}
	for range 2 + c.IntN(4) {
		c.addNode()
	}
	for range c.IntN(3) {
		c.addGang()
	}
	for range 1 + c.IntN(4) {
		at := time.Duration(oneOf(c, 0, 1, 3, 9)*c.IntN(60)) * time.Second
		p := c.pod("new", 10+10*c.IntN(9), 1+c.IntN(4))
		p.Constraints = oneOf(c, nil, c.constraints(oneOf(c, "new", "low")))
		c.world.Arrivals = append(c.world.Arrivals, simulate.Arrival{At: at, Pod: p})
	}
	c.world.Condition = func(p *preemption.Pod) simulate.Condition {
		if c.stuck[p.Name] {
			return simulate.Stuck
		}
		return 0
	}
	c.world.Cluster = fixture.NewCluster(t, c.state)
	return c.world
}

func oneOf[T any](c *crowd, choices ...T) T { return choices[c.IntN(len(choices))] }

func (c *crowd) pod(app string, priority, cpu int) *preemption.Pod {
	c.serial++
	name := fmt.Sprintf("%s-%02d", app, c.serial)
	return &preemption.Pod{
		Name: name, UID: name, Labels: map[string]string{"app": app}, Priority: int32(priority),
		Requests: preemption.Resources{preemption.CPU: int64(cpu)}, GracePeriod: time.Duration(10+20*c.IntN(5)) * time.Second,
		Owner: oneOf(c, preemption.Owner{}, preemption.Owner{Kind: "ReplicaSet", Name: app}),
	}
}

func (c *crowd) addNode() {
	i := len(c.state.Nodes)
	n := &preemption.Node{
		Name: fmt.Sprint("n", i), Labels: map[string]string{"host": fmt.Sprint("n", i), "zone": fmt.Sprint(i % 2)},
		Allocatable: preemption.Resources{preemption.CPU: 4, preemption.PodCount: 99},
	}
	c.state.Nodes = append(c.state.Nodes, n)
	for free := 4; free > 0 && c.IntN(6) > 0; {
		cpu := 1 + c.IntN(free)
		free -= cpu
		p := c.pod("low", 1+c.IntN(3), cpu)
		p.NodeName, p.Start = n.Name, time.Unix(1+c.Int64N(1e6), 0)
		if c.IntN(4) == 0 {
			p.Termination, p.TerminatesAt = preemption.TerminatingOther, c.world.Now.Add(p.GracePeriod)
		}
		if p.Termination != preemption.NotTerminating || c.IntN(8) == 0 {
			c.stuck[p.Name] = c.Float64() < c.stuckShare
		}
		c.state.Pods = append(c.state.Pods, p)
	}
}

// constraints draws a rule about the pods of an app, or none.
func (c *crowd) constraints(app string) *preemption.Constraints {
	own := &preemption.Selector{MatchLabels: map[string]string{"app": app}}
	return oneOf(c, nil, nil,
		&preemption.Constraints{PodAffinity: []preemption.PodAffinityTerm{{TopologyKey: "zone", Selector: own}}},
		&preemption.Constraints{PodAntiAffinity: []preemption.PodAffinityTerm{{TopologyKey: "host", Selector: own}}},
		&preemption.Constraints{TopologySpread: []preemption.TopologySpreadConstraint{{TopologyKey: "zone", MaxSkew: 1, Selector: own}}},
	)
}

func (c *crowd) addGang() {
	name := fmt.Sprint("g", len(c.world.Gangs))
	priority, members, cpu, constraints := 20+10*c.IntN(4), 2+c.IntN(4), 1+c.IntN(4), c.constraints(name)
	g := &preemption.Gang{Name: name, Priority: int32(priority), MinCount: 1 + c.IntN(members)}
	for range members {
		p := c.pod(name, priority, cpu)
		p.Group, p.Constraints, p.Owner = name, constraints, preemption.Owner{Kind: "ReplicaSet", Name: name}
		c.stuck[p.Name] = c.Float64() < c.stuckShare/4
		g.Members = append(g.Members, p)
	}
	c.world.Gangs = append(c.world.Gangs, g)
	mode := oneOf(c, preemption.DisruptSingle, preemption.DisruptAll)
	c.state.PodGroups = append(c.state.PodGroups, &preemption.PodGroup{Name: name, Priority: g.Priority, DisruptionMode: mode})
}

// restless asks the library about all that is pending in a cluster, and names what would start or evict.
func restless(t *testing.T, c *preemption.Cluster, gangs []*preemption.Gang) (names []string) {
	var e preemption.Evaluator
	pending, onNodes := map[string][]*preemption.Pod{}, map[string]int{}
	for _, p := range c.State().Pods {
		if p.NodeName == "" {
			pending[p.Group] = append(pending[p.Group], p)
		} else {
			onNodes[p.Group]++
		}
	}
	for _, p := range pending[""] {
		r, err := e.Preempt(t.Context(), c, p)
		if err != nil {
			t.Fatal(err)
		}
		if r.Outcome == preemption.OutcomeFits || len(r.Delete) > 0 {
			names = append(names, p.Name)
		}
	}
	for _, g := range gangs {
		rest := &preemption.Gang{Name: g.Name, Priority: g.Priority, MinCount: max(1, g.MinCount-onNodes[g.Name]), Members: pending[g.Name]}
		if len(rest.Members) < rest.MinCount {
			continue
		}
		slices.SortFunc(rest.Members, func(a, b *preemption.Pod) int { return strings.Compare(a.Name, b.Name) })
		r, err := e.PreemptGroup(t.Context(), c, rest, preemption.GivenPlacement{})
		if err != nil {
			t.Fatal(err)
		}
		if r.Outcome == preemption.OutcomeFits || len(r.Ready)+len(r.Delete) > 0 {
			names = append(names, "gang "+g.Name)
		}
	}
	return names
}

// kube-scheduler tries each pending pod again and again. So a world has settled only if no further cycle starts or evicts a pod.
func TestASettledWorldIsAtRest(t *testing.T) {
	for seed := *firstWorld; seed < *firstWorld+*worlds; seed++ {
		w := crowdedWorld(t, seed)
		r, err := simulate.Run(t.Context(), w)
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		if r.End == simulate.Repeats && len(r.Cycle.Pods) > 0 {
			continue // a pod evicts another for its anti-affinity or spread, and the replacement is in its way again
		}
		if r.End != simulate.Settled {
			t.Errorf("seed %d: %s", seed, r.Ending())
		} else if names := restless(t, r.Cluster(), w.Gangs); len(names) > 0 {
			t.Errorf("seed %d: it settles, but %q would start or evict", seed, names)
		}
	}
}
