package decide

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	fwk "k8s.io/kube-scheduler/framework"
)

// maxWaitNodes bounds the dry runs of nodeToWaitOn, at the size of kube-scheduler's smallest sample.
const maxWaitNodes = 100

// recheck is how long a pod keeps room without being decided again. Another protection may begin
// meanwhile, and then the room would stay idle for nothing.
const recheck = 30 * time.Second

// keepRoom limits the hold of a preemptor that is nominated while it waits.
func (h *hold) keepRoom(now time.Time) { h.endBy(now.Add(recheck)) }

// nodeToWaitOn returns a node on which only minRunTime keeps the pod from preempting, or "". The pod
// is nominated to it. Otherwise lower pods would take the room that frees up there, each with a new
// run time, for ever.
func (a *attempt) nodeToWaitOn() string {
	ends := a.guard.runTimeEnds
	if len(ends) == 0 || a.pod.Spec.NodeName != "" {
		return ""
	}
	// The pod keeps the room that it has gathered. Else it waits where the run times end first.
	nodes := slices.SortedFunc(maps.Keys(ends), func(x, y string) int { return cmp.Or(ends[x].Compare(ends[y]), cmp.Compare(x, y)) })
	if i := slices.Index(nodes, a.pod.Status.NominatedNodeName); i > 0 {
		nodes[0], nodes[i] = nodes[i], nodes[0]
	}
	later := a.guard.again()
	later.ignoresRunTime = true
	for _, name := range nodes[:min(len(nodes), maxWaitNodes)] {
		if a.dryRunOn(name, later).IsSuccess() {
			return name
		}
	}
	return ""
}

// placementToWaitOn is nodeToWaitOn for a pod group. It returns nil if more than minRunTime is in
// the way.
func (g *guard) placementToWaitOn(ctx context.Context, group fwk.PodGroupInfo, schedule fwk.PodGroupSchedulingFunc) *fwk.PodGroupPostFilterResult {
	if !g.held.rules.Has(RuleMinRunTime) {
		return nil
	}
	later := g.again()
	later.ignoresRunTime = true
	plan, status := later.planGroup(ctx, group, schedule)
	if !status.IsSuccess() {
		return nil
	}
	plan.cancel()
	return plan.placement
}
