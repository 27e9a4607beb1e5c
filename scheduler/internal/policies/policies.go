// Package policies has what the project's kube-scheduler and kubectl both need to know about the plugin's policy.
package policies

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
	"sigs.k8s.io/yaml"

	"example.com/preemption"
	"example.com/preemption/scheduler/plugin"
)

// ArgsOf reads the plugin's arguments as they are written, once [plugin.PolicyOf] has validated them. It uses the plugin's
// decoder, which takes a bare 0 or true for a string.
func ArgsOf(raw runtime.Object) (args plugin.Args, err error) {
	if encoded, ok := raw.(*runtime.Unknown); ok {
		err = yaml.Unmarshal(encoded.Raw, &args)
	}
	return args, err
}

// ExcludesUpstream reports whether the scheduler refuses arguments beside DefaultPreemption, which would silently override
// them. That includes those that only spare or postpone evictions. What the plugin does unasked is no reason to refuse.
func ExcludesUpstream(raw runtime.Object) bool {
	p, err := plugin.PolicyOf(raw)
	written, _ := ArgsOf(raw)
	if err != nil || written.Shadow {
		return false
	}
	return p.Budgets == preemption.BudgetsRespected || p.MinRunTime > 0 || p.NeverEvict != nil || p.SparePinned ||
		p.EvictInTurn > 0 || p.WaitForTerminating > 0 || p.PreemptionDelay > 0 || written.SpareLastReplicas || written.CountNominees
}

// RunsAt reports whether a plugin runs at an extension point that it implements.
func RunsAt(all *config.Plugins, point config.PluginSet, name string) bool {
	has := func(list []config.Plugin) bool {
		return slices.ContainsFunc(list, func(p config.Plugin) bool { return p.Name == name || p.Name == "*" })
	}
	return has(point.Enabled) || has(all.MultiPoint.Enabled) && !has(point.Disabled)
}
