package bursts

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/size"
)

// The definitions choose among the candidates that a cluster with AsKubeScheduler has for the best victims. By default the
// pending pods take the place of RecentVictims.
func TestTheDefaultFollowsTheDefinitions(t *testing.T) {
	t.Parallel()
	branches := map[string]int{}
	for seed := range uint64(size.Of(200, 2000)) {
		r := rand.New(rand.NewPCG(seed, 17))
		state := tiedCluster(r)
		if seed%3 == 0 {
			mix(r, state.Pods)
		}
		plain := fixture.NewCluster(t, state)
		state.AsKubeScheduler = false
		c, sharing := fixture.NewCluster(t, state), definition{cluster: plain, orders: preemption.DefaultOrders(), spares: true, arePending: true}
		for step := range 6 {
			pod := urgent(step, 1000+1000*r.Int64N(2))
			got, err := new(preemption.Evaluator).Preempt(t.Context(), c, pod)
			check(t, err)
			if got.Outcome != preemption.OutcomePreempt {
				continue
			}
			search := func(e preemption.Evaluator) plan {
				x, err := e.Examine(t.Context(), plain, pod)
				check(t, err)
				if len(x.Candidates) == 0 {
					return plan{}
				}
				k, branch := sharing.choose(x.Candidates)
				branches[branch]++
				return plan{victims: k.Victims, deleted: toDelete(k), violations: k.Violations, nodes: []string{k.Node.Name}}
			}
			want := newLastReplicas(plain, nil).choose(preemption.Evaluator{Victims: preemption.VictimsBest}, forPod, search)
			if !slices.Equal(got.Delete, want.deleted) {
				branches["a pinned pod is spared"]++
				isCheap := sharing.equallyCheap(&preemption.Candidate{Victims: got.Victims, Violations: got.Violations},
					&preemption.Candidate{Victims: want.victims, Violations: want.violations})
				err := fixture.CheckSparing(c.State(), got.Delete, want.deleted)
				if err != nil || !isCheap || !slices.ContainsFunc(want.deleted, (*preemption.Pod).Pinned) {
					t.Fatalf("seed %d, step %d: it evicts %v, want %v: %v", seed, step, got.Delete, want.deleted, err)
				}
			}
			carryOut(t, c, got)
			carryOut(t, plain, got)
			for _, victim := range got.Delete {
				replacement := victim.Clone()
				replacement.NodeName = ""
				check(t, c.AddPod(replacement))
			}
			sharing.recent = append(sharing.recent, got.Delete...)
		}
	}
	t.Log(branches)
	if len(branches) < size.ByLevel(4, 5, 5) {
		t.Errorf("the cases reach only these of the five branches: %v", branches)
	}
}

// Pods and gangs ask with any settings, with and without tenants.
func TestSparingBuysSomethingAndEvictsNoHigherPriority(t *testing.T) {
	t.Parallel()
	changed := map[string]int{}
	for seed := range uint64(size.Of(600, 6000)) {
		r := rand.New(rand.NewPCG(seed, 18))
		state, e, g := tiedCluster(r), anyEvaluator(r), gangOf(2, 1000+1000*r.Int64N(2))
		mix(r, state.Pods)
		state.Pods = where(state.Pods, func(p *preemption.Pod) bool { return p.Termination == preemption.NotTerminating })
		if seed%2 == 1 {
			addQueues(r, &state)
			g.Members[0].Queue, g.Members[1].Queue = "a", "a"
		}
		e.Victims, e.Orders, e.Extenders, e.Budgets = preemption.VictimsBest, nil, nil, max(e.Budgets, preemption.BudgetsExact)
		plain := fixture.NewCluster(t, state)
		state.AsKubeScheduler = false
		for way, decide := range map[string]func(*preemption.Cluster) plan{
			"a pod":  func(c *preemption.Cluster) plan { return planForPod(t, e, c, g.Members[0]) },
			"a gang": func(c *preemption.Cluster) plan { return planForGang(t, e, c, g, preemption.BestPlacement{}) },
		} {
			got, without := decide(fixture.NewCluster(t, state)), decide(plain)
			if err := fixture.CheckSparing(state, got.deleted, without.deleted); err != nil || len(got.nodes) < len(without.nodes) {
				t.Errorf("seed %d: %s gets %v instead of %v: %v", seed, way, got.nodes, without.nodes, err)
			}
			if !slices.Equal(got.deleted, without.deleted) {
				changed[fmt.Sprint(way, " among ", len(state.Queues), " tenants")]++
			}
		}
	}
	if len(changed) < 4 {
		t.Errorf("sparing has changed only these decisions: %v", changed)
	}
}
