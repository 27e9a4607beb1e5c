package decide

import fwk "k8s.io/kube-scheduler/framework"

// awaitsOthers reports whether the pod is nominated to a node only for pods that somebody else has
// deleted, such as a rollout. Those may take an hour, and the pod has no evictions to lose.
func (a *attempt) awaitsOthers(node string) bool {
	began := a.turn.preemptor.turn().round != a.turn.round
	return a.guard != nil && !began && len(a.guard.progressOn(a.turn, node).evicted) == 0
}

// noteOtherNodes finds the protections whose end may give the pod other victims. Where there are more
// nodes than it looks at, the next decision after recheck finds those victims.
func (a *attempt) noteOtherNodes() {
	if !a.guard.protects() && len(a.guard.passedOver) == 0 {
		return
	}
	// After an error there are no nodes, and that next decision remains.
	nodes, _ := a.statuses.NodesForStatusCode(a.handle.SnapshotSharedLister().NodeInfos(), fwk.Unschedulable)
	for _, node := range nodes[:min(len(nodes), maxWaitNodes)] {
		a.dryRunOn(node.Node().Name, a.guard)
	}
	a.guard.held.endBy(a.guard.now.Add(recheck))
}
