package groupcycle

import (
	"context"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
	"k8s.io/kubernetes/pkg/scheduler/apis/config/latest"
	frameworkruntime "k8s.io/kubernetes/pkg/scheduler/framework/runtime"
)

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
