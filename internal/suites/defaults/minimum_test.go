package defaults

import (
	"fmt"
	"slices"
	"testing"

	"example.com/preemption"
)

func unready(p *preemption.Pod) { p.NotReady = true }

// webWithMinimum has two ready pods, which its PDB needs both, and a broken one. Only the broken one has a low priority.
func webWithMinimum(t *testing.T) *preemption.Cluster {
	s := full(pod("web-1", "a", 100, 1, 9, of("web")), pod("web-2", "b", 100, 1, 9, of("web")), pod("broken", "c", 0, 1, 9, of("web"), unready))
	s.DisruptionBudgets = pdb(selecting("web"), 0)
	s.DisruptionBudgets[0].MinAvailable = &preemption.Amount{Value: 2}
	return build(t, s)
}

func wantViolations(t *testing.T, c *preemption.Cluster, violations int) {
	t.Helper()
	if r := decide(t, c, pod("urgent", "", 50, 1, 0)); len(r.Delete) != 1 || r.Violations != violations {
		t.Errorf("it evicts %v with %d violations, want the broken pod with %d", r.Delete, r.Violations, violations)
	}
}

func TestAnUnreadyPodMayGoOnlyWhileTheMinimumIsMet(t *testing.T) {
	c := webWithMinimum(t)
	wantViolations(t, c, 0)
	if listed := c.DisruptionBudgets()[0].Disrupted; !slices.Equal(listed, list("broken")) {
		t.Errorf("the PDB lists %q", listed)
	}
	ready := c.Pod("ns", "web-1")
	check(t, c.UpdatePod(pod("web-1", "a", 100, 1, 9, of("web"), unready)))
	wantViolations(t, c, 1)
	check(t, c.UpdatePod(ready))
	wantViolations(t, c, 0)
}

func TestACloneCountsTheUnreadyPodsOfAPDBForItself(t *testing.T) {
	c := webWithMinimum(t)
	for i := range 200 { // so many that a further change is not merged into the sorted names at once
		check(t, c.AddPod(pod(fmt.Sprint("starting-", i), "a", 100, 0, 0, of("web"), unready)))
	}
	for i := range 4 {
		clone := c.Clone()
		check(t, clone.RemovePod("ns", "broken"))
		check(t, c.RemovePod("ns", fmt.Sprint("starting-", i)))
		if listed := c.DisruptionBudgets()[0].Disrupted; !slices.Contains(listed, "broken") {
			t.Fatal("the PDB no longer lists the pod that only the clone has lost")
		}
	}
}
