package plugin

import (
	"context"
	"slices"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
	"k8s.io/kubernetes/pkg/scheduler/apis/config/latest"
	"k8s.io/kubernetes/pkg/scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/names"
)

// A quarantine is a program with a rule of its own, by which no node takes any pod.
type quarantine struct{ *Plugin }

func (quarantine) Filter(context.Context, fwk.CycleState, *v1.Pod, fwk.NodeInfo) *fwk.Status {
	return fwk.NewStatus(fwk.UnschedulableAndUnresolvable, "the node is in quarantine")
}

func (quarantine) SignPod(context.Context, *v1.Pod) ([]fwk.SignFragment, *fwk.Status) {
	return []fwk.SignFragment{{Key: "quarantine", Value: true}}, nil
}

// defaultProfile is kube-scheduler's, with the plugin in the place of DefaultPreemption. It has no default spread, so that
// pods can be batched.
func defaultProfile(t *testing.T) config.KubeSchedulerProfile {
	defaults, err := latest.Default()
	if err != nil {
		t.Fatal(err)
	}
	profile := defaults.Profiles[0]
	enabled := profile.Plugins.MultiPoint.Enabled
	enabled[slices.Index(enabled, config.Plugin{Name: names.DefaultPreemption})].Name = Name
	for _, c := range profile.PluginConfig {
		if spread, ok := c.Args.(*config.PodTopologySpreadArgs); ok {
			spread.DefaultingType = config.ListDefaulting
		}
	}
	return profile
}

func TestAProgramsOwnFilterAndSignatureRun(t *testing.T) {
	profile := frameworkOf(t, defaultProfile(t), func(ctx context.Context, args runtime.Object, h fwk.Handle) (fwk.Plugin, error) {
		p, err := New(Name)(ctx, args, h)
		if err != nil {
			return nil, err
		}
		return quarantine{p.(*Plugin)}, nil
	})
	p, state, info := pod("new", "", 100, 100, 0), framework.NewCycleState(), framework.NewNodeInfo()
	info.SetNode(node("n1", 1000))
	profile.RunPreFilterPlugins(t.Context(), state, p)
	if status := profile.RunFilterPlugins(t.Context(), state, p, info); !strings.Contains(status.Message(), "quarantine") {
		t.Errorf("the filters %v answer %v, want the program's refusal", profile.ListPlugins().Filter.Enabled, status)
	}
	if signature := string(profile.SignPod(t.Context(), p)); !strings.Contains(signature, "quarantine") {
		t.Errorf("the signature %q lacks the program's part", signature)
	}
}
