package properties

import (
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/draw"
	"example.com/preemption/internal/testkit/naive"
	"pgregory.net/rapid"
)

// forEachCandidate draws scenarios, examines them, and hands each candidate to f.
func forEachCandidate(t *testing.T, f func(t *rapid.T, w twin, r *preemption.NodeReport)) {
	rapid.Check(t, func(t *rapid.T) {
		s := draw.Case(t)
		e, w := drawEvaluator(t, s)
		x, err := e.Examine(t.Context(), newCluster(t, s.ClusterState), s.Preemptor)
		needDecision(t, e, err)
		for i := range x.Nodes {
			if x.Nodes[i].Candidate != nil {
				f(t, w, &x.Nodes[i])
			}
		}
	})
}

// The violations of a candidate are those of its victims, counted among all that
// were removed at first, the most important charged first. The library's own rules
// charge only the victims.
func TestViolationsProperty(t *testing.T) {
	t.Parallel()
	forEachCandidate(t, func(t *rapid.T, w twin, r *preemption.NodeReport) {
		removed := naive.MostImportantFirst(r.Removed)
		want := 0
		for i, n := range w.Violations(removed) {
			if slices.Contains(r.Candidate.Victims, removed[i]) {
				want += n
			}
		}
		if !w.AsKubeScheduler {
			want = w.exactly(r.Candidate.Victims)
		}
		if r.Candidate.Violations != want {
			t.Fatalf("node %s: %v violate budgets %d times, want %d", r.Node.Name, r.Candidate.Victims, r.Candidate.Violations, want)
		}
	})
}

// Pods that a budget lists as disrupted cost it nothing: with all of them listed
// everywhere nothing violates, whatever is allowed.
func TestDisruptedProperty(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		s := draw.Case(t)
		w := twin{Case: s}
		var victims []*preemption.Victim
		for _, n := range s.Nodes {
			victims = append(victims, w.VictimsOn(n)...)
		}
		var names []string
		for _, p := range s.Pods {
			names = append(names, p.Name)
		}
		for _, b := range s.DisruptionBudgets {
			b.Disrupted, b.Allowed = names, -1
		}
		violating, rest := s.Release.FilterVictimsWithPDBViolation(victims, s.DisruptionBudgets)
		if len(violating) > 0 || len(rest) != len(victims) {
			t.Fatalf("violating = %v, want none", violating)
		}
	})
}
