package decide

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	fwk "k8s.io/kube-scheduler/framework"

	"example.com/preemption/internal/waiting"
	"example.com/preemption/kube/stable/ledger"
	"example.com/preemption/scheduler/internal/statustext"
)

// Overdue is how long a pod may outlast its grace period before no preemptor waits for it any more. A
// kubelet needs a few seconds, but a broken node may hold the pod for ever. A finalizer holds no room,
// because the scheduler stops seeing a pod once its kubelet reports that it has ended.
const Overdue = 30 * time.Second

// stuckFrom returns when a terminating pod becomes stuck.
func (d *Decider) stuckFrom(pod *v1.Pod, now time.Time) time.Time {
	return d.deletions.dueAt(pod, now).Add(Overdue)
}

// stuckPods returns the stuck pods by their UIDs.
func (d *Decider) stuckPods(now time.Time) map[types.UID]*v1.Pod {
	stuck := map[types.UID]*v1.Pod{}
	for _, pod := range d.index.terminating() {
		if !now.Before(d.stuckFrom(pod, now)) {
			stuck[pod.UID] = pod
		}
	}
	return stuck
}

// spareHangingNodes takes the running pods as stuck on each node where a victim is stuck, because they may
// not stop either. Only victims of preemption count, so each node gets one try. It reads the snapshot, so
// it may only run in the scheduling cycle.
//
// A critical preemptor, such as a node's network agent, only prefers other nodes, until one of its victims is stuck too.
// A preemptor that has used up its decisions spares all nodes.
func (g *guard) spareHangingNodes(p *preemptor) {
	ownVictim, areUsedUp := g.readDecisions(p.turn().pods)
	isStuck := func(victim *v1.Pod) bool { return g.stuck[victim.UID] != nil }
	p.metStuck = p.metStuck || ownVictim != nil || slices.ContainsFunc(g.d.evictedFrom(p.room), isStuck)
	spare := func(because *v1.Pod, nodes []fwk.NodeInfo) {
		for _, pod := range slices.DeleteFunc(podsOn(nodes...), terminating) {
			g.stuck[pod.UID] = because
		}
	}
	if g.hasStopped = areUsedUp; areUsedUp {
		nodes, _ := g.d.handle.SnapshotSharedLister().NodeInfos().List() // a snapshot does not fail
		spare(ownVictim, nodes)
	} else if g.priority < waiting.CriticalPriority || p.metStuck {
		for node, victim := range g.stuckVictimsByNode() {
			spare(victim, g.d.nodeInfos(node))
		}
	}
}

// mayTryBesideStuck reports whether a preemptor that has found no other victims may evict beside a stuck one. Only that pod
// may be at fault, so the preemptor gets one try, which is over once one of its own victims is stuck too.
func (g *guard) mayTryBesideStuck(p *preemptor) bool {
	return g != nil && g.held.rules.Has(RuleStuck) && !p.metStuck
}

// besideStuck returns a guard that undoes spareHangingNodes.
func (g *guard) besideStuck() *guard {
	bold := g.again()
	bold.stuck = g.d.stuckPods(g.now)
	return bold
}

func (g *guard) stuckVictimsByNode() map[string]*v1.Pod {
	victimOn := map[string]*v1.Pod{}
	for _, pod := range slices.SortedFunc(maps.Values(g.stuck), compareNames) { // each attempt names the same pod
		if ledger.Preempted(pod) {
			victimOn[pod.Spec.NodeName] = pod
		}
	}
	return victimOn
}

func compareNames(a, b *v1.Pod) int {
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
}

// stuckVictim reports whether choosing the victim would only mean waiting for a stuck pod. A member that
// already terminates does not shield the running pods of its group. SpareStuck would take it out of the
// group instead, and kube-scheduler's check accepts only whole groups.
func (g *guard) stuckVictim(pods []*v1.Pod) bool {
	anyRuns := slices.ContainsFunc(pods, running)
	return slices.ContainsFunc(pods, func(pod *v1.Pod) bool { return g.stuck[pod.UID] != nil && running(pod) == anyRuns })
}

// stuckAround returns the stuck pods because of which any of these pods is not expected to stop.
func (g *guard) stuckAround(pods []*v1.Pod) (stuck []*v1.Pod) {
	for _, pod := range pods {
		if reason := g.stuck[pod.UID]; reason != nil {
			stuck = append(stuck, reason)
		}
	}
	return stuck
}

// stuckReason names one of the stuck pods for the preemptor's event, or only its node if all are in other
// namespaces.
func (g *guard) stuckReason(h hold) string {
	reason := statustext.Stuck
	if g.hasStopped {
		reason = statustext.StuckTooOften
	}
	pods := slices.SortedFunc(maps.Keys(h.stuck), compareNames)
	if len(pods) == 0 {
		return reason
	}
	if i := slices.IndexFunc(pods, func(pod *v1.Pod) bool { return pod.Namespace == g.namespace }); i >= 0 {
		return fmt.Sprintf("%s (%s on node %s)", reason, nameOf(pods[i]), pods[i].Spec.NodeName)
	}
	return fmt.Sprintf("%s (a pod of another namespace on node %s)", reason, pods[0].Spec.NodeName)
}

// noteStuck finds out whether stuck pods are what keeps a group from preempting, and returns the status
// that says so if they are.
func (g *guard) noteStuck(ctx context.Context, p *preemptor, group fwk.PodGroupInfo,
	schedule fwk.PodGroupSchedulingFunc, rejected *fwk.Status) *fwk.Status {
	if len(g.stuck) == 0 {
		return rejected
	}
	later := g.again()
	later.stuck = nil
	plan, status := later.planGroup(ctx, p, group, schedule)
	if !status.IsSuccess() {
		return rejected
	}
	plan.cancel()
	g.note(heldByStuck(slices.Collect(maps.Values(g.stuck)))) // the end of any of them may allow a plan
	why := refusal{reasons: g.reasons(heldByStuck(g.stuckAround(plan.victims)))}
	return fwk.NewStatus(fwk.Unschedulable, why.Error())
}
