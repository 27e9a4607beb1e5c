package decide

import (
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"
	fwk "k8s.io/kube-scheduler/framework"

	"example.com/preemption/kube/stable/ledger"
)

// A round can stop halfway, and the process that began it can end. So an attempt never assumes that
// the last round was complete. It reads from the cluster how far the preemption has come.

// A progress is how far preemption has come on the nodes that a preemptor is nominated to.
type progress struct {
	leaving []*v1.Pod // the pods that need no eviction to get out of the way
	evicted bool      // a preemption has evicted one of them
	charged bool      // a PDB has been charged for a pod there, whose eviction was then cut off
}

// begun reports whether going to another node would waste something.
func (p progress) begun() bool { return p.evicted || p.charged }

// progressOn reads the snapshot. That may not show the latest evictions yet, so the scheduler's
// memory of them counts too.
func (g *guard) progressOn(t turn, nodes ...string) (p progress) {
	// Evicting these would not help, since their scheduler sends more. checkRoom deals with them.
	takers, _ := g.d.newcomers(t.preemptor)
	for _, name := range slices.Compact(slices.Sorted(slices.Values(nodes))) {
		node, err := g.d.handle.SnapshotSharedLister().NodeInfos().Get(name)
		if err != nil {
			continue
		}
		for _, info := range node.GetPods() {
			pod := info.GetPod()
			own := t.round != nil && t.round.lost(pod)
			switch {
			case !own && corev1helpers.PodPriority(pod) >= g.priority:
			case own || g.d.siblings.requests.evicted(pod) || !running(pod) && ledger.Preempted(pod):
				p.leaving, p.evicted = append(p.leaving, pod), true
			case !running(pod) || slices.Contains(takers, pod):
				p.leaving = append(p.leaving, pod)
			case grantedTo(pod, matching(g.budgets, pod)):
				p.charged = true
			}
		}
	}
	return p
}

func grantedTo(pod *v1.Pod, budgets []*ledger.Budget) bool {
	return slices.ContainsFunc(budgets, func(b *ledger.Budget) bool { return b.GrantedTo(pod) })
}

// nominatedNode returns the node that a pod is nominated to, or "". A pod that is resized has its node
// without a nomination.
func (t turn) nominatedNode(pod *v1.Pod) string {
	if pod.Spec.NodeName != "" {
		return pod.Spec.NodeName
	}
	// The pod's status may not show the nomination of the last round yet.
	if r := t.round; r != nil && r.guard != nil {
		isPod := func(p fwk.PodInfo) bool { return p.GetPod().UID == pod.UID }
		if node := r.nodeFor(pod); slices.ContainsFunc(r.d.handle.NominatedPodsForNode(node), isPod) {
			return node
		}
	}
	return pod.Status.NominatedNodeName
}

// evicting reports whether the preemptor's round is still under way.
func (t turn) evicting() bool { return t.round != nil && t.round.running.Load() }

// standing returns the node on which the pod's preemption has begun, or "". If the pod needs no further
// eviction there, it only has to wait.
func (a *attempt) standing() (node string, waits bool) {
	if a.turn.evicting() {
		return a.turn.round.node, true
	}
	node = a.turn.nominatedNode(a.pod)
	if node == "" || a.statuses.Get(node).Code() != fwk.Unschedulable {
		return "", false
	}
	p := a.guard.progressOn(a.turn, node)
	if !p.begun() {
		return "", false
	}
	return node, p.evicted && a.fitsWithout(p.leaving)
}

// resume decides on the node where the preemption has begun, and on no other. Another node may look
// better by now, for example because the victims' replacements have just started there.
func (a *attempt) resume() (*fwk.PostFilterResult, *fwk.Status) {
	here := *a
	here.statuses, here.only, here.guard = narrowed{a.statuses, a.begunOn}, a.begunOn, a.guard.again()
	result, status := here.preempt()
	if status.IsRejected() {
		a.awaitsBudget = here.guard.held.rules.Has(RuleBudgets)
	} else {
		a.decision, a.guard = here.decision, here.guard
	}
	return result, status
}

// nominations returns the placement that keeps a group's nominations as they are.
func (t turn) nominations() *fwk.PodGroupPostFilterResult {
	kept := map[types.NamespacedName]*fwk.NominatingInfo{}
	for _, pod := range t.pods {
		node := t.nominatedNode(pod)
		kept[nameOf(pod)] = &fwk.NominatingInfo{NominatingMode: fwk.ModeOverride, NominatedNodeName: node}
	}
	return &fwk.PodGroupPostFilterResult{NominatingInfos: kept}
}

func nameOf(pod *v1.Pod) types.NamespacedName {
	return types.NamespacedName{Namespace: pod.Namespace, Name: pod.Name}
}

// withoutNomination hides a pod's nomination from kube-scheduler and the library. They would have the
// pod wait whenever any victim terminates on its node, even if that does not make enough room.
func withoutNomination(pod *v1.Pod) *v1.Pod {
	hidden := *pod
	hidden.Status.NominatedNodeName = ""
	return &hidden
}

// unnominatedGroup is withoutNomination for a pod group.
type unnominatedGroup struct{ fwk.PodGroupInfo }

func (g unnominatedGroup) GetUnscheduledPods() (pods []*v1.Pod) {
	for _, pod := range g.PodGroupInfo.GetUnscheduledPods() {
		pods = append(pods, withoutNomination(pod))
	}
	return pods
}
