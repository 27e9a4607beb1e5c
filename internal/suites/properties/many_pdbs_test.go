package properties

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/naive"
	"example.com/preemption/internal/testkit/seed"
	"example.com/preemption/internal/testkit/size"
)

// Only among many PDBs are the pods indexed by label, so the small cases of the invariants do not reach that.
func TestManyPDBsInANamespaceFollowTheDefinition(t *testing.T) {
	violations, pods := 0, 0
	for number := range size.Of(200, 3000) {
		c, victims := manyPDBs(rand.New(rand.NewPCG(seed.Value(), uint64(number))))
		violating, _ := c.Release.FilterVictimsWithPDBViolation(victims, c.DisruptionBudgets)
		got := make([]int, len(victims))
		for _, v := range violating {
			got[slices.Index(victims, v.Victim)] = v.Pods
		}
		if want := c.Violations(victims); !slices.Equal(got, want) {
			t.Fatalf("case %d: the victims have the violations %v, want %v", number, got, want)
		}
		violations += len(violating)
		pods += len(victims)
	}
	if violations < pods/10 || violations > pods*9/10 {
		t.Errorf("%d of %d pods violate a PDB, so the cases show little", violations, pods)
	}
}

// manyPDBs draws labels that may be empty or missing, and selectors of every kind, in two namespaces.
func manyPDBs(r *rand.Rand) (c naive.Case, victims []*preemption.Victim) {
	oneOf := func(words ...string) string { return words[r.IntN(len(words))] }
	key := func() string { return oneOf("app", "tier", "team") }
	value := func() string { return oneOf("", "a", "b", "c", "d", "e") }
	labels := func(most int) map[string]string {
		drawn := map[string]string{}
		for range r.IntN(most + 1) {
			drawn[key()] = value()
		}
		return drawn
	}
	c.AsKubeScheduler = true
	c.Release = preemption.Releases()[r.IntN(len(preemption.Releases()))]
	for i := range 1 + r.IntN(110) {
		p := &preemption.Pod{Namespace: oneOf("shop", "shop", "lab"), Name: fmt.Sprint(i), Labels: labels(6)}
		victims = append(victims, preemption.NewPodVictim(p, nil))
	}
	for i := range 20 + r.IntN(100) {
		s, allowed := &preemption.Selector{MatchLabels: labels(3)}, r.Int32N(4)
		if len(s.MatchLabels) == 0 { // such a PDB may cover most pods
			allowed = r.Int32N(200)
		}
		if r.IntN(3) == 0 {
			operator, values := preemption.SelectorOperator(oneOf("In", "NotIn")), []string{value(), value()}[:1+r.IntN(2)]
			s.MatchExpressions = []preemption.Requirement{{Key: key(), Operator: operator, Values: values}}
		}
		if r.IntN(20) == 0 {
			s = nil
		}
		c.DisruptionBudgets = append(c.DisruptionBudgets, &preemption.PodDisruptionBudget{
			Namespace: oneOf("shop", "lab"), Name: fmt.Sprint(i), Selector: s, Allowed: allowed, Disrupted: []string{fmt.Sprint(i)},
		})
	}
	return c, victims
}
