package decide

import (
	"maps"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/tools/cache"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"
)

// presentNominees spare most pods the question which domains are closed to them, for which the state has to follow the snapshot.
// They include the nominations that the informer does not show yet, because a victim's replacement can arrive first. They may
// include some that have ended, since the library has the last word.
type presentNominees struct {
	mu    sync.Mutex
	byUID map[types.UID]presentNominee
	notes int // how often a nominee has come or changed
}

type presentNominee struct {
	pod      *v1.Pod
	priority int32
	selects  func(*v1.Pod) bool // from selectedBy
	noted    time.Time
}

func (n *presentNominees) note(pod *v1.Pod) {
	x := presentNominee{pod, corev1helpers.PodPriority(pod), selectedBy(pod), time.Now()}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.byUID != nil { // nothing would prune them without Enforce
		n.byUID[pod.UID] = x
		n.notes++
	}
}

func (n *presentNominees) handler() cache.ResourceEventHandler {
	note := func(object any) {
		if _, node := nominationOf(object); node != "" {
			n.note(object.(*v1.Pod))
		}
	}
	return cache.ResourceEventHandlerFuncs{AddFunc: note, UpdateFunc: func(_, after any) { note(after) }}
}

// prune takes the informer's version of a pod, which is nil if that is gone.
func (n *presentNominees) prune(latest func(*v1.Pod) *v1.Pod) {
	n.mu.Lock()
	defer n.mu.Unlock()
	maps.DeleteFunc(n.byUID, func(_ types.UID, x presentNominee) bool {
		pod := latest(x.pod)
		return pod == nil || pod.Spec.NodeName != "" || pod.Status.NominatedNodeName == "" && time.Since(x.noted) > formerMemory
	})
}

func (n *presentNominees) isEmpty() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return len(n.byUID) == 0
}

func (n *presentNominees) countNotes() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.notes
}

// thatMayRepel returns the higher nominees that select one of the pods, or that one of them selects. The pods have one priority.
func (n *presentNominees) thatMayRepel(pods []*v1.Pod) sets.Set[types.UID] {
	n.mu.Lock()
	defer n.mu.Unlock()
	found, priority := sets.New[types.UID](), corev1helpers.PodPriority(pods[0])
	for _, pod := range pods {
		selects := sync.OnceValue(func() func(*v1.Pod) bool { return selectedBy(pod) })
		for uid, x := range n.byUID {
			if x.priority > priority && (x.selects != nil && x.selects(pod) || selects() != nil && selects()(x.pod)) {
				found.Insert(uid)
			}
		}
	}
	return found
}
