// Package policies has what the project's kube-scheduler and kubectl both need to know about the plugin's policy.
package policies

import (
	"example.com/preemption"
	"example.com/preemption/scheduler/decide"
)

// ExcludesUpstream reports whether the scheduler refuses a policy beside DefaultPreemption, which would silently override
// it. That includes the arguments that only spare or postpone evictions.
func ExcludesUpstream(p decide.Policy) bool {
	return p.Budgets == preemption.BudgetsRespected || p.MinRunTime > 0 || p.NeverEvict != nil ||
		p.SparePinned || p.SpareLastReplicas || p.EvictInTurn > 0 || p.WaitForTerminating > 0 || p.CountNominees || p.PreemptionDelay > 0
}
