package simulation

import (
	"context"
	"strconv"
	"strings"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
)

// firstFit takes the place of the score plugins, whose ties kube-scheduler breaks at random. With those the
// totals would vary by more than the limits allow.
type firstFit struct{}

func newFirstFit(context.Context, runtime.Object, fwk.Handle) (fwk.Plugin, error) {
	return firstFit{}, nil
}

func (firstFit) Name() string                         { return "FirstFit" }
func (firstFit) ScoreExtensions() fwk.ScoreExtensions { return nil }

func (firstFit) Score(_ context.Context, _ fwk.CycleState, _ *v1.Pod, n fwk.NodeInfo) (int64, *fwk.Status) {
	i, err := strconv.ParseInt(strings.TrimPrefix(n.Node().Name, "node"), 10, 64)
	return max(0, nodes-i), fwk.AsStatus(err)
}

func useFirstFit(profile *config.KubeSchedulerProfile) {
	profile.Plugins.PreScore = config.PluginSet{Disabled: []config.Plugin{{Name: "*"}}}
	profile.Plugins.Score = config.PluginSet{Disabled: []config.Plugin{{Name: "*"}}, Enabled: []config.Plugin{{Name: firstFit{}.Name()}}}
}
