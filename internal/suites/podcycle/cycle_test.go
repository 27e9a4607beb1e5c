// Package podcycle compares the decisions for single pods with the recorded attempts of kube-scheduler's whole cycle.
// The package internal/testkit/podcycle has the method and the commands.
package podcycle

import (
	"maps"
	"os"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/podcycle"
	"example.com/preemption/internal/testkit/size"
)

const root = "../../../"

func TestAnEvaluatorFollowsTheWholeCycle(t *testing.T) {
	for name, route := range fixture.BothWays(&preemption.Evaluator{}) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			shown := map[string]int{}
			podcycle.ForEachRecording(t, root, func(t *testing.T, records []podcycle.Record) {
				maps.Copy(shown, podcycle.Compare(t, size.Some(records), route).ByRow)
			})
			t.Run("each deviation occurs", func(t *testing.T) {
				for _, d := range podcycle.Deviations {
					if shown[d.Row] == 0 && !size.Quick() {
						t.Errorf("no attempt shows the deviation %q", d.Row)
					}
				}
			})
		})
	}
}

func TestEachDeviationIsInTheManual(t *testing.T) {
	page, err := os.ReadFile(root + "conformance/README.md")
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(page), "\n## Deviations\n")
	for _, d := range podcycle.Deviations {
		if !strings.Contains(table, "\n| "+d.Row+" |") {
			t.Errorf("the table of deviations in conformance/README.md has no row %q", d.Row)
		}
	}
}
