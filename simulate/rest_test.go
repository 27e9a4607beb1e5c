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
	firstWorld = flag.Int("first-world", 0, "the first seed of the laws about settling")
	worlds     = flag.Int("worlds", size.Of(16_000, 100_000), "how many seeds they try")
)

// A crowd draws a small, nearly full cluster in which pods and gangs compete for the room of terminating pods.
type crowd struct {
	*rand.Rand
	state      preemption.ClusterState
	world      simulate.World
	stuck      map[string]bool
	stuckShare float64
	serial     int
	kind       kind
}

// A kind says how a world is drawn.
type kind string

const (
	plain      kind = "plain"      // with the zero Evaluator
	configured kind = "configured" // with some settings
	jammed     kind = "jammed"     // with some settings, and most pods are stuck in termination
)

func crowdedWorld(t testing.TB, seed int, k kind) simulate.World {
	c := &crowd{Rand: rand.New(rand.NewPCG(uint64(seed), 1)), stuck: map[string]bool{}, kind: k}
	c.state.Release = oneOf(c, preemption.Release137, preemption.Release138)
	c.state.AsKubeScheduler = seed%2 == 1
	c.stuckShare = oneOf(c, 0, 0.5, 0.5, 1)
	if k == jammed {
		c.stuckShare = 1
	}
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
	if k != plain {
		c.addSettings(t)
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
		if c.IntN(4) == 0 || c.kind == jammed && c.IntN(4) > 0 {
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

// A run is a world that has been played, with what its hooks have seen.
type run struct {
	*simulate.Report
	world     simulate.World
	lastCycle map[string]time.Duration // of each pod
	retried   bool                     // it has asked whether a retry would change anything
}

func play(t *testing.T, w simulate.World) *run {
	r := &run{world: w, lastCycle: map[string]time.Duration{}}
	unplayed := 0 // decisions that no cycle has explained
	w.Hooks.Configure = func(e *preemption.Evaluator, p *preemption.Pod, now time.Time) {
		r.retried = r.retried || unplayed > 0
		unplayed++
		*e = r.evaluator(p, now.Sub(w.Now))
	}
	w.Hooks.Decided = func(d simulate.Decision) error {
		unplayed = 0
		if d.Gang != nil && d.Outcome() == preemption.OutcomeFits && slices.ContainsFunc(d.Gang.Assignments, leftOut) {
			unplayed = -1 // the members that are left out are asked again at once
		}
		for _, p := range d.Pods {
			r.lastCycle[p.Name] = d.At
		}
		return nil
	}
	r.Report = mustRun(t, w)
	return r
}

func leftOut(a preemption.Assignment) bool { return a.Node == nil }

func (r *run) evaluator(p *preemption.Pod, at time.Duration) (e preemption.Evaluator) {
	if r.world.Hooks.Configure != nil {
		r.world.Hooks.Configure(&e, p, r.world.Now.Add(at))
	}
	return e
}

// A cycle is how a pod is decided at some time. The evaluator's hooks and the cluster both know that time.
type cycle struct {
	evaluator preemption.Evaluator
	cluster   *preemption.Cluster
}

func (r *run) cycleAt(p *preemption.Pod, at time.Duration) cycle {
	c := r.Cluster().Clone()
	c.SetNow(r.world.Now.Add(at))
	return cycle{r.evaluator(p, at), c}
}

// cycles returns the next retry of a pod. Without a nomination it adds its last cycle, because such a pod is not tried
// again only because time has passed.
func (r *run) cycles(p *preemption.Pod) []cycle {
	next := r.lastCycle[p.Name]
	for next <= r.At {
		next += 5 * time.Minute
	}
	list := []cycle{r.cycleAt(p, next)}
	isNominee := func(n *preemption.Node) bool { return slices.Contains(r.Cluster().NominatedTo(n.Name), p) }
	if !slices.ContainsFunc(r.Cluster().Nodes(), isNominee) {
		list = append(list, r.cycleAt(p, r.lastCycle[p.Name]))
	}
	return list
}

// restless asks the library about all that is pending at the end, and names what would start or evict.
func (r *run) restless(t *testing.T) (names []string) {
	pending, onNodes := map[string][]*preemption.Pod{}, map[string]int{}
	for _, p := range r.Cluster().State().Pods {
		if p.NodeName == "" {
			pending[p.Group] = append(pending[p.Group], r.Cluster().Pod(p.Namespace, p.Name))
		} else {
			onNodes[p.Group]++
		}
	}
	for _, p := range pending[""] {
		rests := func(c cycle) bool { return c.restsWithSomeSample(t, p) }
		if !slices.ContainsFunc(r.cycles(p), rests) {
			names = append(names, p.Name)
		}
	}
	for _, g := range r.world.Gangs {
		if state := r.Cluster().State(); len(state.Queues) > 0 || !state.AsKubeScheduler { // only kube-scheduler counts terminating members
			onNodes[g.Name] -= r.terminatingMembers(g)
		}
		rest := &preemption.Gang{Name: g.Name, Priority: g.Priority, MinCount: max(1, g.MinCount-onNodes[g.Name]), Members: pending[g.Name]}
		if len(rest.Members) < rest.MinCount {
			continue
		}
		slices.SortFunc(rest.Members, func(a, b *preemption.Pod) int { return strings.Compare(a.Name, b.Name) })
		rests := func(c cycle) bool {
			plan, err := c.evaluator.PreemptGroup(t.Context(), c.cluster, rest, r.world.Planner)
			if err != nil {
				t.Fatal(err)
			}
			return plan.Outcome != preemption.OutcomeFits && len(plan.Ready)+len(plan.Delete) == 0
		}
		if !slices.ContainsFunc(r.cycles(rest.Members[0]), rests) {
			names = append(names, "gang "+g.Name)
		}
	}
	return names
}

func (r *run) terminatingMembers(g *preemption.Gang) (count int) {
	for _, p := range r.Cluster().State().Pods {
		if p.Group == g.Name && p.Termination != preemption.NotTerminating {
			count++
		}
	}
	return count
}

// restsWithSomeSample reports whether a pod may neither start nor evict. A simulation draws one sample, which may be any.
func (c cycle) restsWithSomeSample(t *testing.T, p *preemption.Pod) bool {
	e := c.evaluator
	for offset := range c.cluster.Nodes() {
		if s := e.Sampling; s != nil && s.Offset != nil {
			e.Sampling = &preemption.Sampling{Min: s.Min, TiesOnly: s.TiesOnly, Offset: func(int) int { return offset }}
		}
		d, err := e.Preempt(t.Context(), c.cluster, p)
		if err != nil {
			t.Fatal(err)
		}
		if d.Outcome != preemption.OutcomeFits && len(d.Delete) == 0 {
			return true
		}
	}
	return false
}

// evictsForEver reports whether a pod evicts another for its anti-affinity or spread, and the replacement is in its way again.
func (r *run) evictsForEver() bool { return r.End == simulate.Repeats && len(r.Cycle.Pods) > 0 }

// kube-scheduler tries each pending pod again and again. So a world has settled only if no further cycle starts or evicts a pod.
func TestASettledWorldIsAtRest(t *testing.T) {
	for seed := *firstWorld; seed < *firstWorld+*worlds; seed++ {
		for _, k := range []kind{plain, configured} {
			r := play(t, crowdedWorld(t, seed, k))
			if r.End == simulate.Settled {
				if names := r.restless(t); len(names) > 0 {
					t.Errorf("seed %d, %s: it settles, but %q would start or evict", seed, k, names)
				}
			} else if k == plain && !r.evictsForEver() {
				t.Errorf("seed %d, %s: %s", seed, k, r.Ending())
			}
		}
	}
}

// The last retry never keeps a run from settling, unless pods keep starting or being evicted. Before that retry, nominees with
// varying samples can wake each other for ever.
func TestARetriedWorldSettles(t *testing.T) {
	for seed := *firstWorld; seed < *firstWorld+*worlds; seed++ {
		w := crowdedWorld(t, seed, jammed)
		w.Horizon = 3 * time.Hour
		lateProgress := func(e simulate.Event) bool {
			return (e.Kind == simulate.Placed || e.Kind == simulate.Evicted) && e.At > w.Horizon-time.Hour
		}
		r := play(t, w)
		if r.retried && r.End != simulate.Settled && !r.evictsForEver() && !slices.ContainsFunc(r.Events, lateProgress) {
			t.Errorf("seed %d: %s", seed, r.Ending())
		}
	}
}

// In this world, a pod with affinity has to be in the zone of a nominee, whose spread then counts that pod. So the nominee moves
// to the other zone, the pod loses its nomination, and the nominee could move back. All the pods that they wait for are stuck.
// The circle ends once the cluster's time shows that. It never does if the pods have no TerminatesAt.
func TestNomineesThatCountEachOther(t *testing.T) {
	w := crowdedWorld(t, 84752, jammed)
	if r := play(t, w); r.End != simulate.Settled || len(r.restless(t)) > 0 {
		t.Errorf("%s, and %q would start or evict; want it at rest", r.Ending(), r.restless(t))
	}

	w = crowdedWorld(t, 84752, jammed)
	for _, p := range w.Cluster.State().Pods {
		undated := p.Clone()
		undated.TerminatesAt = time.Time{}
		if err := w.Cluster.UpdatePod(undated); err != nil {
			t.Fatal(err)
		}
	}
	if r := play(t, w); r.End != simulate.Repeats || len(r.Cycle.Pods) > 0 {
		t.Errorf("%s; want a circle in which nobody is evicted", r.Ending())
	}
}
