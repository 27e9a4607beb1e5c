package gangs

import (
	"fmt"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/attempts"
	"example.com/preemption/internal/testkit/fixture"
)

// A spreadScene has full nodes in three zones. Each runs some low pods with the gang's label, and one lower pod without
// it. All pods take one GPU, and the labelled ones are spread evenly, so one victim for each member is enough.
type spreadScene struct {
	nodes, labelledPerNode, members int
	topologyKey                     string
}

func (s spreadScene) build() *smallCase {
	x := &smallCase{gang: workers(s.members, 1)}
	x.state.Release = preemption.Release137
	constrain(x.gang, &preemption.Constraints{TopologySpread: spreadOver(s.topologyKey, 1)})
	for i := range s.nodes {
		n := smallNode(i)
		n.Labels["zone"] = fmt.Sprint(i % 3)
		n.Allocatable = preemption.Resources{"gpu": int64(s.labelledPerNode + 1), preemption.PodCount: 110}
		x.state.Nodes = append(x.state.Nodes, n)
		for j := range s.labelledPerNode + 1 {
			p := &preemption.Pod{Name: fmt.Sprint(n.Name, "-", j), NodeName: n.Name, Requests: preemption.Resources{"gpu": 1}}
			if j < s.labelledPerNode {
				p.Priority, p.Labels = 1, jobSelector().MatchLabels
			}
			x.state.Pods = append(x.state.Pods, p)
		}
	}
	return x
}

// The 1.37 judge shows that kube-scheduler evicts 152 pods in this scene.
var manualsSpreadScene = spreadScene{nodes: 300, labelledPerNode: 1, members: 3, topologyKey: "zone"}

func TestSpreadOverLowerPodsCostsOneVictimForEachMember(t *testing.T) {
	respected := preemption.Evaluator{Budgets: preemption.BudgetsRespected}
	acceptAll := func(*preemption.Pod, *preemption.Node, []*preemption.Victim) preemption.Status {
		return preemption.Status{}
	}
	pdbAllowing := func(evictions int32) []*preemption.PodDisruptionBudget {
		return []*preemption.PodDisruptionBudget{{Name: "train", Selector: jobSelector(), Allowed: evictions}}
	}
	for _, scene := range []spreadScene{
		manualsSpreadScene,
		{nodes: 300, labelledPerNode: 1, members: 16, topologyKey: "zone"},
		{nodes: 300, labelledPerNode: 1, members: 150, topologyKey: "zone"},
		// In these two, all needless victims would be on the members' own nodes.
		{nodes: 3, labelledPerNode: 50, members: 3, topologyKey: "zone"},
		{nodes: 60, labelledPerNode: 5, members: 16, topologyKey: "host"},
	} {
		for name, setting := range map[string]struct {
			evaluator preemption.Evaluator
			pdbs      []*preemption.PodDisruptionBudget
			planner   preemption.Planner
		}{
			"BudgetsRespected":       {evaluator: respected},
			"a PDB that allows none": {evaluator: respected, pdbs: pdbAllowing(0)},
			"a PDB that allows some": {evaluator: respected, pdbs: pdbAllowing(100)},
			"a PDB that allows all":  {evaluator: respected, pdbs: pdbAllowing(300)},
			"Accept":                 {evaluator: preemption.Evaluator{Accept: acceptAll}},
			"BestPlacement":          {planner: preemption.BestPlacement{}},
		} {
			for _, release := range []preemption.Release{preemption.Release137, preemption.Release138} {
				x := scene.build()
				x.evaluator, x.state.DisruptionBudgets, x.state.Release = setting.evaluator, setting.pdbs, release
				if r := x.decide(t, x.cluster(t), setting.planner); len(r.Delete) != scene.members {
					t.Errorf("%+v, %s, %v: the gang evicts %d pods", scene, name, release, len(r.Delete))
				}
			}
		}
	}
}

// ownSpreadCases follow the manual's other advice, with and without respected PDBs.
func ownSpreadCases() (cases []*smallCase) {
	for _, budgets := range []preemption.BudgetPolicy{preemption.BudgetsAsUpstream, preemption.BudgetsRespected} {
		x := manualsSpreadScene.build()
		x.evaluator, x.state.AsKubeScheduler = preemption.Evaluator{Budgets: budgets}, true
		for _, m := range x.gang.Members {
			m.Labels = map[string]string{"job": "train", "run": "urgent"}
			m.Constraints.TopologySpread[0].Selector = labelled("run", "urgent")
		}
		x.state.Pods[len(x.state.Pods)-1].Priority = -1 // A search would find this cheaper victim.
		cases = append(cases, x)
	}
	return cases
}

func TestSpreadOverOnlyTheGangsOwnPods(t *testing.T) {
	for _, x := range ownSpreadCases() {
		if r := x.decide(t, x.cluster(t), nil); len(r.Delete) != 3 {
			t.Errorf("%v: the gang evicts %d pods, want 3", x.evaluator.Budgets, len(r.Delete))
		}
	}
}

// Such a spread needs no search, so the plan stays kube-scheduler's.
func TestAttemptOfKubeSchedulerServesAnOwnSpread(t *testing.T) {
	for _, x := range ownSpreadCases() {
		var hook attempts.Hook
		legalPlan(t, fixture.Hooked(t, &hook), x.evaluator, x.cluster(t), x.gang, nil)
		if hook.Winner != "kube-scheduler's method" {
			t.Errorf("%v: the winner is %q, want kube-scheduler's method", x.evaluator.Budgets, hook.Winner)
		}
	}
}
