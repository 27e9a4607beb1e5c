package groupcycle

import (
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/go-logr/logr"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apimachinery/pkg/watch"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	featuregatetesting "k8s.io/component-base/featuregate/testing"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/features"

	"example.com/preemption/internal/testkit/groupcycle"
)

const recording = "../../../" + groupcycle.RecordingFile

var (
	rewrite = flag.Bool("rewrite", false, "record the answers of all seeds again")
	all     = flag.Bool("all", false, "check the answers of all seeds, and not only a sample")
)

func TestMain(m *testing.M) {
	// The first call starts a goroutine that never ends, so the scheduler must not make it in virtual time.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGUSR2)
	// One of the handlers sleeps until just after the last error, which may be by another world's clock.
	utilruntime.ErrorHandlers = nil
	watch.DefaultChanSize = 4096 // all pods of a world are created at once
	klog.SetLogger(logr.Discard())
	os.Exit(m.Run())
}

func TestTheRecordingHasTheSchedulersAnswers(t *testing.T) {
	const sampleStride = 25
	enablePodGroups(t)
	if *rewrite {
		recordAgain(t)
	}
	records, err := groupcycle.ReadRecording(recording)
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

func enablePodGroups(t *testing.T) {
	featuregatetesting.SetFeatureGateDuringTest(t, utilfeature.DefaultFeatureGate, features.GenericWorkload, true)
}

func recordAgain(t *testing.T) {
	records := make([]groupcycle.Record, groupcycle.Seeds)
	for i := range records {
		seed := groupcycle.FirstSeed + uint64(i)
		records[i] = groupcycle.Record{Seed: seed, Answer: answerFor(t, seed, zoneRanker{})}
	}
	if t.Failed() {
		t.FailNow()
	}
	if err := groupcycle.WriteRecording(recording, records); err != nil {
		t.Fatal(err)
	}
}

func answerFor(t *testing.T, seed uint64, ranker zoneRanker) (answer groupcycle.Answer) {
	synctest.Test(t, func(t *testing.T) { answer = play(t, groupcycle.Generate(seed), ranker) })
	return answer
}
