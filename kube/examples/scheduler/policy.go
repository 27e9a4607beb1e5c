package main

import (
	"cmp"
	"slices"
	"time"

	"example.com/preemption"
	"example.com/preemption/kube/stable"
)

func newEvaluator() *preemption.Evaluator {
	return &preemption.Evaluator{
		Filters: append(preemption.DefaultFilters(), reservedNodes),
		Orders:  []preemption.Order{preemption.LowestHighestPriority, preemption.FewestPods, fewestUnowned},
		Budgets: preemption.BudgetsRespected,
		Eligible: func(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
			return !slices.ContainsFunc(v.Pods, stuck)
		},
	}
}

// stuck reports a pod whose grace period is long over. Waiting for a terminating victim costs
// nothing, so preemptors would choose it again and again.
func stuck(pod *preemption.Pod) bool {
	graceEnds := stable.PodOf(pod).DeletionTimestamp
	return graceEnds != nil && time.Since(graceEnds.Time) > 2*time.Minute
}

// reservedNodes keeps a node with this label for the namespace that the label names.
var reservedNodes = preemption.NodeFilter("Reserved", func(pod *preemption.Pod, node *preemption.Node) preemption.Status {
	if namespace, ok := node.Labels["example.com/reserved-for"]; ok && namespace != pod.Namespace {
		return preemption.Status{Code: preemption.Unresolvable, Reasons: []string{"node(s) were reserved"}}
	}
	return preemption.Status{}
})

// fewestUnowned prefers victims that a controller will replace.
var fewestUnowned = preemption.Order{
	Name:    "fewest pods without a controller",
	Compare: func(a, b *preemption.Candidate) int { return cmp.Compare(unowned(a), unowned(b)) },
}

func unowned(c *preemption.Candidate) (n int) {
	for _, p := range c.Pods() {
		if p.Owner.Kind == "" {
			n++
		}
	}
	return n
}
