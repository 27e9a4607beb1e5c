package plugin

import (
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
)

// With fewer updates, a refusal would hide the event that a later filter needs. With more, kube-scheduler would look at all
// pending pods for an update that it otherwise ignores.
func TestThePluginWatchesTheSameUpdatesOfNodesAsTheDefaultFilters(t *testing.T) {
	profile := defaultProfile(t)
	args := &runtime.Unknown{Raw: []byte("{waitForTerminating: 1m}")}
	profile.PluginConfig = append(profile.PluginConfig, config.PluginConfig{Name: Name, Args: args})
	var own, others fwk.ActionType
	for _, plugin := range frameworkOf(t, profile, New(Name)).EnqueueExtensions() {
		if plugin.Name() == Name {
			own = watchedUpdatesOfNodes(t, plugin)
		} else {
			others |= watchedUpdatesOfNodes(t, plugin)
		}
	}
	if own != others || own == 0 {
		t.Errorf("the plugin watches the updates %b, and the default filters %b", own, others)
	}
}

func watchedUpdatesOfNodes(t *testing.T, plugin fwk.EnqueueExtensions) (updates fwk.ActionType) {
	events, err := plugin.EventsToRegister(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range events {
		if e.Event.Resource == fwk.Node {
			updates |= e.Event.ActionType & fwk.Update
		}
	}
	return updates
}
