package preemption_test

import (
	"cmp"
	"flag"
	"fmt"
	"log"
	"math"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/draw"
	"example.com/preemption/internal/testkit/naive"
	"pgregory.net/rapid"
)

// The cases and the helpers of invariants_test.go.

// TestMain gives rapid a fixed seed and 1,000 cases. Flags on the command line are parsed later, and win.
func TestMain(m *testing.M) {
	for name, value := range map[string]string{"rapid.checks": "1000", "rapid.seed": "1"} {
		if err := flag.Set(name, value); err != nil {
			log.Fatal(err)
		}
	}
	m.Run()
}

var everyPolicy = []preemption.BudgetPolicy{preemption.BudgetsAsUpstream, preemption.BudgetsExact, preemption.BudgetsRespected}

// drawCase draws a cluster of every kind of object, or one that is crowded with groups and PDBs.
func drawCase(t *rapid.T) naive.Case {
	if draw.OneIn(t, 3, "crowded") {
		return draw.Crowded(t)
	}
	return draw.Case(t)
}

// A selection is what SelectVictimsOnNode has selected on one node of a case.
type selection struct {
	naive.Case
	eligible   func(*preemption.Pod, *preemption.Victim, *preemption.Node) bool
	node       *preemption.Node
	victims    []*preemption.Victim
	violations int
	policy     preemption.BudgetPolicy
}

// potentialVictims returns all that the preemptor may evict on the node, the most important first.
func (s selection) potentialVictims() []*preemption.Victim {
	return naive.MostImportantFirst(naive.Filtered(s.VictimsOn(s.node), func(v *preemption.Victim) bool {
		spares := func(n *preemption.Node) bool { return s.eligible != nil && !s.eligible(s.Preemptor, v, n) }
		return v.Priority < s.Preemptor.Priority && !slices.ContainsFunc(v.Nodes, spares)
	}))
}

// podsLeft returns the pods that stay on the node if these victims are evicted.
func (s selection) podsLeft(gone []*preemption.Victim) []*preemption.Pod {
	return naive.Without(s.PodsOn(s.node), podsOf(gone))
}

// checkSelections draws cases, selects the victims on every node, and checks each selection that fits. It
// draws from the given PDB policies, or else from all.
func checkSelections(t *testing.T, check func(*rapid.T, selection), policies ...preemption.BudgetPolicy) {
	if len(policies) == 0 {
		policies = everyPolicy
	}
	cases, evictions := 0, 0
	rapid.Check(t, func(t *rapid.T) {
		cases++
		s, policy := selection{Case: drawCase(t)}, draw.Pick(t, "policy", policies...)
		s.policy = policy
		if draw.OneIn(t, 4, "Eligible") {
			s.eligible = func(_ *preemption.Pod, v *preemption.Victim, n *preemption.Node) bool {
				return v.Pods[0].Labels["tier"] != "y" && n.Name != "n1"
			}
		}
		cluster := newCluster(t, s.ClusterState)
		searches := draw.OneIn(t, 2, "Monotone")
		for _, node := range cluster.Nodes() {
			c := caseOn(t, cluster, s.Preemptor, node)
			c.BudgetPolicy, c.Eligible, c.Monotone = policy, s.eligible, searches
			selected := selectOn(t, c)
			if selected.Status.Fits() {
				s.node, s.victims, s.violations = node, selected.Victims, selected.Violations
				evictions += len(s.victims)
				check(t, s)
			}
		}
	})
	if !t.Failed() && evictions < cases/10 {
		t.Errorf("%d cases have only %d victims, which is too few to show anything", cases, evictions)
	}
}

// drawWithCustomGroups draws a case whose groups may be custom ones. Such a group raises the priority of its
// pods and nominees, and a preemptor spares its own group.
func drawWithCustomGroups(t *rapid.T) naive.Case {
	c := drawCase(t)
	c.CustomGroups = draw.OneIn(t, 2, "custom groups")
	c.Preemptor.Group = draw.Pick(t, "the preemptor's group", "", "g0")
	if c.CustomGroups {
		c.PodGroups = nil
		for _, name := range []string{"g0", "g1"} {
			g := draw.PodGroup(t, "team", name)
			g.Priority = draw.Pick[int32](t, "the group's priority", 0, 2, 10)
			c.PodGroups = append(c.PodGroups, g)
		}
	}
	return c
}

func must(t *rapid.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newCluster(t *rapid.T, state preemption.ClusterState) *preemption.Cluster {
	c, err := preemption.NewCluster(state)
	must(t, err)
	return c
}

func caseOn(t *rapid.T, cluster *preemption.Cluster, pod *preemption.Pod, node *preemption.Node) preemption.NodeCase {
	filters, err := preemption.All(preemption.DefaultFilters()...).Prepare(pod, cluster)
	must(t, err)
	c, err := cluster.NodeCase(pod, node, filters)
	must(t, err)
	return c
}

func selectOn(t *rapid.T, c preemption.NodeCase) preemption.Selection {
	s, err := preemption.SelectVictimsOnNode(c)
	must(t, err)
	return s
}

// rivalOf returns a pod that needs the same room as another.
func rivalOf(p *preemption.Pod, name string, priority int32) *preemption.Pod {
	return &preemption.Pod{Namespace: "team", Name: name, UID: name, Priority: priority, Requests: p.Requests}
}

// An effect is what a decision tells its caller to do, and the cluster after its commit.
type effect struct {
	Outcome    preemption.Outcome
	Nomination preemption.Nomination
	InCluster  bool
	Node       *preemption.Node
	Victims    []*preemption.Victim
	Violations int
	Delete     []*preemption.Pod
	Pods       map[string][]*preemption.Pod // by node: the bound pods, then the nominated ones
	PDBs       []*preemption.PodDisruptionBudget
}

func effectOf(r *preemption.Result, after *preemption.Cluster) effect {
	e := effect{
		Outcome: r.Outcome, Nomination: r.Nomination, InCluster: r.PreemptorInCluster, Node: r.Node, Victims: r.Victims, Violations: r.Violations,
		Delete: append([]*preemption.Pod(nil), r.Delete...), Pods: map[string][]*preemption.Pod{}, PDBs: after.DisruptionBudgets(),
	}
	for _, n := range after.Nodes() {
		e.Pods[n.Name] = slices.Concat(after.PodsOn(n), after.NominatedTo(n.Name))
	}
	return e
}

func bind(t *rapid.T, p *preemption.Pod, n *preemption.Node, c *preemption.Cluster) {
	bound := p.Clone()
	bound.NodeName, bound.NominatedNode = n.Name, ""
	if c.Pod(p.Namespace, p.Name) != nil {
		must(t, c.RemovePod(p.Namespace, p.Name))
	}
	must(t, c.AddPod(bound))
}

func removeTerminatingPods(t *rapid.T, clusters ...*preemption.Cluster) {
	for _, c := range clusters {
		for _, n := range c.Nodes() {
			for _, p := range slices.Clone(c.PodsOn(n)) {
				if p.Termination != preemption.NotTerminating {
					must(t, c.RemovePod(p.Namespace, p.Name))
				}
			}
		}
	}
}

func podsOf(victims []*preemption.Victim) []*preemption.Pod {
	return (&preemption.Candidate{Victims: victims}).Pods()
}

// allVictims lists the victims of all nodes, each group once.
func allVictims(c naive.Case) (victims []*preemption.Victim) {
	for _, n := range c.Nodes {
		victims = append(victims, naive.Filtered(c.VictimsOn(n), func(v *preemption.Victim) bool { return v.Nodes[0] == n })...)
	}
	return victims
}

// charged counts the victims' pods whose eviction uses up a PDB.
func charged(c naive.Case, pdb *preemption.PodDisruptionBudget, victims []*preemption.Victim) int {
	return len(naive.Filtered(podsOf(victims), func(p *preemption.Pod) bool {
		return c.Covers(pdb, p) && !slices.Contains(pdb.Disrupted, p.Name)
	}))
}

// A split is the answer of FilterVictimsWithPDBViolation, in a form to compare.
type split struct {
	Violating, Rest []string
	Pods            []int // for each violating victim, how many of its pods violate
}

func (s *split) add(v *preemption.Victim, violatingPods int) {
	if violatingPods == 0 {
		s.Rest = append(s.Rest, v.String())
	} else {
		s.Violating, s.Pods = append(s.Violating, v.String()), append(s.Pods, violatingPods)
	}
}

// checkOverdrawn checks the PDBs that a violation names. Each is named once, covers the victim, and is
// overdrawn by the victims so far.
func checkOverdrawn(t *rapid.T, c naive.Case, soFar []*preemption.Victim, v preemption.Violation) {
	if len(v.Budgets) == 0 {
		t.Fatalf("the violation of %v names no PDB", v.Victim)
	}
	for i, pdb := range v.Budgets {
		covers := charged(c, pdb, []*preemption.Victim{v.Victim}) > 0
		if slices.Contains(v.Budgets[:i], pdb) || !covers || charged(c, pdb, soFar) <= int(pdb.Allowed) {
			t.Fatalf("%v is wrongly said to violate %v, among %v", v.Victim, pdb, v.Budgets)
		}
	}
}

// An outlinedNode lacks CPU and memory. Its candidate, if it has one, frees enough of both.
type outlinedNode struct {
	cpu, memory int64
	pods        []*preemption.Pod
	candidate   *preemption.Candidate
}

func (n outlinedNode) outline(o *preemption.Outline) {
	o.Lacks(n.cpu, n.memory)
	for _, p := range n.pods {
		o.Add(p.Priority, p.Start, p.Requests[preemption.CPU], p.Requests[preemption.Memory])
	}
}

// drawOutlinedNodes draws nodes with many ties, extreme priorities, and amounts whose sums would overflow.
func drawOutlinedNodes(t *rapid.T) []outlinedNode {
	unit := draw.Pick[int64](t, "unit", 1, math.MaxInt64/6)
	amount := func(least, most int64) int64 { return unit * rapid.Int64Range(least, most).Draw(t, "amount") }
	priorities := draw.Pick(t, "priorities", []int32{0}, []int32{1, 2, 3}, []int32{math.MinInt32, -1, 0, math.MaxInt32})
	drawPod := func(name string) *preemption.Pod {
		return &preemption.Pod{Name: name, Priority: draw.Pick(t, "priority", priorities...), Start: draw.Start(t),
			Requests: preemption.Resources{preemption.CPU: amount(0, 4), preemption.Memory: amount(0, 4)}}
	}
	nodes := make([]outlinedNode, 12)
	for i := range nodes {
		n := &nodes[i]
		n.cpu, n.memory = amount(0, 6), amount(-1, 6)
		var evicted []*preemption.Pod
		cpu, memory := n.cpu/unit, n.memory/unit
		for j := range 5 {
			p := drawPod(fmt.Sprint(i, "-", j))
			n.pods = append(n.pods, p)
			if cpu > 0 || memory > 0 {
				evicted = append(evicted, p)
				cpu -= p.Requests[preemption.CPU] / unit
				memory -= p.Requests[preemption.Memory] / unit
			}
		}
		if cpu > 0 || memory > 0 || draw.OneIn(t, 10, "a filter refuses") {
			continue
		}
		if draw.OneIn(t, 10, "a group's member on another node") {
			evicted = append(evicted, drawPod("elsewhere"))
		}
		slices.SortFunc(evicted, func(a, b *preemption.Pod) int { return cmp.Compare(b.Priority, a.Priority) })
		n.candidate = &preemption.Candidate{Victims: []*preemption.Victim{{Pods: evicted}}, Violations: draw.Pick(t, "violations", 0, 0, 0, 0, 1)}
	}
	return nodes
}
