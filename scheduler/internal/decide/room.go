package decide

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"
)

// A room is the capacity that a preemptor frees on some nodes. Other pods may refill it, often the
// victims' replacements. Evicting those is no progress, so the preemptor backs off first.
type room struct {
	before  map[string]sets.Set[types.UID] // the nodes, with the pods that were on them at the last decision
	victims map[types.UID]*v1.Pod          // those evicted so far, and those of the last decision
	decided time.Time
	lapsed  bool // the preemptor has been without its nomination since
	undone  bool // a victim's replacement has come to conflict with the preemptor
}

func (r *room) nodes() []string { return slices.Collect(maps.Keys(r.before)) }

func (r *room) hasAny(nodes []string) bool {
	return r != nil && slices.ContainsFunc(nodes, func(name string) bool { return r.before[name] != nil })
}

// noteNominations is told the preemptor's nominated nodes at each attempt. The nomination cannot come
// back without an attempt, so no lapse is missed.
func (r *room) noteNominations(nodes []string) {
	if r == nil {
		return
	}
	for name := range r.before {
		r.lapsed = r.lapsed || !slices.Contains(nodes, name)
	}
}

// evictedFrom returns the victims of a room that are terminating or gone.
func (d *Decider) evictedFrom(r *room) []*v1.Pod {
	if r == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Collect(maps.Values(r.victims)), func(victim *v1.Pod) bool {
		pod := d.latest(victim)
		return pod != nil && running(pod) && !d.siblings.requests.evicted(pod)
	})
}

// nodeInfos returns those of the nodes that the snapshot has, each once.
func (d *Decider) nodeInfos(names ...string) (nodes []fwk.NodeInfo) {
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		if node, err := d.handle.SnapshotSharedLister().NodeInfos().Get(name); err == nil {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

func podsOn(nodes ...fwk.NodeInfo) (pods []*v1.Pod) {
	for _, node := range nodes {
		for _, info := range node.GetPods() {
			pods = append(pods, info.GetPod())
		}
	}
	return pods
}

// makeRoom takes note of a round that begins.
func (r *round) makeRoom() {
	p, nodes := r.owner, r.nodes()
	made := &room{before: map[string]sets.Set[types.UID]{}, victims: map[types.UID]*v1.Pod{}, decided: time.Now()}
	for _, node := range r.d.nodeInfos(nodes...) {
		made.before[node.Node().Name] = sets.New(uidsOf(slices.Concat(podsOn(node), r.guard.gone))...)
	}
	victims := slices.Concat(r.victims, r.planned)
	if earlier := r.d.evictedFrom(p.room); p.room.hasAny(nodes) {
		victims = slices.Concat(earlier, victims)
	} else if len(earlier) > 0 {
		p.abandoned = p.room
	}
	for _, victim := range victims {
		made.victims[victim.UID] = victim
	}
	p.room = made
	r.d.noteCleared(p, nodes)
}

// checkRoom starts a back-off if the room was made in vain. It returns the status of the preemptor's back-off, whatever its
// cause, or nil if there is none. fitsWithout is given only pods on the room's nodes, and startsWithout any pods.
func (d *Decider) checkRoom(ctx context.Context, p *preemptor, r *room, fitsWithout, startsWithout func([]*v1.Pod) bool) *fwk.Status {
	if status, _ := p.backingOff(); status != nil || len(d.evictedFrom(r)) == 0 { // or nothing has been wasted
		return status
	}
	if newcomers := d.newcomers(p, r); d.refilledBy(newcomers, r, fitsWithout) {
		d.backOffAfterRefill(ctx, p, r, newcomers)
	} else if d.refilledBy(d.conflictingReplacements(p, r), r, startsWithout) && p.goesInCircles(r) {
		d.backOffInCircle(ctx, p, r)
	} else {
		return nil
	}
	p.room, p.abandoned = nil, nil
	status, _ := p.backingOff()
	return status
}

// refilledBy reports whether the preemptor would fit without its victims and the newcomers, and would not without its victims alone.
func (d *Decider) refilledBy(newcomers []*v1.Pod, r *room, fitsWithout func([]*v1.Pod) bool) bool {
	if len(newcomers) == 0 {
		return false
	}
	victims := slices.DeleteFunc(podsOn(d.nodeInfos(r.nodes()...)...), func(pod *v1.Pod) bool {
		return r.victims[pod.UID] == nil && running(pod) || slices.Contains(newcomers, pod)
	})
	return fitsWithout(slices.Concat(victims, newcomers)) && (len(victims) == 0 || !fitsWithout(victims))
}

func (d *Decider) backOffAfterRefill(ctx context.Context, p *preemptor, r *room, newcomers []*v1.Pod) {
	own := p.turn().pods[0]
	if i := slices.IndexFunc(newcomers, func(pod *v1.Pod) bool { return d.foreign(pod, own) }); i >= 0 {
		taker := newcomers[i]
		d.refills.note(refill{node: taker.Spec.NodeName})
		d.policy.Reports.roomTaken()
		klog.FromContext(ctx).Info("Another scheduler has taken a preemptor's room", "pod", klog.KObj(taker))
		p.backOff(afterRoomTaken, time.Now(), fmt.Sprintf("a pod of scheduler %s has taken the room that was made on node %s. "+
			"Let one scheduler place all pods on that node, or add capacity.", taker.Spec.SchedulerName, taker.Spec.NodeName))
		return
	}
	klog.FromContext(ctx).Info("A preemptor's room has been refilled", "preemptor", klog.KObj(own), "pod", klog.KObj(newcomers[0]))
	p.backOff(afterRefill, r.decided, fmt.Sprintf("new pods have refilled node %s after its evictions there were interrupted. "+
		"Look in the scheduler's log for what stops them, such as a webhook, or add capacity.", newcomers[0].Spec.NodeName))
}

// newcomers returns the lower pods that have come to a room without regard for the preemptor. That is,
// another scheduler has placed them, or the nomination had lapsed. A pod of the same or a higher priority
// would have got the room from any scheduler.
func (d *Decider) newcomers(p *preemptor, r *room) (pods []*v1.Pod) {
	if r == nil {
		return nil
	}
	own := p.turn().pods[0]
	for _, pod := range podsOn(d.nodeInfos(r.nodes()...)...) {
		isNew := !r.before[pod.Spec.NodeName].Has(pod.UID)
		if isNew && (r.lapsed || d.foreign(pod, own)) && corev1helpers.PodPriority(pod) < corev1helpers.PodPriority(own) {
			pods = append(pods, pod)
		}
	}
	return pods
}

// foreign reports whether a pod is placed by a scheduler that ignores the preemptor's nomination.
func (d *Decider) foreign(pod, preemptor *v1.Pod) bool {
	return pod.Spec.SchedulerName != preemptor.Spec.SchedulerName && !d.siblings.serve(pod.Spec.SchedulerName)
}
