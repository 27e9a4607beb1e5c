package decide

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"example.com/preemption"
)

// refillMemory is how long a node is passed over once room has been made there in vain. It outlasts the
// longest back-off.
const refillMemory = 10 * time.Minute

// lastTimes remembers when each event has last happened.
type lastTimes[Event comparable] struct {
	mu sync.Mutex
	at map[Event]time.Time
}

func (l *lastTimes[Event]) note(e Event) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.at == nil {
		l.at = map[Event]time.Time{}
	}
	l.at[e] = time.Now()
}

func (l *lastTimes[Event]) when(e Event) (at time.Time, known bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	at, known = l.at[e]
	return at, known
}

func (l *lastTimes[Event]) forgetOlder(age time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	maps.DeleteFunc(l.at, func(_ Event, at time.Time) bool { return time.Since(at) > age })
}

func (l *lastTimes[Event]) events() []Event {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Collect(maps.Keys(l.at))
}

// A clearing says that room has been made on a node for a pod, or for its pod group.
type clearing struct{ node, preemptor string }

func clearingFor(pod *v1.Pod, node string) clearing {
	if g := pod.Spec.SchedulingGroup; g != nil && g.PodGroupName != nil {
		return clearing{node, pod.Namespace + "/" + *g.PodGroupName}
	}
	return clearing{node, string(pod.UID)}
}

func (d *Decider) noteCleared(p *preemptor, nodes []string) {
	pod := p.turn().pods[0]
	for _, node := range nodes {
		d.cleared.note(clearingFor(pod, node))
	}
}

// A workloadID is the same for a pod and its replacements. Pods without a controller go by their labels.
type workloadID string

func workloadOf(pod *v1.Pod) workloadID {
	if owner := ownerOf(pod); owner != (preemption.Owner{}) {
		return workloadID(fmt.Sprint(pod.Namespace, " ", owner))
	}
	return workloadID(fmt.Sprint(pod.Namespace, " ", labels.Set(pod.Labels)))
}

// A refill says that room has been made on a node in vain.
type refill struct {
	node     string
	rejected workloadID // whose pod the kubelet has rejected, or "" if another scheduler has taken the room
}

// noteRejection is told of each pod that leaves the informer, which does not see failed pods. One that was
// bound, but neither started nor deleted, has been rejected by its kubelet. That counts only if the node was
// cleared for this pod.
func (d *Decider) noteRejection(object any) {
	pod, ok := object.(*v1.Pod)
	if !ok || terminating(pod) || pod.Status.StartTime != nil {
		return
	}
	node := pod.Spec.NodeName
	clearedAt, cleared := d.cleared.when(clearingFor(pod, node))
	if !cleared {
		return
	}
	if d.takenSince(clearedAt, pod) {
		d.refills.note(refill{node: node})
		return
	}
	// The earlier rejections are renewed, so that a workload keeps the blame for as long as it is rejected.
	workload := workloadOf(pod)
	for _, name := range append(d.refilledNodes()[workload], node) {
		d.refills.note(refill{name, workload})
	}
}

// takenSince reports whether another scheduler has put a pod on the preemptor's node since that time.
func (d *Decider) takenSince(since time.Time, preemptor *v1.Pod) bool {
	since = since.Truncate(time.Second) // as a pod's start is
	return slices.ContainsFunc(d.index.claiming(preemptor.Spec.NodeName), func(pod *v1.Pod) bool {
		start := pod.Status.StartTime
		return pod.Spec.NodeName != "" && d.foreign(pod, preemptor) && (start == nil || !start.Time.Before(since))
	})
}

// refilledNodes groups the nodes of the refills by the rejected workload.
func (d *Decider) refilledNodes() map[workloadID][]string {
	nodes := map[workloadID][]string{}
	for _, r := range d.refills.events() {
		nodes[r.rejected] = append(nodes[r.rejected], r.node)
	}
	return nodes
}

// nodesToAvoid returns the nodes where room for the pod would be made in vain. The doubtful ones have rejected
// another workload, and either the node or that workload may be at fault.
func (d *Decider) nodesToAvoid(pod *v1.Pod) (futile, doubtful []string) {
	for rejected, nodes := range d.refilledNodes() {
		switch {
		case rejected == "":
			futile = append(futile, nodes...)
		case len(nodes) > 1: // two kubelets agree, so the workload is to blame
		case rejected == workloadOf(pod):
			futile = append(futile, nodes...)
		default:
			doubtful = append(doubtful, nodes...)
		}
	}
	return futile, doubtful
}
