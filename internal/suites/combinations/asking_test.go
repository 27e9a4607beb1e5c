package combinations

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/preemptiontest"
)

// Ways to ask that also hold each answer against the definitions in preemptiontest.

var bothPlanners = list[preemption.Planner](preemption.GivenPlacement{}, preemption.BestPlacement{})

// machines returns nodes of 8 GPUs and 96 cores. A node's rack is the first letter of its name.
func machines(names ...string) (nodes []*preemption.Node) {
	for _, name := range names {
		n := node(name, size(8, 96))
		n.Labels = map[string]string{"host": name, "rack": name[:1]}
		nodes = append(nodes, n)
	}
	return nodes
}

// manyMachines returns so many machines, named n0, n1 and so on, in two zones by turns.
func manyMachines(count, perRack int) (nodes []*preemption.Node) {
	for i := range count {
		n := machines(fmt.Sprint("n", i))[0]
		n.Labels["rack"], n.Labels["zone"] = fmt.Sprint(i/perRack), fmt.Sprint(i%2)
		nodes = append(nodes, n)
	}
	return nodes
}

// onEach returns so many equal pods for each of the nodes. Their names begin with that of their queue.
func onEach(nodes []*preemption.Node, count int, queue string, priority int32, r resources) (all []*preemption.Pod) {
	for _, n := range nodes {
		all = append(all, pods(count, queue+"-"+n.Name+"-", queue, n.Name, priority, r)...)
	}
	return all
}

func below(parent string, q *preemption.Queue) *preemption.Queue {
	q.Parent = parent
	return q
}

func evicted(p *preemption.Pod) *preemption.Pod {
	p.Termination = preemption.TerminatingByPreemption
	return p
}

func askPod(t *testing.T, e preemption.Evaluator, c *preemption.Cluster, p *preemption.Pod) *preemption.Result {
	t.Helper()
	r, err := e.Preempt(fixture.Strict(t), c, p)
	if err != nil {
		t.Fatal(err)
	}
	settings := preemptiontest.Settings{Evaluator: e, Release: c.Release(), Groups: c.Groups(), Most: 8}
	if err := preemptiontest.CheckResult(c, c.DisruptionBudgets(), p, r, settings); err != nil {
		t.Error(err)
	}
	x, err := e.Examine(fixture.Strict(t), c, p)
	if err != nil {
		t.Fatal(err)
	}
	if x.Outcome != r.Outcome || x.Node != r.Node || !slices.Equal(x.Delete, r.Delete) ||
		!slices.Equal(x.ClearNominations, r.ClearNominations) {
		t.Errorf("Preempt says %v on %v, but Examine says:\n%s", r.Outcome, r.Node, x.Explain())
	}
	return r
}

func askGang(t *testing.T, e preemption.Evaluator, c *preemption.Cluster, g *preemption.Gang,
	planner preemption.Planner) *preemption.GangResult {
	t.Helper()
	r, err := e.PreemptGroup(fixture.Strict(t), c, g, planner)
	if err != nil {
		t.Fatal(err)
	}
	if err := preemptiontest.CheckGang(c, r, preemptiontest.Settings{Evaluator: e}); err != nil {
		t.Errorf("%T: %v", planner, err)
	}
	return r
}

// askPlanners asks both planners about a gang.
func askPlanners(t *testing.T, e preemption.Evaluator, c *preemption.Cluster, g *preemption.Gang) (answers []answer) {
	t.Helper()
	for _, planner := range bothPlanners {
		r := askGang(t, e, c, g, planner)
		answers = append(answers, answer{fmt.Sprintf("%T", planner), r.Outcome, names(r.Delete)})
	}
	return answers
}

// askEveryWay asks about a pod under both policies for victims, and as a gang of one.
func askEveryWay(t *testing.T, e preemption.Evaluator, c *preemption.Cluster, p *preemption.Pod) []answer {
	t.Helper()
	answers := askPlanners(t, e, c, &preemption.Gang{Name: p.Name, Priority: p.Priority, Members: list(p)})
	for _, e.Victims = range list(preemption.VictimsReprieve, preemption.VictimsBest) {
		r := askPod(t, e, c, p)
		answers = append(answers, answer{e.Victims.String(), r.Outcome, names(r.Delete)})
	}
	return answers
}

// times repeats a prefix for wantDeleted.
func times(n int, prefix string) []string { return slices.Repeat([]string{prefix}, n) }

// nodesOf returns the node of each member, and a hyphen for a member that has none.
func nodesOf(assignments []preemption.Assignment) string {
	var all []string
	for _, a := range assignments {
		if a.Node == nil {
			all = append(all, "-")
		} else {
			all = append(all, a.Node.Name)
		}
	}
	return strings.Join(all, " ")
}

func want[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

var byDefault preemption.Evaluator
