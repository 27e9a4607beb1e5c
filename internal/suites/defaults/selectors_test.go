package defaults

import (
	"fmt"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/preemptiontest"
	"example.com/preemption/relocate"
	"example.com/preemption/simulate"
)

func requiring(key string, op preemption.SelectorOperator, values ...string) *preemption.Selector {
	return &preemption.Selector{MatchExpressions: list(preemption.Requirement{Key: key, Operator: op, Values: values})}
}

var (
	longName     = strings.Repeat("x", 64)
	reportLabels = labels{"app": "report/nightly", "run": longName, "my key": "v", "": "v", "tier": "batch"}

	// Kubernetes refuses each of these selectors. They match reportLabels, but not the label app=other.
	oddSelectors = map[string]*preemption.Selector{
		"a slash":          selecting("report/nightly"),
		"a long value":     {MatchLabels: labels{"run": longName}},
		"a space in a key": {MatchLabels: labels{"my key": "v"}},
		"an empty key":     {MatchLabels: labels{"": "v"}},
		"In":               requiring("tier", preemption.SelectorIn, "batch", "-"),
		"NotIn":            requiring("app", preemption.SelectorNotIn, "other", "a/b"),
		"Exists":           requiring("my key", preemption.SelectorExists),
	}
)

func asReport(p *preemption.Pod) { p.Labels = reportLabels }

// reportBeside returns a full node on which the report is the cheapest victim. The further pods and PDBs make the four
// functions use their index.
func reportBeside(s *preemption.Selector) preemption.ClusterState {
	state := full(pod("report", "a", 0, 1, 9, asReport))
	for i := range 20 {
		state.Pods = append(state.Pods, pod(fmt.Sprint("other-", i), "a", int32(1+i), 1, 9, of("other")))
		state.Nodes[0].Allocatable[preemption.CPU]++
		state.DisruptionBudgets = append(state.DisruptionBudgets,
			&preemption.PodDisruptionBudget{Namespace: "ns", Name: fmt.Sprint("idle-", i), Selector: selecting("absent")})
	}
	state.DisruptionBudgets = append(state.DisruptionBudgets, pdb(s, 0)...)
	return state
}

type selectFunc = func(preemption.NodeCase) (preemption.Selection, error)

var selections = map[string]selectFunc{
	"the reprieve": preemption.SelectVictimsOnNode,
	"the best": func(c preemption.NodeCase) (preemption.Selection, error) {
		return preemption.SelectBestVictimsOnNode(c)
	},
}

func caseOf(t *testing.T, c *preemption.Cluster, p *preemption.Pod) preemption.NodeCase {
	t.Helper()
	filters, err := preemption.NodeResources().Prepare(p, c)
	check(t, err)
	nodeCase, err := c.NodeCase(p, c.Nodes()[0], filters)
	check(t, err)
	return nodeCase
}

// caseByHand keeps nothing of the cluster's rules.
func caseByHand(t *testing.T, state preemption.ClusterState, p *preemption.Pod) preemption.NodeCase {
	t.Helper()
	pdbs := state.DisruptionBudgets
	state.DisruptionBudgets = nil
	k := caseOf(t, build(t, state), p)
	return preemption.NodeCase{Preemptor: p, Node: k.Node, DryRun: k.DryRun, Victims: k.Victims, Budgets: pdbs, Release: state.Release}
}

// withOddSelectors runs a test under kube-scheduler's rules. It says who has to be evicted under each policy.
func withOddSelectors(t *testing.T, test func(t *testing.T, state preemption.ClusterState, policy preemption.BudgetPolicy, victim string)) {
	for name, selector := range oddSelectors {
		for _, release := range list(preemption.Release136, preemption.ReleaseNewest) {
			for policy, victim := range map[preemption.BudgetPolicy]string{
				preemption.BudgetsAsUpstream: "report", preemption.BudgetsExact: "report", preemption.BudgetsRespected: "other-0",
			} {
				t.Run(fmt.Sprint(name, "/", release, "/", policy), func(t *testing.T) {
					state := reportBeside(selector)
					state.Release, state.AsKubeScheduler = release, true
					test(t, state, policy, victim)
				})
			}
		}
	}
}

func TestARespectedPDBMaySelectAnyLabelInANodeCase(t *testing.T) {
	withOddSelectors(t, func(t *testing.T, state preemption.ClusterState, policy preemption.BudgetPolicy, victim string) {
		urgent := pod("urgent", "", 100, 1, 0)
		for name, selectVictims := range selections {
			for _, k := range list(caseByHand(t, state, urgent), caseOf(t, build(t, state), urgent)) {
				k.BudgetPolicy = policy
				s, err := selectVictims(k)
				check(t, err)
				if len(s.Victims) != 1 || s.Victims[0].Pods[0].Name != victim || s.Violations != 0 {
					t.Errorf("%s: the victims are %v with %d violations, want %s", name, s.Victims, s.Violations, victim)
				}
			}
		}
	})
}

func TestARespectedPDBMaySelectAnyLabelAsKubeScheduler(t *testing.T) {
	withOddSelectors(t, func(t *testing.T, state preemption.ClusterState, policy preemption.BudgetPolicy, victim string) {
		c, urgent := build(t, state), pod("urgent", "", 100, 1, 0)
		for _, victims := range list(preemption.VictimsReprieve, preemption.VictimsBest) {
			e := preemption.Evaluator{Budgets: policy, Victims: victims}
			r, err := e.Preempt(t.Context(), c, urgent)
			check(t, err)
			want(t, r.Delete, victim)
			check(t, preemptiontest.CheckResult(c, state.DisruptionBudgets, urgent, r, preemptiontest.Settings{Evaluator: e, Release: state.Release}))
			x, err := e.Examine(t.Context(), c, urgent)
			check(t, err)
			want(t, x.Delete, victim)
		}
		if state.Release == preemption.ReleaseNewest {
			e := preemption.Evaluator{Budgets: policy}
			r, err := e.PreemptGroup(t.Context(), c, &preemption.Gang{Priority: 100, Members: list(urgent)}, nil)
			check(t, err)
			want(t, r.Delete, victim)
		}
	})
}

// The PDB appears after the decision.
func TestTheCheckerAndCommitNoticeAPDBOfAnyLabel(t *testing.T) {
	for _, asKubeScheduler := range list(false, true) {
		state, urgent := reportBeside(selecting("absent")), pod("urgent", "", 100, 1, 0)
		state.AsKubeScheduler = asKubeScheduler
		c, e := build(t, state), preemption.Evaluator{Budgets: preemption.BudgetsRespected}
		r, err := e.Preempt(t.Context(), c, urgent)
		check(t, err)
		want(t, r.Delete, "report")
		check(t, c.SetBudget(pdb(selecting("report/nightly"), 0)[0]))
		if preemptiontest.CheckResult(c, c.DisruptionBudgets(), urgent, r, preemptiontest.Settings{Evaluator: e}) == nil || c.Commit(r) == nil {
			t.Errorf("with AsKubeScheduler %t the eviction is accepted", asKubeScheduler)
		}
	}
}

func TestAPlanOfMovesRespectsAPDBOfAnyLabel(t *testing.T) {
	for name, selector := range oddSelectors {
		for _, asKubeScheduler := range list(false, true) {
			c := build(t, preemption.ClusterState{
				Nodes: list(node("a", 4, ""), node("b", 2, "")), Pods: list(pod("report", "a", 0, 2, 9, asReport)),
				DisruptionBudgets: pdb(selector, 0), AsKubeScheduler: asKubeScheduler,
			})
			mover := relocate.Mover{Movable: func(*preemption.Pod) bool { return true }}
			plan, err := mover.Plan(t.Context(), c, &preemption.Gang{Members: list(pod("large", "", 0, 4, 0))})
			if check(t, err); plan != nil {
				t.Errorf("%s: with AsKubeScheduler %t the report is moved", name, asKubeScheduler)
			}
		}
	}
}

// The PDB needs one of the two reports, so the second preemptor finds no victim.
func TestAPDBOfAnyLabelKeepsItsMinimum(t *testing.T) {
	state := full(pod("report-0", "a", 0, 1, 9, asReport), pod("report-1", "b", 0, 1, 9, asReport))
	state.AsKubeScheduler, state.DisruptionBudgets = true, pdb(oddSelectors["a slash"], 0)
	state.DisruptionBudgets[0].MinAvailable = &preemption.Amount{Value: 1}
	c, e := build(t, state), preemption.Evaluator{Budgets: preemption.BudgetsRespected}
	for i, victims := range [][]string{{"report-0"}, nil} {
		r, err := e.Preempt(t.Context(), c, pod(fmt.Sprint("urgent-", i), "", 100, 1, 0))
		check(t, err)
		check(t, c.Commit(r))
		want(t, r.Delete, victims...)
	}
}

// Nobody knows which pods such a PDB is meant to protect.
func TestARespectedPDBWithoutAMeaningStopsTheEvictionsOfItsNamespace(t *testing.T) {
	for _, selector := range list(requiring("app", "Equals", "x"), requiring("app", preemption.SelectorIn), requiring("app", preemption.SelectorExists, "x")) {
		for name, selectVictims := range selections {
			for _, policy := range list(preemption.BudgetsAsUpstream, preemption.BudgetsExact, preemption.BudgetsRespected) {
				for _, namespace := range list("ns", "other") {
					k := caseByHand(t, reportBeside(selector), pod("urgent", "", 100, 1, 0))
					k.BudgetPolicy, k.Budgets[len(k.Budgets)-1].Namespace = policy, namespace
					_, err := selectVictims(k)
					if fails := policy == preemption.BudgetsRespected && namespace == "ns"; fails != (err != nil && strings.Contains(err.Error(), "ns/pdb")) {
						t.Errorf("%s, %v, %v in %s: the error is %v", name, policy, selector, namespace, err)
					}
				}
			}
		}
	}
}

// The PDB's owner wants one of the two reports, so the simulated controller has to count both.
func TestASimulationCountsThePodsOfARespectedPDBOfAnyLabel(t *testing.T) {
	state := full(pod("report-0", "a", 0, 1, 9, asReport), pod("report-1", "b", 0, 1, 9, asReport))
	state.AsKubeScheduler = true
	world := simulate.World{
		Cluster: build(t, state), Arrivals: []simulate.Arrival{{Pod: pod("urgent", "", 100, 1, 0)}},
		Budgets: []simulate.Budget{{
			PodDisruptionBudget: pdb(oddSelectors["a slash"], 0)[0],
			MinAvailable:        &preemption.Amount{Value: 1},
		}},
	}
	world.Policy.Evaluator.Budgets = preemption.BudgetsRespected
	r, err := simulate.Run(t.Context(), world)
	check(t, err)
	if r.Cluster().Pod("ns", "urgent").NodeName == "" {
		t.Errorf("urgent does not start: %q", r.Descriptions())
	}
}
