package defaults

import (
	"fmt"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/preemptiontest"
	"example.com/preemption/relocate"
)

const hasADisk = "it has a disk"

func withDisk(p *preemption.Pod) { p.Unjudged = hasADisk }

// withDefaultFilters runs a test with each way to ask for the default filters, without and with tenants. Two nodes are full
// of low pods, and a third is empty.
func withDefaultFilters(t *testing.T, test func(*testing.T, preemption.ClusterState, preemption.Evaluator)) {
	byNode := preemption.NodeFilter("Licence", func(*preemption.Pod, *preemption.Node) preemption.Status { return preemption.Status{} })
	for name, filters := range map[string][]preemption.Filter{
		"nil":           nil,
		"the list":      preemption.DefaultFilters(),
		"in All":        {preemption.All(preemption.DefaultFilters()...)},
		"a node filter": append(preemption.DefaultFilters(), byNode),
		"a dry run":     refusing("nobody").Filters,
	} {
		for _, queues := range [][]*preemption.Queue{nil, {{Name: "team", Guarantee: preemption.Resources{preemption.CPU: 12}}}} {
			t.Run(fmt.Sprint(name, ", queues ", len(queues)), func(t *testing.T) {
				state := full(pod("low-a", "a", 0, 4, 9), pod("low-b", "b", 0, 4, 9))
				state.Nodes, state.Queues = append(state.Nodes, node("c", 2, "")), queues
				test(t, state, preemption.Evaluator{Filters: filters})
			})
		}
	}
}

// urgentIn returns a pod of the cluster's queue, if there is one.
func urgentIn(state preemption.ClusterState, name string, cpu int64, changes ...func(*preemption.Pod)) *preemption.Pod {
	p := pod(name, "", 100, cpu, 0, changes...)
	for _, q := range state.Queues {
		p.Queue = q.Name
	}
	return p
}

// The judged twin is asked before and after, so that no answer can be kept from the one for the other.
func TestOnlyTheUnjudgedTwinIsRefused(t *testing.T) {
	withDefaultFilters(t, func(t *testing.T, state preemption.ClusterState, e preemption.Evaluator) {
		for _, state.AsKubeScheduler = range list(false, true) {
			c := build(t, state)
			for _, cpu := range []int64{1, 4} {
				plain, db := urgentIn(state, "db", cpu), urgentIn(state, "db", cpu, withDisk)
				for _, p := range list(plain, db, plain) {
					r, err := e.Preempt(t.Context(), c, p)
					check(t, err)
					check(t, preemptiontest.CheckResult(c, nil, p, r, preemptiontest.Settings{Evaluator: e}))
					x, err := e.Examine(t.Context(), c, p)
					check(t, err)
					if refused := p == db && !state.AsKubeScheduler; (r.Node == nil) != refused || x.Node != r.Node {
						t.Errorf("AsKubeScheduler %t, %d CPUs, Unjudged %q: the nodes are %v and %v", state.AsKubeScheduler, cpu, p.Unjudged, r.Node, x.Node)
					}
				}
			}
		}
	})
}

func TestAGangTellsItsUnjudgedMemberFromItsTwins(t *testing.T) {
	withDefaultFilters(t, func(t *testing.T, state preemption.ClusterState, e preemption.Evaluator) {
		c := build(t, state)
		for _, planner := range []preemption.Planner{nil, preemption.GivenPlacement{}, &preemption.BestPlacement{}} {
			for _, cpu := range []int64{1, 4} {
				for unjudged := range 3 {
					members := list(urgentIn(state, "m0", cpu), urgentIn(state, "m1", cpu), urgentIn(state, "m2", cpu))
					withDisk(members[unjudged])
					for minCount, placed := range map[int]int{0: 0, 2: 2} {
						gang := &preemption.Gang{Namespace: "ns", Name: "job", Priority: 100, MinCount: minCount, Members: members}
						r, err := e.PreemptGroup(t.Context(), c, gang, planner)
						check(t, err)
						check(t, preemptiontest.CheckGang(c, r, preemptiontest.Settings{Evaluator: e}))
						got := slices.DeleteFunc(slices.Clone(r.Assignments), func(a preemption.Assignment) bool { return a.Node == nil })
						if len(got) != placed || slices.ContainsFunc(got, func(a preemption.Assignment) bool { return a.Pod.Unjudged != "" }) {
							t.Errorf("%T, %d CPUs, MinCount %d, m%d is unjudged: the places are %v", planner, cpu, minCount, unjudged, got)
						}
					}
				}
			}
		}
	})
}

func TestScheduleGivesTheReasonOfAnUnjudgedPodToItAlone(t *testing.T) {
	withDefaultFilters(t, func(t *testing.T, state preemption.ClusterState, e preemption.Evaluator) {
		state.Pods = append(state.Pods, urgentIn(state, "db-0", 4, withDisk), urgentIn(state, "db-1", 4, withDisk), urgentIn(state, "db-2", 4))
		var refusals, nominated []string
		for d, err := range build(t, state).Schedule(t.Context(), noon, func(_ *preemption.Decision, x *preemption.Evaluator) { x.Filters = e.Filters }) {
			check(t, err)
			refusals, nominated = append(refusals, d.Refusal), append(nominated, names(d.Nominated)...)
		}
		if !slices.Equal(refusals, list(hasADisk, hasADisk, "")) || !slices.Equal(nominated, list("db-2")) {
			t.Errorf("the refusals are %q, and the nominees %v", refusals, nominated)
		}
	})
}

// The group makes the contrast decide on a clone that follows kube-scheduler.
func TestAContrastRefusesAnUnjudgedPodToo(t *testing.T) {
	for _, groups := range [][]*preemption.PodGroup{nil, {atomicGroup("other")}} {
		state := full(pod("low", "a", 0, 4, 9))
		state.PodGroups = groups
		r, err := (&preemption.Evaluator{Contrast: true}).Preempt(t.Context(), build(t, state), pod("db", "", 100, 4, 0, withDisk))
		check(t, err)
		want(t, r.Contrast.Upstream.Delete)
	}
}

// The many pods with a disk are the cheapest to move. Trying them would use up the search.
func TestAPlanOfMovesPassesOverUnjudgedPods(t *testing.T) {
	var state preemption.ClusterState
	for i := range 200 {
		name := fmt.Sprint("n", i)
		state.Nodes, state.Pods = append(state.Nodes, node(name, 4, "")), append(state.Pods, pod("db-"+name, name, 0, 2, 9, withDisk))
	}
	state.Nodes = append(state.Nodes, node("last", 4, ""))
	state.Pods = append(state.Pods, pod("web-0", "last", 0, 1, 9), pod("web-1", "last", 0, 1, 9))
	for _, filters := range [][]preemption.Filter{nil, preemption.DefaultFilters(), refusing("nobody").Filters} {
		mover := relocate.Mover{Filters: filters, Movable: func(*preemption.Pod) bool { return true }, Tries: 1}
		plan, err := mover.Plan(t.Context(), build(t, state), &preemption.Gang{Members: list(pod("large", "", 0, 4, 0))})
		check(t, err)
		if plan == nil || plan.Assignments[0].Node.Name != "last" {
			t.Errorf("with %d filters the plan is %v, want to move the replicas of web", len(filters), plan)
		}
	}
}

func TestTheFilterForUnjudgedPodsReadsNoNodesPods(t *testing.T) {
	filters := preemption.DefaultFilters()
	e := preemption.Evaluator{Filters: filters[len(filters)-1:]}
	if _, err := e.Preempt(t.Context(), build(t, full(pod("low", "a", 0, 4, 9))), pod("urgent", "", 100, 4, 0)); err == nil {
		t.Error("a full node takes the pod")
	}
}
