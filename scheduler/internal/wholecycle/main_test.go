package wholecycle

import (
	"flag"
	"os"
	"os/signal"
	"syscall"
	"testing"

	"github.com/go-logr/logr"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apimachinery/pkg/watch"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	featuregatetesting "k8s.io/component-base/featuregate/testing"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/features"
)

const root = "../../../"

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

func enablePodGroups(t *testing.T) {
	featuregatetesting.SetFeatureGateDuringTest(t, utilfeature.DefaultFeatureGate, features.GenericWorkload, true)
}
