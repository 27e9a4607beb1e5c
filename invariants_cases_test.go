package preemption_test

import (
	"flag"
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
	eligible func(*preemption.Pod, *preemption.Victim, *preemption.Node) bool
	node     *preemption.Node
	victims  []*preemption.Victim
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
		if draw.OneIn(t, 4, "Eligible") {
			s.eligible = func(_ *preemption.Pod, v *preemption.Victim, n *preemption.Node) bool {
				return v.Pods[0].Labels["tier"] != "y" && n.Name != "n1"
			}
		}
		cluster := newCluster(t, s.ClusterState)
		filters, err := preemption.All(preemption.DefaultFilters()...).Prepare(s.Preemptor, cluster)
		if err != nil {
			t.Fatal(err)
		}
		for _, node := range cluster.Nodes() {
			c, err := cluster.NodeCase(s.Preemptor, node, filters)
			if err != nil {
				t.Fatal(err)
			}
			c.BudgetPolicy, c.Eligible = policy, s.eligible
			selected, err := preemption.SelectVictimsOnNode(c)
			if err != nil {
				t.Fatal(err)
			}
			if selected.Status.Fits() {
				s.node, s.victims = node, selected.Victims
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

// commitHigherPod lets a pod of the highest priority preempt, which may clear the preemptor's nomination.
func commitHigherPod(t *rapid.T, cluster *preemption.Cluster, preemptor *preemption.Pod) {
	higher := &preemption.Pod{Namespace: "team", Name: "higher", UID: "higher", Priority: math.MaxInt32, Requests: preemptor.Requests}
	result, err := new(preemption.Evaluator).Preempt(t.Context(), cluster, higher)
	if err == nil {
		err = cluster.Commit(result)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func newCluster(t *rapid.T, state preemption.ClusterState) *preemption.Cluster {
	c, err := preemption.NewCluster(state)
	if err != nil {
		t.Fatal(err)
	}
	return c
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
