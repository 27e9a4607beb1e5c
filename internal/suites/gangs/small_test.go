package gangs

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/world"
)

// A smallCase is a decision in which many features meet. Its nodes have 4 GPUs, and stand two to a rack.
type smallCase struct {
	state     preemption.ClusterState
	gang      *preemption.Gang
	evaluator preemption.Evaluator
}

func (x *smallCase) cluster(t *testing.T) *preemption.Cluster { return fixture.NewCluster(t, x.state) }

func oneIn(r *rand.Rand, n int) bool { return r.IntN(n) == 0 }

func labelled(key, value string) *preemption.Selector {
	return &preemption.Selector{MatchLabels: map[string]string{key: value}}
}

func newSmallCase(r *rand.Rand, nodes int) *smallCase {
	x := &smallCase{gang: workers(1+r.IntN(nodes), 1+r.Int64N(4))}
	x.state.Release, x.state.AsKubeScheduler = oneOf(r, preemption.Release137, preemption.Release138), !oneIn(r, 2)
	for i := range nodes {
		x.addNode(r, i)
	}
	if oneIn(r, 2) {
		x.state.DisruptionBudgets = []*preemption.PodDisruptionBudget{{Name: "web", Selector: labelled("app", "web"), Allowed: r.Int32N(3)}}
	}
	if oneIn(r, 4) {
		x.state.PodGroups = []*preemption.PodGroup{{Name: "batch", DisruptionMode: preemption.DisruptAll}}
		for _, p := range x.state.Pods {
			if p.Priority == 0 && p.NodeName != "" && oneIn(r, 2) {
				p.Group = "batch"
			}
		}
	}
	x.varyGang(r)
	if oneIn(r, 3) {
		x.addQueues(r.Int64N(3 * int64(nodes)))
	}
	x.evaluator.Budgets = oneOf(r, preemption.BudgetsAsUpstream, preemption.BudgetsExact, preemption.BudgetsRespected)
	return x
}

func smallNode(i int) *preemption.Node {
	n := &preemption.Node{Name: fmt.Sprint("n", i), Allocatable: preemption.Resources{"gpu": 4, preemption.PodCount: 110}}
	n.Labels = map[string]string{"host": n.Name, "rack": fmt.Sprint(i / 2), "zone": fmt.Sprint(i / 2 % 2)}
	return n
}

func (x *smallCase) addNode(r *rand.Rand, i int) {
	n := smallNode(i)
	x.state.Nodes = append(x.state.Nodes, n)
	for _, gpus := range oneOf(r, []int64{4}, []int64{2, 2}, []int64{2, 1, 1}, []int64{3, 1}, []int64{2, 1}, []int64{1}) {
		name := fmt.Sprint("p", len(x.state.Pods))
		p := &preemption.Pod{
			Name: name, UID: name, NodeName: n.Name, Priority: oneOf[int32](r, 0, 0, 1, 1, 2, 2, 5000),
			Requests: preemption.Resources{"gpu": gpus}, Labels: map[string]string{"app": oneOf(r, "web", "db", "log")},
			Start: time.Unix(1e9+r.Int64N(1000), 0),
		}
		switch {
		case oneIn(r, 15):
			p.Termination = preemption.TerminatingOther
		case oneIn(r, 15):
			p.NodeName, p.NominatedNode = "", n.Name
		}
		x.state.Pods = append(x.state.Pods, p)
	}
}

func (x *smallCase) varyGang(r *rand.Rand) {
	g := x.gang
	if oneIn(r, 3) {
		g.MinCount = 1 + r.IntN(len(g.Members))
	}
	if oneIn(r, 3) {
		g.Within = oneOf(r, "rack", "zone")
	}
	if oneIn(r, 4) {
		g.Required, g.Members[0].Requests = 1, preemption.Resources{"gpu": 1}
	}
}

// addQueues lets the running pods borrow from the gang's queue what exceeds their own guarantee.
func (x *smallCase) addQueues(guaranteed int64) {
	gpus := 4 * int64(len(x.state.Nodes))
	x.state.Queues = []*preemption.Queue{
		{Name: "ml", Guarantee: preemption.Resources{"gpu": gpus - guaranteed}},
		{Name: "other", Guarantee: preemption.Resources{"gpu": guaranteed}},
	}
	for _, p := range x.state.Pods {
		p.Queue = "other"
	}
	for _, m := range x.gang.Members {
		m.Queue = "ml"
	}
}

// addConstraints relates the members to each other or to running pods, and lets a few running pods repel them.
func (x *smallCase) addConstraints(r *rand.Rand) {
	key := oneOf(r, "host", "rack", "zone")
	database := []preemption.PodAffinityTerm{{TopologyKey: key, Selector: labelled("app", "db")}}
	constrain(x.gang, oneOf(r,
		&preemption.Constraints{TopologySpread: spreadOver(key, 1)},
		&preemption.Constraints{TopologySpread: []preemption.TopologySpreadConstraint{{TopologyKey: key, MaxSkew: 1, Selector: labelled("app", "db")}}},
		&preemption.Constraints{TopologySpread: slices.Concat(spreadOver("zone", 1), spreadOver("host", 1))},
		&preemption.Constraints{TopologySpread: slices.Concat(spreadOver("host", 2), spreadOver("rack", 1))},
		&preemption.Constraints{PodAffinity: towardsJob(key)},
		&preemption.Constraints{PodAntiAffinity: towardsJob(key)},
		&preemption.Constraints{PodAffinity: database},
		&preemption.Constraints{PodAntiAffinity: database},
		&preemption.Constraints{PodAntiAffinity: database, PodAffinity: towardsJob("zone")},
	))
	if oneIn(r, 4) {
		inSlices(x.gang, 2)
	}
	for _, p := range x.state.Pods {
		if oneIn(r, 2*len(x.state.Pods)) {
			p.Constraints = &preemption.Constraints{PodAntiAffinity: towardsJob(oneOf(r, "host", "rack"))}
		}
		if p.Group == "" && oneIn(r, 6) {
			p.Namespace = "elsewhere"
		}
	}
}

// inSlices divides a gang into slices that each need a rack.
func inSlices(g *preemption.Gang, size int) {
	for i, m := range g.Members {
		slice := fmt.Sprint(i / size)
		m.Labels = jobSelector().MatchLabels
		m.Labels["slice"] = slice
		m.Constraints = &preemption.Constraints{PodAffinity: []preemption.PodAffinityTerm{{TopologyKey: "rack", Selector: labelled("slice", slice)}}}
	}
}

// addHooks sets some of the hooks, which are no longer asked once the context has ended.
func (x *smallCase) addHooks(r *rand.Rand) {
	if oneIn(r, 2) {
		x.evaluator.Eligible = func(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool { return v.Pods[0].Name != "p3" }
	}
	if oneIn(r, 4) {
		x.evaluator.Accept = sparingOddNodes
	}
	if oneIn(r, 4) {
		x.evaluator.Compare = byPriority
	}
}

func (x *smallCase) addFilter(f preemption.Filter) {
	x.evaluator.Filters = append(preemption.DefaultFilters(), f)
}

func refusedIf(refused bool) preemption.Status {
	if refused {
		return preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"the custom filter refused"}}
	}
	return preemption.Status{}
}

func runs(pods []*preemption.Pod, app string) bool {
	return slices.ContainsFunc(pods, func(p *preemption.Pod) bool { return p.Labels["app"] == app })
}

var (
	idleFilter = preemption.PodsFilter("Idle", true, func(*preemption.Pod, *preemption.Node, []*preemption.Pod) preemption.Status {
		return preemption.Status{}
	})
	// pickyFilter tells equal members apart: those with an even number avoid log, and the others web.
	pickyFilter = preemption.PodsFilter("Picky", true, func(m *preemption.Pod, _ *preemption.Node, pods []*preemption.Pod) preemption.Status {
		return refusedIf(runs(pods, []string{"log", "web"}[m.Name[len(m.Name)-1]%2]))
	})
	customFilters = []preemption.Filter{
		idleFilter,
		preemption.PodsFilter("NoLogs", true, func(_ *preemption.Pod, _ *preemption.Node, pods []*preemption.Pod) preemption.Status {
			return refusedIf(runs(pods, "log"))
		}),
		pickyFilter,
		preemption.PodsFilter("NotMonotone", false, world.OddCompany),
	}
)
