package wholecycle

import (
	"fmt"
	"testing"
	"testing/synctest"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/groupcycle"
)

const groupRecording = root + groupcycle.RecordingFile

func TestTheGroupRecordingHasTheSchedulersAnswers(t *testing.T) {
	const sampleStride = 25
	enablePodGroups(t)
	if *rewrite {
		recordGroups(t)
	}
	records, err := groupcycle.ReadRecording(groupRecording)
	if err != nil {
		t.Fatal(err)
	}
	for i, r := range records {
		if !*all && i%sampleStride != 0 {
			continue
		}
		t.Run(fmt.Sprint(r.Seed), func(t *testing.T) {
			if got := answerFor(t, r.Seed, zoneRanker{}); !got.Equal(r.Answer) {
				t.Errorf("kube-scheduler ends with %v, but the recording has %v; if the generator or Kubernetes has changed, pass -rewrite",
					got, r.Answer)
			}
		})
	}
}

func recordGroups(t *testing.T) {
	records := make([]groupcycle.Record, groupcycle.Seeds)
	for i := range records {
		seed := groupcycle.FirstSeed + uint64(i)
		records[i] = groupcycle.Record{Seed: seed, Answer: answerFor(t, seed, zoneRanker{})}
	}
	if t.Failed() {
		t.FailNow()
	}
	if err := groupcycle.WriteRecording(groupRecording, records); err != nil {
		t.Fatal(err)
	}
}

func answerFor(t *testing.T, seed uint64, ranker zoneRanker) (answer groupcycle.Answer) {
	synctest.Test(t, func(t *testing.T) { answer = playGroup(t, groupcycle.Generate(seed), ranker) })
	return answer
}

// If a stale minimum is the only cause of a difference, the scheduler has to give the library's answer once its minimum is
// right. See spread_test.go.
func TestAStaleMinimumExplainsTheSpreads(t *testing.T) {
	enablePodGroups(t)
	for _, seed := range groupcycle.StaleSpreads {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			var evaluator preemption.Evaluator
			want, err := groupcycle.Generate(seed).Play(func(c *preemption.Cluster, g *preemption.Gang) (*preemption.GangResult, error) {
				return evaluator.PreemptGroup(t.Context(), c, g, nil)
			})
			if err != nil {
				t.Fatal(err)
			}
			if got := answerFor(t, seed, zoneRanker{fixesMinimum: true}); !got.Equal(want) {
				t.Errorf("with the right minimum kube-scheduler ends with %v, but the library with %v", got, want)
			}
		})
	}
}
