package decide

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"
	fwk "k8s.io/kube-scheduler/framework"

	"example.com/preemption/kube/stable/ledger"
)

// A cause is a reason to back off. Its delay doubles each time, up to the longest.
type cause struct{ first, longest time.Duration }

var (
	// afterRefusal gives informers the time to catch up. The delays are the scheduling queue's.
	afterRefusal = cause{time.Second, 10 * time.Second}
	// afterRoomTaken is long, because each attempt costs evictions and is likely to end the same way.
	afterRoomTaken = cause{10 * time.Second, 5 * time.Minute}
)

// backoffs keep pending pods from evicting again too soon.
type backoffs struct {
	mu   sync.Mutex
	pods map[types.UID]*backoff
}

type backoff struct {
	pod     *v1.Pod
	delays  map[cause]time.Duration // the last of each
	until   time.Time
	message string

	// The node on which the pod preempted last, and the pods that were on it then.
	node   string
	before sets.Set[types.UID]
}

func (b *backoffs) of(pod *v1.Pod) *backoff {
	if b.pods[pod.UID] == nil {
		b.pods[pod.UID] = &backoff{pod: pod, delays: map[cause]time.Duration{}}
	}
	return b.pods[pod.UID]
}

// start makes the pods back off. The message is for their events.
func (b *backoffs) start(pods []*v1.Pod, c cause, message string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, pod := range pods {
		x := b.of(pod)
		x.delays[c] = min(max(2*x.delays[c], c.first), c.longest)
		x.until, x.message = time.Now().Add(x.delays[c]), fmt.Sprintf("backing off for %v because %s", x.delays[c], message)
		x.node, x.before = "", nil
	}
}

// active returns the hold and the status of pods of which one backs off; the status is nil if none
// does.
func (b *backoffs) active(pods ...*v1.Pod) (h hold, status *fwk.Status) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, pod := range pods {
		if x := b.pods[pod.UID]; x != nil && time.Now().Before(x.until) {
			h.add(RuleBackoff, x.until)
			return h, fwk.NewStatus(fwk.Unschedulable, x.message)
		}
	}
	return h, nil
}

func (b *backoffs) prune(waiting func(*v1.Pod) bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	maps.DeleteFunc(b.pods, func(_ types.UID, x *backoff) bool { return !waiting(x.pod) })
}

// madeRoom takes note that a pod has preempted on a node.
func (d *Decider) madeRoom(pod *v1.Pod, node string) {
	if d.evictions.ledger == nil || d.policy.Shadow { // without Enforce nothing would end a back-off
		return
	}
	info, err := d.handle.SnapshotSharedLister().NodeInfos().Get(node)
	if err != nil {
		return
	}
	d.backoffs.mu.Lock()
	defer d.backoffs.mu.Unlock()
	x := d.backoffs.of(pod)
	// A group that only waits counts as preempting again, and a taker may have come meanwhile.
	if x.node == node && x.victimsLeaving(info) {
		return
	}
	x.node, x.before = node, sets.New[types.UID]()
	for _, p := range info.GetPods() {
		x.before.Insert(p.GetPod().UID)
	}
}

// checkRoom starts a back-off if another scheduler has taken the room that any of the pods made.
func (d *Decider) checkRoom(pods ...*v1.Pod) {
	for _, pod := range pods {
		if taker := d.roomTaker(pod); taker != nil {
			d.policy.Reports.roomTaken()
			d.backoffs.start(pods, afterRoomTaken, fmt.Sprintf("a pod of scheduler %s has taken the room that was made on node %s.", taker.Spec.SchedulerName, taker.Spec.NodeName))
			return
		}
	}
}

// roomTaker returns a pod that ignored the pod's nomination, once the victims are gone, or nil. One
// of the same or a higher priority would have got the room from any scheduler.
func (d *Decider) roomTaker(pod *v1.Pod) *v1.Pod {
	d.backoffs.mu.Lock()
	defer d.backoffs.mu.Unlock()
	x := d.backoffs.pods[pod.UID]
	if x == nil || x.node == "" {
		return nil
	}
	info, err := d.handle.SnapshotSharedLister().NodeInfos().Get(x.node)
	if err != nil || x.victimsLeaving(info) {
		return nil
	}
	for _, p := range info.GetPods() {
		other := p.GetPod()
		if !x.before.Has(other.UID) && other.Spec.SchedulerName != pod.Spec.SchedulerName && corev1helpers.PodPriority(other) < corev1helpers.PodPriority(pod) {
			return other
		}
	}
	return nil
}

func (x *backoff) victimsLeaving(node fwk.NodeInfo) bool {
	return slices.ContainsFunc(node.GetPods(), func(p fwk.PodInfo) bool { return x.before.Has(p.GetPod().UID) && ledger.Preempted(p.GetPod()) })
}
