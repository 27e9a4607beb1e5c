package decide

import (
	"context"
	"fmt"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/klog/v2"
)

// Without Filter nothing keeps a victim's replacement out of the preemptor's domain, so the preemptor would evict that too, and
// so on. Such a replacement refills the room although it leaves the capacity alone, and it may be on another node.

// If the preemptor evicts again at once, its terminating victims often leave the next replacement no room, and it starts. A back-off
// would prevent that. So it is a circle only once replacements have come back more than so often, and for longer than so long.
const (
	mostReturns   = 2
	longestFlurry = 30 * time.Second
)

// returns are the times that replacements have undone a preemptor's room.
type returns struct {
	count int
	first time.Time
}

// goesInCircles is told of a room that a replacement has undone.
func (p *preemptor) goesInCircles(r *room) bool {
	if p.returns.count == 0 {
		p.returns.first = time.Now()
	}
	if !r.undone {
		r.undone = true
		p.returns.count++
	}
	return p.returns.count > mostReturns && time.Since(p.returns.first) > longestFlurry
}

func (d *Decider) backOffInCircle(ctx context.Context, p *preemptor, r *room) {
	klog.FromContext(ctx).Info("The replacements of a preemptor's victims keep it out", "preemptor", klog.KObj(p.turn().pods[0]))
	p.backOff(afterRefill, r.decided, fmt.Sprintf("the replacements of its victims have started where anti-affinity or a topology spread "+
		"makes them victims again. Let a profile schedule them that enables %s under multiPoint, or keep them off these nodes.",
		d.evaluator.PluginName))
}

// conflictingReplacements returns the lower pods that have come to any node since the room's last decision, if their workload has
// lost a victim that the preemptor selects, or that selects the preemptor.
func (d *Decider) conflictingReplacements(p *preemptor, r *room) (pods []*v1.Pod) {
	own := p.turn().pods
	workloads := conflictingWorkloads(own, d.evictedFrom(r))
	if len(workloads) == 0 {
		return nil
	}
	nodes, _ := d.handle.SnapshotSharedLister().NodeInfos().List() // after an error the decision fails too
	now, since := time.Now(), r.decided.Truncate(time.Second)      // as a pod's times are
	for _, pod := range podsOn(nodes...) {
		isNew := !pod.CreationTimestamp.Time.Before(since) || !startOf(pod, now).Before(since)
		isLower := corev1helpers.PodPriority(pod) < corev1helpers.PodPriority(own[0])
		if isNew && isLower && running(pod) && !r.before[pod.Spec.NodeName].Has(pod.UID) && workloads.Has(workloadOf(pod)) {
			pods = append(pods, pod)
		}
	}
	return pods
}

// conflictingWorkloads lets one victim stand for its workload, because a gang may have thousands.
func conflictingWorkloads(own, victims []*v1.Pod) sets.Set[workloadID] {
	samples := map[workloadID]*v1.Pod{}
	for _, victim := range victims {
		samples[workloadOf(victim)] = victim
	}
	workloads := sets.New[workloadID]()
	for workload, victim := range samples {
		if selects := selectedBy(victim); selects != nil && slices.ContainsFunc(own, selects) {
			workloads.Insert(workload)
		}
	}
	for _, pod := range own {
		selects := selectedBy(pod)
		for workload, victim := range samples {
			if selects != nil && selects(victim) {
				workloads.Insert(workload)
			}
		}
	}
	return workloads
}

// startsIn returns a test whether a single pod would start in its room without pods on any nodes.
// Unlike fitsWithout, it always judges spreads.
func (a *attempt) startsIn(r *room) func([]*v1.Pod) bool {
	return func(gone []*v1.Pod) bool {
		return slices.ContainsFunc(r.nodes(), func(node string) bool { return a.fitsOnWithout(a.cycle, node, gone) })
	}
}
