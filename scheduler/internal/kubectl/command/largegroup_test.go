package command

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"k8s.io/cli-runtime/pkg/genericiooptions"

	"example.com/preemption/internal/testkit/cputime"
	"example.com/preemption/scheduler/internal/kubectl/explain"
	"example.com/preemption/scheduler/internal/kubectl/live"
)

// basicGroupWithDevices has empty nodes with two devices each, and a pending pod for each device.
func basicGroupWithDevices(nodes int) string {
	devices := claimKinds[0]
	docs := []string{basicGroup, devices.class, devices.pods(2 * nodes)}
	for i := range nodes {
		name := fmt.Sprint("a", i)
		docs = append(docs, nodeDoc(name), devices.offer(name, 2))
	}
	return strings.Join(docs, "")
}

// The answer for one pod of a basic group places all of its pods, which can take long.
func TestEachPodOfABasicGroupShowsProgress(t *testing.T) {
	o := newSource(genericiooptions.NewTestIOStreamsDiscard())
	o.files = []string{manifest(t, basicGroupWithDevices(3))}
	s, err := o.situation(t.Context(), live.Question{})
	if err != nil {
		t.Fatal(err)
	}
	var said []string
	s.Progress = func(what string) { said = append(said, what) }
	if _, err := explain.Pod(t.Context(), s, s.Cluster.Pod("default", "train-0"), nil); err != nil {
		t.Fatal(err)
	}
	if len(slices.Compact(said)) < 6 {
		t.Errorf("it says %q, want something new for each of 6 pods", said)
	}
}

// BenchmarkBasicGroupWithDevices explains one of 1,000 pods that all fit on 500 nodes. The time includes reading the dump.
func BenchmarkBasicGroupWithDevices(b *testing.B) {
	dump := []byte(basicGroupWithDevices(500))
	defer cputime.Report(b)()
	for b.Loop() {
		if code, stdout, stderr := run(dump, "explain", "train-0", "-f", "-"); code != ExitYes {
			b.Fatal(stdout, stderr)
		}
	}
}
