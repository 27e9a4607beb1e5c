// Package ownrules lets the scheduler plugin and kubectl decide by the library's own rules in a cluster that has AsKubeScheduler.
//
// kube-scheduler has to confirm and carry out the plugin's decisions, so both have to read groups, PDBs and nodes as it does. The
// choice among the victims is free, and each rule that the library gains for it applies to them too.
package ownrules

import (
	"example.com/preemption"
	"example.com/preemption/internal/unpublished"
)

// Set says whether an evaluator and its later copies decide by the library's own rules, whatever the cluster's mode.
func Set(e *preemption.Evaluator, own bool) { unpublished.Of(e).Set(e, own) }

// WithoutSparing returns a copy of an evaluator that keeps its cheapest answer, even if that evicts a last replica, a pinned pod or more devices.
func WithoutSparing(e preemption.Evaluator) preemption.Evaluator {
	unpublished.Of(&e).StopSparing(&e)
	return e
}

// Outages returns a pod for each outage that evicting some of the cluster's pods would cause, the highest priority first.
func Outages(e *preemption.Evaluator, c *preemption.Cluster, victims []*preemption.Pod) []*preemption.Pod {
	return unpublished.Of(e).Outages(e, c, victims)
}

// Spares reports whether the library would evict the substitutes in the place of the victims, to avoid an outage or to spare a unique
// pod. All are bound pods of the cluster, and the preemptor is nil for a gang. With atAnyPrice, it does not matter how many the
// substitutes are, how high their priorities are, or which PDBs they violate.
func Spares(e *preemption.Evaluator, c *preemption.Cluster, preemptor *preemption.Pod, substitutes, victims []*preemption.Pod, atAnyPrice bool) bool {
	return unpublished.Of(e).Spares(e, c, preemptor, substitutes, victims, atAnyPrice)
}
