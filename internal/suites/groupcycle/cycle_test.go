// Package groupcycle compares the default gang planner with the recorded answers of kube-scheduler's whole cycle.
// The package internal/testkit/groupcycle has the method and the commands.
package groupcycle

import (
	"fmt"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/groupcycle"
)

const root = "../../../"

func TestTheDefaultPlannerEndsAsKubeSchedulerDoes(t *testing.T) {
	records, err := groupcycle.ReadRecording(root + groupcycle.RecordingFile)
	if err != nil {
		t.Fatal(err)
	}
	agreeing := 0
	for _, r := range records {
		t.Run(fmt.Sprint(r.Seed), func(t *testing.T) {
			w := groupcycle.Generate(r.Seed)
			got := play(t, w, logged(t, defaultPlanner(t)))
			d := deviationOf(r.Seed)
			switch agrees := got.Equal(r.Answer); {
			case agrees && d == nil:
				agreeing++
			case agrees:
				t.Errorf("the answers agree, so remove the seed from the deviation %q", d.row)
			case d == nil:
				t.Errorf("the library ends with %v, but kube-scheduler with %v", got, r.Answer)
			default:
				t.Logf("this is the deviation %q", d.row)
				d.check(t, w, got, r.Answer)
			}
		})
	}
	t.Logf("%d of %d answers agree", agreeing, len(records))
}

// In these worlds the minimum fits, but affinity or a spread keeps kube-scheduler's cycles from making one plan.
func TestTheFirstCycleIsAnAnswerOfItsOwn(t *testing.T) {
	records, err := groupcycle.ReadRecording(root + groupcycle.RecordingFile)
	if err != nil {
		t.Fatal(err)
	}
	recorded := make(map[uint64]groupcycle.Answer)
	for _, r := range records {
		recorded[r.Seed] = r.Answer
	}
	for _, seed := range []uint64{26600219, 26600365, 26600804, 26600809} {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			var results []*preemption.GangResult
			got := play(t, groupcycle.Generate(seed), func(c *preemption.Cluster, g *preemption.Gang) (*preemption.GangResult, error) {
				r, err := defaultPlanner(t)(c, g)
				results = append(results, r)
				return r, err
			})
			if first := results[0]; first.Outcome != preemption.OutcomeFits || first.Exact {
				t.Errorf("want a first answer that fits and is not exact, got:\n%s", first.Explain())
			}
			if want := recorded[seed]; !got.Equal(want) {
				t.Errorf("the library ends with %v, but kube-scheduler with %v", got, want)
			}
		})
	}
}

func play(t *testing.T, w *groupcycle.World, decide groupcycle.Decider) groupcycle.Answer {
	t.Helper()
	answer, err := w.Play(decide)
	if err != nil {
		t.Fatal(err)
	}
	return answer
}

func defaultPlanner(t *testing.T) groupcycle.Decider {
	var evaluator preemption.Evaluator
	return func(c *preemption.Cluster, g *preemption.Gang) (*preemption.GangResult, error) {
		return evaluator.PreemptGroup(t.Context(), c, g, nil)
	}
}

// logged puts each decision into the test's log.
func logged(t *testing.T, decide groupcycle.Decider) groupcycle.Decider {
	return func(c *preemption.Cluster, g *preemption.Gang) (*preemption.GangResult, error) {
		r, err := decide(c, g)
		if err == nil {
			t.Logf("%v: places [%s], of which [%s] are ready, and evicts %v", r.Outcome, places(r.Assignments), places(r.Ready), r.Delete)
		}
		return r, err
	}
}

func places(assignments []preemption.Assignment) string {
	var list []string
	for _, a := range assignments {
		if a.Node != nil {
			list = append(list, a.Pod.Name+":"+a.Node.Name)
		}
	}
	return strings.Join(list, " ")
}
