package wholecycle

import (
	"context"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/events"
	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
	"k8s.io/kubernetes/pkg/scheduler/apis/config/latest"
	frameworkruntime "k8s.io/kubernetes/pkg/scheduler/framework/runtime"
)

// newScheduler returns a kube-scheduler that watches the server, but does not run yet. Call stop before the test ends.
func newScheduler(t *testing.T, api *apiServer, ranker zoneRanker) (ctx context.Context, s *scheduler.Scheduler, stop func()) {
	ctx, cancel := context.WithCancel(klog.NewContext(t.Context(), logr.Discard()))
	informers := scheduler.NewInformerFactory(api.client, 0, nil)
	s, err := scheduler.New(ctx, api.client, informers, nil,
		func(string) events.EventRecorderLogger { return &events.FakeRecorder{} },
		scheduler.WithProfiles(steadyProfile(t)),
		scheduler.WithFrameworkOutOfTreeRegistry(registryOf(plainScore{}, ranker)),
		scheduler.WithParallelism(1))
	api.check(err)
	informers.Start(ctx.Done())
	informers.WaitForCacheSync(ctx.Done())
	api.check(s.WaitForHandlersSync(ctx))
	return ctx, s, func() {
		cancel()
		informers.Shutdown()
		time.Sleep(time.Minute) // the scheduler's goroutines have to end before the test does
	}
}

// steadyProfile is the default profile without its chance. It scores all nodes, and only with plainScore.
func steadyProfile(t *testing.T) config.KubeSchedulerProfile {
	defaults, err := latest.Default()
	if err != nil {
		t.Fatal(err)
	}
	profile := defaults.Profiles[0]
	profile.PercentageOfNodesToScore = new(int32(100))
	profile.Plugins.Score = config.PluginSet{
		Disabled: []config.Plugin{{Name: "*"}},
		Enabled:  []config.Plugin{{Name: plainScoreName, Weight: 1}},
	}
	profile.Plugins.MultiPoint.Enabled = append(profile.Plugins.MultiPoint.Enabled, config.Plugin{Name: zoneRankerName})
	return profile
}

func registryOf(plugins ...fwk.Plugin) frameworkruntime.Registry {
	registry := frameworkruntime.Registry{}
	for _, p := range plugins {
		registry[p.Name()] = func(context.Context, runtime.Object, fwk.Handle) (fwk.Plugin, error) { return p, nil }
	}
	return registry
}
