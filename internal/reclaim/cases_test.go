package reclaim_test

import (
	"slices"
	"testing"

	"example.com/preemption/internal/quota"
	"example.com/preemption/internal/reclaim"
	"example.com/preemption/internal/score"
)

// Cases that the random problems are too small for, or do not ask about.

const home, other = 1, 2

// planOf returns the plan of a preemptor that requests one GPU. Its queue is guaranteed one, and uses one.
func planOf(t *testing.T) *reclaim.Plan {
	t.Helper()
	tree, err := quota.New([]quota.Queue{{Name: "home", Guarantee: map[string]int64{"gpu": 1}}, {Name: "other"}})
	if err != nil {
		t.Fatal(err)
	}
	use, one := quota.NewUsage(tree), []int64{1}
	use.Add(home, one, +1)
	use.Add(other, []int64{100}, +1)
	plan := reclaim.NewPlan(use, quota.NewUsage(tree), reclaim.Preemptor{
		Queue: home, Wanted: one, MayEvict: func(r int, amount int64) bool { return amount <= one[r] },
		Teammates: new(problem),
	})
	plan.Request(one, +1)
	return plan
}

func TestOwnVictimPaysForNoClaim(t *testing.T) {
	plan := planOf(t)
	plan.Teammates = &problem{pods: []pod{{queue: home, holds: amounts{1}, priority: -1}}}
	rules := reclaim.Quota{Plan: plan, Worker: []int64{1}}
	againstLower, againstEqual := plan.Term(other, true, true), plan.Term(other, true, false)
	for _, victims := range [][]*reclaim.Eviction{nil, {{Queue: home, Freed: []int64{1}, Unit: []int64{1}, Lower: true}}} {
		plan.Reset(victims)
		if weak, strict := rules.Shortfall(againstLower), rules.Shortfall(againstEqual); weak != 0 || strict == 0 {
			t.Errorf("after %d own victims %d is missing against a lower priority and %d against an equal one", len(victims), weak, strict)
		}
	}
}

// evenPodsBlock is a node on which the preemptor fits once all pods with even numbers are gone.
type evenPodsBlock struct {
	posed
	gone map[*reclaim.Eviction]bool
}

func (r evenPodsBlock) Remove(e *reclaim.Eviction) error { r.gone[e] = true; return nil }
func (r evenPodsBlock) Add(e *reclaim.Eviction) error    { r.gone[e] = false; return nil }

func (r evenPodsBlock) Fits() (bool, error) {
	blocks := func(e *reclaim.Eviction) bool { return e.ID%2 == 0 && !r.gone[e] }
	return r.gone[r.all[0].Group.End] || !slices.ContainsFunc(r.all, blocks), nil
}

// The group has too many subsets to go through, and still does not have to end.
func TestLargeElasticGroupShrinksInsteadOfEnding(t *testing.T) {
	const pods = 40
	plan, group, nothing := planOf(t), &reclaim.Group{Surplus: pods / 2}, []int64{0}
	single := func(id int32) *reclaim.Eviction {
		return &reclaim.Eviction{
			ID: id, Queue: home, Freed: nothing, Unit: nothing, Group: group, Lower: true, Cost: score.PlanOfPod(0, 0),
		}
	}
	for id := range int32(pods) {
		group.Singles = append(group.Singles, single(id))
	}
	group.End = single(pods)
	room := evenPodsBlock{posed{plan: plan, all: group.Singles}, map[*reclaim.Eviction]bool{group.End: true}}
	plan.Take(group.End)
	search := reclaim.Search{Plan: plan, Cluster: room, FitTest: room}
	search.Minimize()
	if group.End.Taken() || len(plan.Evictions) != pods/2 {
		t.Errorf("the group ends: %t, and there are %d evictions; want half of its pods",
			group.End.Taken(), len(plan.Evictions))
	}
}

// A worker keeps its plan from node to node, and so knows the PDBs of the nodes that it happened to get.
func TestStepsDoNotDependOnThePDBsOfOtherNodes(t *testing.T) {
	stepsLeft := func(otherPDBs int) int {
		plan := planOf(t)
		plan.Respect = true
		for range otherPDBs {
			plan.AddPDB(1)
		}
		node, nothing := posed{plan: plan}, []int64{0}
		shortfall := reclaim.NodeShortfall{Missing: 100}
		for id := range int32(100) {
			e := &reclaim.Eviction{ID: id, Queue: home, Freed: nothing, Unit: nothing, Lower: true, Cost: score.PlanOfPod(0, 0)}
			node.all, shortfall.Frees = append(node.all, e), append(shortfall.Frees, 1)
		}
		search := reclaim.Search{
			Plan: plan, Cluster: node, Nearby: node.all, NodeShortfalls: []reclaim.NodeShortfall{shortfall}, Steps: 1000,
		}
		search.Run()
		if !search.Found {
			t.Fatal("there is no plan")
		}
		return search.Steps
	}
	if none, one := stepsLeft(0), stepsLeft(1); none != one {
		t.Errorf("%d steps are left, but %d if the plan knows of a PDB", none, one)
	}
}
