package combinations

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// These tests are about VictimsBest among queues, where its steps run out.

// pdbLayouts put the pods of earningAClaim under PDBs.
var pdbLayouts = []struct {
	name  string
	apply func(*state)
}{
	{"one PDB each", protectEachApp},
	{"overlapping PDBs", func(s *state) {
		protectEachApp(s)
		all := &preemption.PodDisruptionBudget{Namespace: "apps", Name: "all", Selector: &preemption.Selector{}, Allowed: 3}
		s.DisruptionBudgets = append(s.DisruptionBudgets, all)
	}},
	{"groups", func(s *state) {
		protectEachApp(s)
		for i := 0; i+4 < len(s.Pods); i += 12 {
			g := group(fmt.Sprint("g", i), 0)
			g.Namespace = "apps"
			s.PodGroups = append(s.PodGroups, g)
			inGroup(g.Name, s.Pods[i], s.Pods[i+4])
		}
	}},
}

const claimApps = 40

func protectEachApp(s *state) {
	for app := range claimApps {
		s.DisruptionBudgets = append(s.DisruptionBudgets, appPDB(app, 1))
	}
}

// earningAClaim has full nodes with one pod of lab and three of research each. Lab has taken its parent far over the
// guarantee, which caps its sibling ads too. So the preemptor of ads has to evict many pods of lab before it may evict in research.
func earningAClaim(nodes int) (state, *preemption.Pod) {
	r := rand.New(rand.NewPCG(2, 0))
	s := state{Queues: list(
		queue("ml", justGPUs(int64(nodes)*10/3)), below("ml", queue("ads", justGPUs(1000))), below("ml", queue("lab", nil)),
		queue("research", nil),
	)}
	for i := range nodes {
		name, used := fmt.Sprint("n", i), int64(0)
		for _, team := range list("lab", "research", "research", "research") {
			p := pod(fmt.Sprint("p", len(s.Pods)), team, name, r.Int32N(3), gpus(1+r.Int64N(10)))
			p.Namespace, p.Labels = "apps", map[string]string{"app": fmt.Sprint(r.IntN(claimApps))}
			s.Pods, used = append(s.Pods, p), used+p.Requests[gpu]
		}
		s.Nodes = append(s.Nodes, node(name, gpus(used)))
	}
	return s, pod("urgent", "ads", "", 100, gpus(11))
}

// A step that lists its victims and their PDBs again takes several times as long, and its allocations show that.
func TestPDBsAddNoWorkToAStep(t *testing.T) {
	allocations := func(s state, p *preemption.Pod) float64 {
		c, e := cluster(t, s), atBest
		e.Statuses = onlyOn(s.Nodes[0])
		return testing.AllocsPerRun(1, func() {
			if r, err := e.Preempt(t.Context(), c, p); err != nil || r.Exact || len(r.Delete) == 0 {
				t.Fatalf("want a search that runs out of steps, but got %v, %v", r, err)
			}
		})
	}
	without := allocations(earningAClaim(60))
	for _, layout := range pdbLayouts {
		s, p := earningAClaim(60)
		layout.apply(&s)
		if with := allocations(s, p); with > 10*without {
			t.Errorf("%s: %.0f allocations, and %.0f without PDBs", layout.name, with, without)
		}
	}
}

// The search counts violations in its own way. Among overlapping PDBs, the count depends on the order of the victims.
func TestViolationsAmongQueuesAreThoseOfCountViolations(t *testing.T) {
	byName := func(a, b *preemption.Victim) int { return len(a.Pods[0].Name) - len(b.Pods[0].Name) }
	violating := 0
	for seed := range uint64(60) {
		r := rand.New(rand.NewPCG(seed, 3))
		s, p := earningAClaim(8)
		pdbLayouts[seed%3].apply(&s)
		for _, key := range list("a", "b", "c") {
			selector := &preemption.Selector{MatchLabels: map[string]string{key: "0"}}
			pdb := &preemption.PodDisruptionBudget{Namespace: "apps", Name: key, Selector: selector, Allowed: r.Int32N(4) - 1}
			s.DisruptionBudgets = append(s.DisruptionBudgets, pdb)
			for _, running := range s.Pods {
				running.Labels[key] = fmt.Sprint(r.IntN(2))
			}
		}
		var e preemption.Evaluator
		if seed%2 == 0 {
			e.Compare = byName
		}
		x, err := e.Examine(fixture.Strict(t), cluster(t, s), p)
		if err != nil {
			t.Fatal(err)
		}
		for _, k := range x.Candidates {
			want(t, fmt.Sprint("violations with seed ", seed), k.Violations, preemption.CountViolations(k.Victims, s.DisruptionBudgets))
			violating += min(k.Violations, 1)
		}
	}
	if violating < 200 {
		t.Errorf("only %d candidates violate a PDB", violating)
	}
}

// No pod of lab may go without violating a PDB, so the search begins with the borrowers on the node. It spends all its
// steps on ways to earn the claim to them. The reprieve sees that two pods of lab on the node are enough.
func TestSearchThatIsCutShortIsNoWorseThanTheReprieve(t *testing.T) {
	s, p := earningAClaim(30)
	s.Pods = append(s.Pods, pods(3, "near", "lab", "n0", 5, gpus(4))...)
	s.Nodes[0].Allocatable[gpu] += 12
	for _, running := range s.Pods {
		if running.Queue == "lab" {
			running.Namespace, running.Labels = "apps", map[string]string{"app": "0"}
		}
	}
	s.DisruptionBudgets = list(appPDB(0, 0))
	e := atBest
	e.Statuses = onlyOn(s.Nodes[0])
	r, err := e.Preempt(t.Context(), cluster(t, s), p)
	if err != nil {
		t.Fatal(err)
	}
	if r.Exact || len(r.Delete) != 2 {
		t.Errorf("%v are evicted, exact: %t; want two pods from a search that was cut short", r.Delete, r.Exact)
	}
}

func onlyOn(n *preemption.Node) func(*preemption.Node) (preemption.Status, bool) {
	return func(other *preemption.Node) (preemption.Status, bool) {
		return preemption.Status{Code: preemption.Unresolvable}, other != n
	}
}

func BenchmarkAllStepsBesidePDBs(b *testing.B) {
	for _, layout := range pdbLayouts {
		b.Run(layout.name, func(b *testing.B) {
			plain, p := earningAClaim(60)
			protected, _ := earningAClaim(60)
			layout.apply(&protected)
			compare(b, "x-without", deciding(b, atBest, fixture.NewCluster(b, protected), p), deciding(b, atBest, fixture.NewCluster(b, plain), p))
		})
	}
}
