package preemption_test

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/cases"
	"example.com/preemption/internal/testkit/fixture"
)

// TestTenantCases replays cases whose best plans an exhaustive search in another language found:
// those of testdata, or of the file that TENANT_CASES names.
func TestTenantCases(t *testing.T) {
	count, mismatches := replayTenantCases(t, 0)
	for _, err := range mismatches {
		t.Error(err)
	}
	fmt.Printf("tenants: %d cases, %d mismatches\n", count, len(mismatches))
}

// Real clusters are too large to go through all plans. With enough bystanders these are too.
func TestTenantCasesInALargerCluster(t *testing.T) {
	count, mismatches := replayTenantCases(t, 15)
	t.Logf("%d cases, %d mismatches", count, len(mismatches))
	most := 0
	if os.Getenv("TENANT_CASES") != "" {
		most = count / 100 // the search is a heuristic, so other cases may have some
	}
	if len(mismatches) > most {
		t.Error(errors.Join(mismatches...))
	}
}

// replayTenantCases adds so many pods to each case, which request nothing on a node of their own.
func replayTenantCases(t *testing.T, bystanders int) (count int, mismatches []error) {
	all := cases.Read(t, cmp.Or(os.Getenv("TENANT_CASES"), "testdata/tenants-random.jsonl"))
	for _, x := range all {
		for i := range bystanders {
			x.Pods = append(x.Pods, &cases.Pod{Name: fmt.Sprint("bystander-", i), Node: "aside", Spared: true})
		}
		state, e := x.State(), x.Evaluator(preemption.Evaluator{})
		state.Nodes = append(state.Nodes, &preemption.Node{Name: "aside"})
		r, err := e.PreemptGroup(fixture.Strict(t), fixture.NewCluster(t, state), x.Gang(), preemption.BestPlacement{})
		if err != nil {
			t.Fatalf("%s: %v", x.Name, err)
		}
		var victims []string
		for _, p := range r.Delete {
			victims = append(victims, p.Name)
		}
		slices.Sort(victims)
		same := func(best []string) bool { return slices.Equal(victims, slices.Sorted(slices.Values(best))) }
		if planOf(r).placed() != x.Best.Members() || !slices.ContainsFunc(x.Best.Victims, same) || bystanders == 0 && !r.Exact {
			mismatches = append(mismatches, fmt.Errorf("%s: want %d placed by evicting one of %v, and exact; exact is %t:\n%s",
				x.Name, x.Best.Members(), x.Best.Victims, r.Exact, r.Explain()))
		}
	}
	return len(all), mismatches
}
