package plugin

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clienttesting "k8s.io/client-go/testing"
)

// The only node has one low pod, and a lower nominee waits for half of its room. The preemptor needs the other half.
func TestOnlyAnEvictionClearsALowerNomination(t *testing.T) {
	for _, policy := range []string{
		"", "budgets: Respected", "budgets: Respected, violateBudgetsFromPriority: 100, evictInTurn: 5m",
		"minRunTime: 1s", "neverEvict: {matchLabels: {app: web}}", "sparePinned: true",
		"waitForTerminating: 1m", "crossCheck: Full", "nodes: Sample, minCandidateNodesAbsolute: 1",
	} {
		inVirtualTime(t, policy, func(t *testing.T) {
			args, err := parseArgs(&runtime.Unknown{Raw: []byte("{" + policy + "}")})
			if err != nil {
				t.Fatal(err)
			}
			for _, isDeleted := range []bool{true, false} {
				low := pod("low", "n1", 10, 2000, 1)
				low.Status.StartTime = &metav1.Time{Time: time.Now().Add(-time.Hour)}
				if isDeleted {
					low.DeletionTimestamp = &metav1.Time{Time: time.Now().Add(30 * time.Second)}
				}
				s := setup{args: *args, nodes: []*v1.Node{node("n1", 2000)}, pods: []*v1.Pod{low}}
				s.features.EnableAsyncPreemption = true
				b := newPolicyBench(t, s)
				lower := nominatedTo("n1", pod("lower", "", 50, 1000, 0))
				b.fatal(b.client.Tracker().Add(lower))
				b.nominate(lower, "n1")

				api := pod("api", "", 100, 1000, 0)
				b.fatal(b.pods.Add(api))
				_, status, _ := b.postFilter(api) // schedule would change the nominees while the evictions read them
				synctest.Wait()
				cleared := slices.ContainsFunc(b.client.Actions(), func(a clienttesting.Action) bool {
					patch, isPatch := a.(clienttesting.PatchAction)
					return isPatch && patch.GetName() == lower.Name
				})
				if got := b.result.NominatedNodeName; got != "n1" || cleared == isDeleted {
					t.Errorf("low is deleted: %t; api gets %q (%v), and clears the lower nomination: %t", isDeleted, got, status, cleared)
				}
			}
		})
	}
}
