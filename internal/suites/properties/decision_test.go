package properties

import (
	"context"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/draw"
	"example.com/preemption/internal/testkit/naive"
	"pgregory.net/rapid"
)

// Whole decisions are the twin's, under every release, both sets of rules and every setting that
// the twin knows.
func TestDecisionProperty(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		s := draw.Case(t)
		e, w := drawEvaluator(t, s)
		want := w.decide()
		x, err := e.Examine(context.Background(), newCluster(t, s.ClusterState), s.Preemptor)
		if want.Outcome == "unhelpful" && len(want.Failed) > 0 {
			if err == nil {
				t.Fatalf("Examine = %v, want the errors of nodes %v", x.Outcome, want.Failed)
			}
			return
		}
		if err != nil {
			t.Fatalf("Examine: %v", err)
		}
		if diff := want.diffFrom(x); diff != "" {
			t.Fatalf("Examine differs from the twin (-want +got):\n%s", diff)
		}
	})
}

// drawEvaluator draws settings, for the evaluator and for the twin.
func drawEvaluator(t *rapid.T, s naive.Case) (*preemption.Evaluator, twin) {
	e := &preemption.Evaluator{Parallelism: draw.Pick(t, "parallelism", 0, 1, 3, 8)}
	if draw.OneIn(t, 3, "protected") {
		// Pods of tier y are spared, and so is everything of which a pod is on n1.
		e.Eligible = func(_ *preemption.Pod, v *preemption.Victim, n *preemption.Node) bool {
			return v.Pods[0].Labels["tier"] != "y" && n.Name != "n1"
		}
	}
	if draw.OneIn(t, 3, "sampled") {
		offset := rapid.IntRange(0, 4).Draw(t, "offset")
		e.Sampling = &preemption.Sampling{
			Percent: draw.Pick(t, "percent", 0, 30, 60, 100), Min: rapid.IntRange(1, 3).Draw(t, "min"),
			Offset: func(int) int { return offset },
		}
	}
	if draw.OneIn(t, 4, "statuses known") {
		e.Statuses = func(n *preemption.Node) (preemption.Status, bool) {
			return preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"known"}}, n.Name != "n1"
		}
	}
	return e, twin{Case: s, eligible: e.Eligible, sampling: e.Sampling, statuses: e.Statuses}
}

func newCluster(t rapid.TB, state preemption.ClusterState) *preemption.Cluster {
	t.Helper()
	c, err := preemption.NewCluster(state)
	if err != nil {
		t.Fatalf("NewCluster: %v", err)
	}
	return c
}
