package simulate_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/simulate"
)

// A setting changes an evaluator for one cycle. It may read the clock.
type setting func(e *preemption.Evaluator, now time.Time)

// settings draws a value for each field of an Evaluator, and adds to the cluster what that value needs.
var settings = map[string]func(c *crowd) setting{
	"Filters": func(*crowd) setting {
		filter := preemption.NodeFilter("NotOnN0", func(p *preemption.Pod, n *preemption.Node) preemption.Status {
			return unresolvableIf(n.Name == "n0" && p.Priority%20 == 0)
		})
		return func(e *preemption.Evaluator, _ time.Time) { e.Filters = append(preemption.DefaultFilters(), filter) }
	},
	"Eligible": func(c *crowd) setting {
		overdue, runTime := oneOf(c, 0, 2*time.Minute, 7*time.Minute), oneOf(c, 0, 0, 3*time.Minute)
		return func(e *preemption.Evaluator, now time.Time) {
			restrict(e, preemption.SpareStuck(now, overdue))
			restrict(e, preemption.MinRunTime(now, runTime))
		}
	},
	"AnyPriority": func(*crowd) setting {
		return func(e *preemption.Evaluator, _ time.Time) {
			e.AnyPriority = true
			restrict(e, preemption.PriorityGap(15))
		}
	},
	"AnyClaim": func(c *crowd) setting {
		c.addQueues()
		anyClaim := c.IntN(2) == 0
		return func(e *preemption.Evaluator, _ time.Time) {
			e.AnyClaim = anyClaim
			restrict(e, preemption.PriorityGap(1))
		}
	},
	"Accept": func(*crowd) setting {
		one := func(string, preemption.Owner) int { return 1 }
		return func(e *preemption.Evaluator, _ time.Time) { e.Accept = preemption.VictimsPerOwner(one) }
	},
	"Compare": always(func(e *preemption.Evaluator) { e.Compare = preemption.CompareSparingPinned }),
	"Orders":  always(func(e *preemption.Evaluator) { e.Orders = []preemption.Order{preemption.FewestPods} }),
	"Victims": always(func(e *preemption.Evaluator) { e.Victims = preemption.VictimsBest }),
	"Budgets": func(c *crowd) setting {
		low := &preemption.Selector{MatchLabels: map[string]string{"app": "low"}}
		c.state.DisruptionBudgets = []*preemption.PodDisruptionBudget{{Name: "low", Selector: low, Allowed: int32(c.IntN(3))}}
		policy := oneOf(c, preemption.BudgetsAsUpstream, preemption.BudgetsExact, preemption.BudgetsRespected)
		return func(e *preemption.Evaluator, _ time.Time) { e.Budgets = policy }
	},
	"Pack":     always(func(e *preemption.Evaluator) { e.Pack = preemption.CPU }),
	"Contrast": always(func(e *preemption.Evaluator) { e.Contrast = true }),
	"Sampling": func(c *crowd) setting {
		draws := 0
		inTurn := func(int) int {
			draws++
			return draws
		}
		random := rand.New(rand.NewPCG(c.Uint64(), 2)).IntN
		sampling := &preemption.Sampling{Min: oneOf(c, 1, 1, 2, 100), Offset: oneOf(c, nil, inTurn, random, random), TiesOnly: c.IntN(4) == 0}
		return func(e *preemption.Evaluator, _ time.Time) { e.Sampling = sampling }
	},
	"Extenders":   always(func(e *preemption.Evaluator) { e.Extenders = notOnN1 }),
	"Parallelism": always(func(e *preemption.Evaluator) { e.Parallelism = 2 }),
	"Statuses": always(func(e *preemption.Evaluator) {
		e.Statuses = func(n *preemption.Node) (preemption.Status, bool) { return unresolvableIf(true), n.Name == "n2" }
	}),
	"RecentVictims": always(func(e *preemption.Evaluator) {
		e.RecentVictims = []*preemption.Pod{{Name: "low-00", UID: "low-00", Owner: preemption.Owner{Kind: "ReplicaSet", Name: "low"}}}
	}),
	"SpareLastReplicas": always(func(e *preemption.Evaluator) { e.SpareLastReplicas = true }),
	"WaitFor": func(c *crowd) setting {
		patience := oneOf(c, 30*time.Second, 2*time.Minute)
		return func(e *preemption.Evaluator, now time.Time) { e.WaitFor = preemption.EndingWithin(now, patience) }
	},
	"CountNominees":  always(func(e *preemption.Evaluator) { e.CountNominees = true }),
	"IgnoreSiblings": always(func(e *preemption.Evaluator) { e.IgnoreSiblings = true }),
}

var notOnN1 = []preemption.Extender{{
	Name: "not-on-n1",
	Process: func(_ context.Context, _ *preemption.Pod, all []*preemption.Candidate) ([]*preemption.Candidate, error) {
		return slices.DeleteFunc(slices.Clone(all), func(c *preemption.Candidate) bool { return c.Node.Name == "n1" }), nil
	},
}}

// always is for a field that has only one value here.
func always(set func(*preemption.Evaluator)) func(*crowd) setting {
	return func(*crowd) setting { return func(e *preemption.Evaluator, _ time.Time) { set(e) } }
}

func restrict(e *preemption.Evaluator, eligible func(*preemption.Pod, *preemption.Victim, *preemption.Node) bool) {
	if e.Eligible != nil {
		eligible = preemption.EligibleIfAll(e.Eligible, eligible)
	}
	e.Eligible = eligible
}

func unresolvableIf(rejects bool) preemption.Status {
	if !rejects {
		return preemption.Status{}
	}
	return preemption.Status{Code: preemption.Unresolvable, Reasons: []string{"node(s) were set aside"}}
}

// addQueues puts the running pods into one queue, and all others into a queue that is guaranteed half of the cluster.
func (c *crowd) addQueues() {
	half := preemption.Resources{preemption.CPU: int64(2 * len(c.state.Nodes)), preemption.PodCount: 99}
	c.state.Queues = []*preemption.Queue{{Name: "old"}, {Name: "new", Guarantee: half}}
	for _, p := range c.state.Pods {
		p.Queue = "old"
	}
	for _, a := range c.world.Arrivals {
		a.Pod.Queue = "new"
	}
	for _, g := range c.world.Gangs {
		for _, p := range g.Members {
			p.Queue = "new"
		}
	}
}

// addSettings draws some settings. Those that read the clock or vary the decision come more often.
func (c *crowd) addSettings(t testing.TB) {
	var drawn []setting
	for _, field := range reflect.VisibleFields(reflect.TypeFor[preemption.Evaluator]()) {
		if !field.IsExported() {
			continue
		}
		draw, oneIn := settings[field.Name], 6
		if draw == nil {
			t.Fatalf("no world sets Evaluator.%s: add it to settings", field.Name)
		}
		if slices.Contains([]string{"Eligible", "Sampling", "WaitFor"}, field.Name) {
			oneIn = 2
		}
		if c.IntN(oneIn) == 0 {
			drawn = append(drawn, draw(c))
		}
	}
	c.world.Hooks.Configure = func(e *preemption.Evaluator, _ *preemption.Pod, now time.Time) {
		for _, set := range drawn {
			set(e, now)
		}
	}
}

// Two preemptors arrive together, and the PDB of the lowest pods allows one eviction. Only kube-scheduler's count spends it twice.
func TestByDefaultALaggingStatusBreaksNoPDB(t *testing.T) {
	api := map[string]string{"app": "api"}
	for _, x := range []struct {
		asKubeScheduler bool
		budgets         preemption.BudgetPolicy
		want            int
	}{{false, preemption.BudgetsAsUpstream, 1}, {true, preemption.BudgetsAsUpstream, 2}, {true, preemption.BudgetsExact, 1}, {true, preemption.BudgetsRespected, 1}} {
		state := preemption.ClusterState{AsKubeScheduler: x.asKubeScheduler}
		state.DisruptionBudgets = []*preemption.PodDisruptionBudget{{Name: "api", Allowed: 1, Selector: &preemption.Selector{MatchLabels: api}}}
		for i := range 4 {
			p := sized(fmt.Sprint("p", i), fmt.Sprint("n", i), int32(i/3), 1)
			if i < 3 {
				p.Labels = api
			}
			n := &preemption.Node{Name: p.NodeName, Allocatable: preemption.Resources{preemption.CPU: 1, preemption.PodCount: 9}}
			state.Nodes, state.Pods = append(state.Nodes, n), append(state.Pods, p)
		}
		pending := []*preemption.Pod{sized("web-1", "", 100, 1), sized("web-2", "", 100, 1)}
		policy := simulate.Policy{Evaluator: preemption.Evaluator{Budgets: x.budgets}}
		r, err := simulate.Run(t.Context(), simulate.World{Cluster: fixture.NewCluster(t, state), Policy: policy, Lag: true, Pending: pending})
		if err != nil {
			t.Fatal(err)
		}
		if lost := r.Preemptions[0].Victims[0].Labels["app"] + r.Preemptions[1].Victims[0].Labels["app"]; lost != strings.Repeat("api", x.want) {
			t.Errorf("%+v: the burst evicts %q, want %d pods of api", x, lost, x.want)
		}
	}
}
