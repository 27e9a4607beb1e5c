package devices

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/attempts"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/seed"
	"example.com/preemption/internal/testkit/size"
	"example.com/preemption/preemptiontest"
)

func TestSeed(t *testing.T) { seed.Check(t) }

// A world is a full cluster of GPU nodes. The other suites' worlds mostly give their pods a Cost, which keeps the rule from them.
type world struct {
	site
	*rand.Rand
	teams []string
}

func pick[T any](w *world, of ...T) T { return of[w.IntN(len(of))] }

// newWorld gives each node up to so many pods. Plain worlds have only running jobs.
func newWorld(number, nodes, pods int, isPlain bool) *world {
	w := &world{Rand: rand.New(rand.NewPCG(seed.Value(), uint64(number))), teams: []string{""}, Now: noon}
	if w.IntN(2) == 0 {
		w.teams = []string{"a", "b", "c"}
		w.Queues = []*preemption.Queue{{Name: "a", Guarantee: resources{"gpu": int64(4 * nodes)}}, {Name: "b", Guarantee: resources{"gpu": int64(nodes)}}, {Name: "c"}}
	}
	kinds := pick(w, []string{"Job"}, []string{""}, []string{"Job", "Job", "Service", "Service", "DaemonSet", ""})
	priorities, grouped := pick(w, []int32{0}, []int32{0}, []int32{0, 10}, []int32{-1 << 30, 0, 10}), pick(w, 0, 0, 1, 4)
	if isPlain {
		kinds = []string{"Job"}
	}
	for i := range nodes {
		name, cpus, gpus := fmt.Sprint("n", i), int64(4*pods), pick[int64](w, 0, 4, 8, 8, 8, 16, 24)
		w.node(name, with(has(cpus, gpus), "rdma", 100))
		for range pods {
			ownCPUs, ownGPUs := min(pick[int64](w, 2, 4, 4, 6), cpus), min(pick[int64](w, 0, 1, 1, 2, 3, 4, 8), gpus)
			cpus, gpus = cpus-ownCPUs, gpus-ownGPUs
			owner := w.IntN(nodes * pods)
			w.queue = w.teams[owner/2%len(w.teams)]
			p := w.pod(kinds[owner%len(kinds)], fmt.Sprint("o", owner), name, has(ownCPUs, ownGPUs))
			p.Priority, p.Start = priorities[owner/6%len(priorities)], noon.Add(-time.Duration(1+w.IntN(5*nodes*pods))*time.Minute)
			p.Labels["tier"], p.GracePeriod = fmt.Sprint(w.IntN(4)), pick(w, 30*time.Second, 30*time.Second, time.Hour)
			if w.IntN(8) == 0 {
				p.Requests["rdma"] = 1 + w.Int64N(20)
			}
			if owner%8 < grouped {
				p.Group = p.Labels["app"]
			}
			if !isPlain && w.IntN(12) == 0 {
				p.Termination, p.TerminatesAt = pick(w, preemption.TerminatingOther, preemption.TerminatingByPreemption), noon.Add(p.GracePeriod)
			}
			if !isPlain && number%7 == 0 && w.IntN(4) == 0 {
				p.Cost = 1 + w.Int64N(3)
			}
			p.Unique = !isPlain && len(kinds) > 1 && w.IntN(12) == 0
		}
	}
	for _, p := range w.Pods {
		if p.Group != "" && !slices.ContainsFunc(w.PodGroups, func(g *preemption.PodGroup) bool { return g.Name == p.Group }) {
			w.group(p.Group)
		}
	}
	if w.queue = w.teams[0]; w.IntN(3) == 0 {
		selector := &preemption.Selector{MatchLabels: map[string]string{"tier": "0"}}
		w.DisruptionBudgets = []*preemption.PodDisruptionBudget{{Name: "pdb", Allowed: w.Int32N(2), Selector: selector}}
	}
	return w
}

func (w *world) members(count int) (members []*preemption.Pod) {
	requests := has(pick[int64](w, 2, 4, 6, 10), pick[int64](w, 0, 1, 1, 2, 3, 4, 8))
	for i := range count {
		members = append(members, w.pending(fmt.Sprint("urgent", i), requests))
	}
	return members
}

func (w *world) evaluator() (e preemption.Evaluator) {
	e.Victims, e.Budgets = pick(w, 0, 0, preemption.VictimsBest), pick(w, 0, 0, preemption.BudgetsRespected)
	if w.IntN(4) == 0 {
		e.Filters = append(preemption.DefaultFilters(), pick(w, lenient, spareGPU))
	}
	return e
}

// spareGPU wants one GPU more than is requested, which no bound knows.
var spareGPU = preemption.PodsFilter("SpareGPU", true, func(p *preemption.Pod, n *preemption.Node, pods []*preemption.Pod) (fits preemption.Status) {
	free := n.Allocatable["gpu"] - p.Requests["gpu"]
	for _, other := range pods {
		free -= other.Requests["gpu"]
	}
	if free < 1 {
		return preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"node(s) had no spare GPU"}}
	}
	return fits
})

// held is the definition of the manual, in eighths of a device.
func (w *world) held(pods []*preemption.Pod) (sum int64) {
	for _, p := range pods {
		n := w.Nodes[slices.IndexFunc(w.Nodes, func(n *preemption.Node) bool { return n.Name == p.NodeName })]
		if gpus, all := p.Requests["gpu"], n.Allocatable["gpu"]; gpus > 0 && all <= 16 {
			sum += 8 * gpus
		} else {
			sum += max(64*gpus/max(all, 1), 64*p.Requests["rdma"]/100)
		}
	}
	return sum
}

func (w *world) harmsOf(deleted []*preemption.Pod) map[string]int {
	harms, services := map[string]int{}, map[preemption.Owner]bool{}
	for _, p := range deleted {
		stays := func(o *preemption.Pod) bool {
			return o.Owner == p.Owner && o.Termination == preemption.NotTerminating && !slices.Contains(deleted, o)
		}
		switch p.Owner.Kind {
		case "":
			harms["outages"]++
		case "DaemonSet":
			harms["agents"]++
		case "Service":
			if !services[p.Owner] && !slices.ContainsFunc(w.Pods, stays) {
				harms["outages"]++
			}
			services[p.Owner] = true
		}
		if p.Unique {
			harms["unique pods"]++
		}
	}
	return harms
}

// compare wants the rule to have changed nothing, or to have saved devices at no price. It reports whether it has.
func (w *world) compare(t *testing.T, deleted, without []*preemption.Pod, violations, violationsWithout int) bool {
	t.Helper()
	if slices.Equal(deleted, without) {
		return false
	}
	for kind, count := range w.harmsOf(deleted) {
		if was := w.harmsOf(without)[kind]; count > was {
			t.Errorf("it evicts %v, and without the rule %v: %d %s instead of %d", deleted, without, count, kind, was)
		}
	}
	if len(deleted) > len(without) || violations > violationsWithout || w.held(deleted) >= w.held(without) {
		t.Errorf("it evicts %v with %d violations, and without the rule %v with %d", deleted, violations, without, violationsWithout)
	}
	return true
}

func wantSome(t *testing.T, changed, least int) {
	if t.Log("the rule has changed", changed, "decisions"); changed < size.Least(least) {
		t.Errorf("the rule has changed only %d decisions", changed)
	}
}

// The checker tries all sets of victims.
func TestSmallWorldsAgainstTheDefinition(t *testing.T) {
	changed := 0
	for number := range size.Of(480, 20_000) {
		w := newWorld(number, 2+number%3, 4-number%3, number%2 == 0)
		c, e, members := fixture.NewCluster(t, w.ClusterState), w.evaluator(), w.members(1+w.IntN(3))
		settings := preemptiontest.Settings{Evaluator: e, Most: 9}
		r, err := e.Preempt(t.Context(), c, members[0])
		check(t, err)
		without, err := withoutRule(e).Preempt(t.Context(), c, members[0])
		check(t, err)
		plan, err := e.PreemptGroup(t.Context(), c, gangOf(members...), nil)
		check(t, err)
		planWithout, err := withoutRule(e).PreemptGroup(t.Context(), c, gangOf(members...), nil)
		check(t, err)
		t.Run(fmt.Sprint(number), func(t *testing.T) {
			check(t, preemptiontest.CheckResult(c, c.DisruptionBudgets(), members[0], r, settings))
			check(t, preemptiontest.CheckGang(c, plan, settings))
			if w.compare(t, r.Delete, without.Delete, r.Violations, without.Violations) {
				changed++
			}
			if w.compare(t, plan.Delete, planWithout.Delete, plan.Violations, planWithout.Violations) {
				changed++
			}
		})
	}
	wantSome(t, changed, 100)
}

// Examine searches every node of a cluster that has just been loaded. Preempt skips most, by indexes that the updates have kept.
func TestPreemptIsExamineAfterUpdates(t *testing.T) {
	changed := 0
	for number := range size.Of(240, 6000) {
		w := newWorld(number, []int{6, 30, 150}[number%3], 3+number%5, false)
		c, e := fixture.NewCluster(t, w.ClusterState), w.evaluator()
		for step := range 6 {
			p := w.members(1)[0]
			p.Name, p.UID = fmt.Sprint("urgent", step), fmt.Sprint("urgent", step)
			if w.IntN(4) == 0 {
				repelled := &preemption.Selector{MatchLabels: map[string]string{"tier": "1"}}
				p.Constraints = &preemption.Constraints{PodAntiAffinity: []preemption.PodAffinityTerm{{TopologyKey: "host", Selector: repelled}}}
			}
			check(t, c.AddPod(p))
			r, err := e.Preempt(t.Context(), c, p)
			check(t, err)
			x, err := e.Examine(t.Context(), fixture.NewCluster(t, c.State()), p)
			check(t, err)
			if r.Node != x.Node || !slices.Equal(r.Delete, x.Delete) || r.Exact != x.Exact {
				t.Fatalf("world %d, step %d: Preempt evicts %v, and Examine %v; exact: %t and %t", number, step, r.Delete, x.Delete, r.Exact, x.Exact)
			}
			if x.DecidedBy == "holding fewer devices" {
				changed++
			}
			check(t, c.Commit(r))
			if gone := pick(w, w.Pods...); c.Pod("", gone.Name) != nil {
				check(t, c.RemovePod("", gone.Name))
			}
			if w.IntN(3) == 0 {
				c = c.Clone()
			}
		}
	}
	wantSome(t, changed, 60)
}

// The shortlist proves its plan from a few nodes. Without it, the other attempts read all of them.
func TestShortlistFindsTheLightestPlan(t *testing.T) {
	changed := 0
	for number := range size.Of(80, 3000) {
		w := newWorld(number, 70+number%90, 2+number%5, number%2 == 0)
		c, g := fixture.NewCluster(t, w.ClusterState), gangOf(w.members(1+w.IntN(12))...)
		decide := func(e *preemption.Evaluator, skip string) *preemption.GangResult {
			r, err := e.PreemptGroup(fixture.Hooked(t, &attempts.Hook{Skip: skip}), c, g, nil)
			check(t, err)
			return r
		}
		e := &preemption.Evaluator{}
		r, others, without := decide(e, ""), decide(e, "the shortlist"), decide(withoutRule(*e), "")
		t.Run(fmt.Sprint(number), func(t *testing.T) {
			if w.compare(t, r.Delete, without.Delete, r.Violations, without.Violations) {
				changed++
			}
			is, was := &preemption.Candidate{Victims: r.Victims}, &preemption.Candidate{Victims: others.Victims}
			if number%2 == 1 || !r.Exact || preemption.LowestPrioritySum.Compare(is, was) != 0 || preemption.LowestHighestPriority.Compare(is, was) != 0 {
				return
			}
			if more := w.held(r.Delete) - w.held(others.Delete); more > 0 || more == 0 && preemption.LatestStart.Compare(is, was) > 0 {
				t.Errorf("the exact plan evicts %v, but evicting %v is better", r.Delete, others.Delete)
			}
		})
	}
	wantSome(t, changed, 12)
}
