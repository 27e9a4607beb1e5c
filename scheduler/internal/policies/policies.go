// Package policies has what the project's kube-scheduler and kubectl both need to know about the plugin's policy.
package policies

import (
	"slices"

	"k8s.io/kubernetes/pkg/scheduler/apis/config"

	"example.com/preemption"
	"example.com/preemption/scheduler/decide"
)

// ExcludesUpstream reports whether the scheduler refuses a policy beside DefaultPreemption, which would silently override
// it. That includes the arguments that only spare or postpone evictions.
func ExcludesUpstream(p decide.Policy) bool {
	return p.Budgets == preemption.BudgetsRespected || p.MinRunTime > 0 || p.NeverEvict != nil ||
		p.SparePinned || p.SpareLastReplicas || p.EvictInTurn > 0 || p.WaitForTerminating > 0 || p.CountNominees || p.PreemptionDelay > 0
}

// RunsAt reports whether a plugin runs at an extension point that it implements.
func RunsAt(all *config.Plugins, point config.PluginSet, name string) bool {
	has := func(list []config.Plugin) bool {
		return slices.ContainsFunc(list, func(p config.Plugin) bool { return p.Name == name || p.Name == "*" })
	}
	return has(point.Enabled) || has(all.MultiPoint.Enabled) && !has(point.Disabled)
}
