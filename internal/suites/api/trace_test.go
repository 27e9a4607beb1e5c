package api_test

import (
	"fmt"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// Examine reports each step on the nodes that have victims, whatever the number of workers. Nothing is put back where
// the preemptor does not fit even without them.
func TestExaminationHasTheStepsOfEachNode(t *testing.T) {
	room := preemption.Resources{preemption.CPU: 4, preemption.PodCount: 10}
	pod := func(name, node string, priority int32, cpu int64) *preemption.Pod {
		return &preemption.Pod{Namespace: "ns", Name: name, UID: name, NodeName: node, Priority: priority, Requests: preemption.Resources{preemption.CPU: cpu}}
	}
	budget := &preemption.PodDisruptionBudget{Namespace: "ns", Name: "all", Selector: &preemption.Selector{}}
	c := fixture.NewCluster(t, preemption.ClusterState{
		AsKubeScheduler: true,
		Nodes: []*preemption.Node{
			{Name: "cordoned", Allocatable: room, Unschedulable: true},
			{Name: "mixed", Allocatable: room},
			{Name: "important", Allocatable: room},
			{Name: "hopeless", Allocatable: room},
		},
		Pods: []*preemption.Pod{
			pod("a", "cordoned", 1, 4),
			pod("b", "mixed", 1, 1), pod("c", "mixed", 2, 3),
			pod("d", "important", 20, 4),
			pod("e", "hopeless", 20, 3), pod("f", "hopeless", 1, 1),
		},
		DisruptionBudgets: []*preemption.PodDisruptionBudget{budget},
	})
	for _, workers := range []int{1, 8} {
		e := preemption.Evaluator{Parallelism: workers}
		x, err := e.Examine(t.Context(), c, pod("preemptor", "", 10, 2))
		if err != nil {
			t.Fatal(err)
		}
		var told []string
		for _, r := range x.Nodes {
			if len(r.Removed) > 0 {
				told = append(told, fmt.Sprint(r.Node, " removed ", r.Removed, " ", r.Shortfalls, " violating ", len(r.Violating)))
			}
			for _, s := range r.Steps {
				told = append(told, fmt.Sprint(r.Node, " ", s.Victim, " ", s.Spared(), " ", s.Budgets, " ", s.Shortfalls))
			}
		}
		want := []string{
			"mixed removed [ns/b ns/c] [] violating 2",
			"mixed ns/c false [ns/all] [{cpu 2 3 4}]",
			"mixed ns/b true [ns/all] []",
			"hopeless removed [ns/f] [{cpu 2 3 4}] violating 0",
		}
		if !slices.Equal(told, want) {
			t.Errorf("%d workers: told\n%q, want\n%q", workers, told, want)
		}
		if x.Node.Name != "mixed" || x.Violations != 1 {
			t.Errorf("%d workers: %v with %d violations, want mixed with 1", workers, x.Node, x.Violations)
		}
	}

	// Where budgets protect it tells which victims, be it one.
	var told []string
	respecting := preemption.Evaluator{Budgets: preemption.BudgetsRespected}
	x, err := respecting.Examine(t.Context(), c, pod("preemptor", "", 10, 2))
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range x.Nodes {
		for _, v := range r.Protected {
			told = append(told, fmt.Sprint(r.Node, " protects ", v.Victim))
		}
	}
	if want := []string{"mixed protects ns/c", "mixed protects ns/b", "hopeless protects ns/f"}; !slices.Equal(told, want) {
		t.Errorf("told\n%q, want\n%q", told, want)
	}
}

// With respected PDBs nobody is classified, and protected victims are told only if there are some. A failed fit test is no step.
func TestTraceIsToldNothingThatDidNotHappen(t *testing.T) {
	n := newFullNode()
	n.add(0, 0, holdings{1})
	n.need, n.BudgetPolicy, n.failAt = holdings{1}, preemption.BudgetsRespected, 4 // a removal, a fit test, an addition, a fit test
	n.Trace = &preemption.Trace{
		Classified: func(*preemption.Node, []preemption.Violation) { t.Error("Classified is called") },
		Protected:  func(*preemption.Node, []preemption.Violation) { t.Error("Protected is called") },
		Reprieved:  func(*preemption.Node, preemption.Step) { t.Error("Reprieved is called") },
	}
	_, err := n.try(false, fixture.ErrHook)
	wantErrorWith(t, err, "test fit: hook failed")

	n.budget(0, 0)
	n.Trace = &preemption.Trace{}
	if got := n.run(t, false).Protected; len(got) != 1 {
		t.Errorf("with an empty trace %v are protected, want the pod", got)
	}
}

// Without a trace the details of a refusal are not worked out.
func TestNoTraceAsksForNoDetails(t *testing.T) {
	asked := 0
	tracedSelection(t, &asked, nil)()
	tracedSelection(t, &asked, &preemption.Trace{})()
	if asked > 0 {
		t.Errorf("details were asked for %d times, for no trace", asked)
	}
	tracedSelection(t, &asked, &preemption.Trace{Reprieved: func(*preemption.Node, preemption.Step) {}})()
	if asked != 2 {
		t.Errorf("details were asked for %d times, want once for each of the two that could not stay", asked)
	}
}

// tracedSelection returns a function that clears a node of two pods under a trace
// and counts how often the details of a refusal are asked for.
func tracedSelection(t *testing.T, asked *int, trace *preemption.Trace) func() {
	t.Helper()
	cluster, preemptor := fixture.TwoEach(t)
	node := cluster.Nodes()[0]
	return func() {
		prepared, err := fixture.OnePod{}.Prepare(preemptor, cluster)
		if err != nil {
			t.Fatal(err)
		}
		d, err := prepared.Begin(node)
		if err != nil {
			t.Fatal(err)
		}
		_, err = preemption.SelectVictimsOnNode(preemption.NodeCase{
			Preemptor: preemptor, Node: node, DryRun: detailed{d, asked},
			Victims: preemption.Victims(node, cluster, nil), Trace: trace,
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

// detailed counts how often the details of a refusal are asked for.
type detailed struct {
	preemption.DryRun
	asked *int
}

func (d detailed) Shortfalls() []preemption.Shortfall {
	*d.asked++
	return nil
}
