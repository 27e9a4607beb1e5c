// Package dra has what the rest of the module needs to know about the plugin PreemptibleDevices.
package dra

import "context"

// PluginName is what a profile calls the plugin.
const PluginName = "PreemptibleDevices"

// CostlyKey is in a cycle's state if the dry runs of all nodes would stall the scheduler, so that a quicker search has to do.
const CostlyKey = PluginName + "/costly"

type dryRunKey struct{}

// ForDryRuns returns the context in which a preemption runs the filters. A cycle's state could not carry that mark,
// because kube-scheduler makes new states for the dry run of a pod group.
func ForDryRuns(ctx context.Context) context.Context {
	return context.WithValue(ctx, dryRunKey{}, true)
}

// IsDryRun reports whether a context comes from [ForDryRuns].
func IsDryRun(ctx context.Context) bool { return ctx.Value(dryRunKey{}) != nil }
