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

// A quarantine is a program's own rule, by which no node takes any pod.
type quarantine struct{}

func (quarantine) Filter(context.Context, fwk.CycleState, *v1.Pod, fwk.NodeInfo) *fwk.Status {
	return fwk.NewStatus(fwk.UnschedulableAndUnresolvable, "the node is in quarantine")
}

func (quarantine) SignPod(context.Context, *v1.Pod) ([]fwk.SignFragment, *fwk.Status) {
	return []fwk.SignFragment{{Key: "quarantine", Value: true}}, nil
}

// These programs could have been written before the Plugin had a Filter.
type (
	rules2 struct{ quarantine }
	rules3 struct{ rules2 }
	rules4 struct{ rules3 }
	rules5 struct{ rules4 }
	rules6 struct{ rules5 }
	rules7 struct{ rules6 }

	ruleAtDepth1 struct {
		*Plugin
		quarantine
	}
	ruleAtDepth2 struct {
		*Plugin
		rules2
	}
	ruleAtDepth3 struct {
		*Plugin
		rules3
	}
	ruleAtDepth4 struct {
		*Plugin
		rules4
	}
	ruleAtDepth7 struct {
		*Plugin
		rules7
	}
)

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

func TestARuleThatIsEmbeddedBesideThePluginRuns(t *testing.T) {
	for name, embed := range map[string]func(*Plugin) fwk.Plugin{
		"depth 1": func(p *Plugin) fwk.Plugin { return &ruleAtDepth1{Plugin: p} },
		"depth 2": func(p *Plugin) fwk.Plugin { return &ruleAtDepth2{Plugin: p} },
		"depth 3": func(p *Plugin) fwk.Plugin { return &ruleAtDepth3{Plugin: p} },
		"depth 4": func(p *Plugin) fwk.Plugin { return &ruleAtDepth4{Plugin: p} },
		"depth 7": func(p *Plugin) fwk.Plugin { return &ruleAtDepth7{Plugin: p} },
	} {
		t.Run(name, func(t *testing.T) {
			profile := frameworkOf(t, defaultProfile(t), func(ctx context.Context, args runtime.Object, h fwk.Handle) (fwk.Plugin, error) {
				p, err := New(Name)(ctx, args, h)
				if err != nil {
					return nil, err
				}
				return embed(p.(*Plugin)), nil
			})
			wantQuarantine(t, profile)
		})
	}
}

// wantQuarantine checks that the profile runs the Filter and SignPod of a quarantine.
func wantQuarantine(t *testing.T, profile framework.Framework) {
	t.Helper()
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
