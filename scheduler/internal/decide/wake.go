package decide

import (
	"maps"
	"reflect"
	"slices"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/cache"

	"example.com/preemption"
	"example.com/preemption/kube"
)

// The scheduling queue tries a pod again when it may fit. These changes only alter where it should wait or evict.

// nodeChanged reports whether a node may have ceased to take its waiter, as after a cordon or a failure.
func (c *checkup) nodeChanged(seen *v1.Node) bool {
	if seen == nil {
		return false
	}
	node, err := c.nodes.Get(seen.Name)
	if err != nil {
		return true
	}
	return node != seen && (node.Spec.Unschedulable != seen.Spec.Unschedulable ||
		!reflect.DeepEqual(node.Spec.Taints, seen.Spec.Taints) || !maps.Equal(node.Labels, seen.Labels))
}

// nominationEnded reports whether a nomination that the preemptor watches has ended since its attempt. The snapshot of an
// attempt may be a little older than the informer.
func (c *checkup) nominationEnded(uid types.UID, p *preemptor) bool {
	watches := func(pod *v1.Pod) bool {
		return p.repelledBy.Has(pod.UID) || p.hold.nominees != nil && p.hold.nominees(pod)
	}
	return (p.hold.nominees != nil || len(p.repelledBy) > 0) && slices.ContainsFunc(c.nominees, func(x formerNominee) bool {
		return x.pod.UID != uid && p.decided.Before(x.ended.Add(patience)) && watches(x.pod)
	})
}

// stillNominated reports whether a waiter has failed to step aside. kube-scheduler sends no patch to clear a nomination that
// its informer does not show yet, and the late event then restores that nomination.
func (c *checkup) stillNominated(p *preemptor) bool {
	if !p.place.aside || c.now.Before(p.decided.Add(patience)) {
		return false
	}
	pod := c.latest(p.pods[0])
	return pod != nil && pod.Status.NominatedNodeName != ""
}

// selectedBy returns a test for the pods that a pod's required spreads and affinity may select, or nil if it has none. When
// one is bound, the pod may be able to preempt in another domain. No queueing hint says so if all nodes lack resources.
func selectedBy(pod *v1.Pod) func(*v1.Pod) bool {
	converted, err := kube.Pod(pod, nil)
	if err != nil || converted.Constraints == nil {
		return nil
	}
	own := converted.Constraints
	terms := slices.Concat(own.PodAffinity, own.PodAntiAffinity)
	for _, spread := range own.TopologySpread {
		terms = append(terms, preemption.PodAffinityTerm{Selector: spread.Selector})
	}
	return func(other *v1.Pod) bool {
		return slices.ContainsFunc(terms, func(t preemption.PodAffinityTerm) bool {
			mayCover := other.Namespace == pod.Namespace || t.NamespaceSelector != nil || slices.Contains(t.Namespaces, other.Namespace)
			return mayCover && t.Selector.Matches(other.Labels)
		})
	}
}

// A formerNominee has been bound, is deleted or being deleted, or has left its node.
type formerNominee struct {
	pod   *v1.Pod // with the nomination that it had
	ended time.Time
}

type formerNominees struct {
	mu   sync.Mutex
	list []formerNominee
}

// formerMemory outlasts an attempt that was under way when the nomination ended.
const formerMemory = 5 * time.Second

func (f *formerNominees) handler() cache.ResourceEventHandler {
	note := func(before, after any) {
		_, from := nominationOf(before)
		_, to := nominationOf(after)
		if from != "" && (from != to || running(before.(*v1.Pod)) && terminating(after.(*v1.Pod))) {
			f.mu.Lock()
			defer f.mu.Unlock()
			f.list = append(f.list, formerNominee{before.(*v1.Pod), time.Now()})
		}
	}
	return cache.ResourceEventHandlerFuncs{UpdateFunc: note, DeleteFunc: func(pod any) { note(deleted(pod), nil) }}
}

// recent returns the list, and then forgets the old entries.
func (f *formerNominees) recent() []formerNominee {
	f.mu.Lock()
	defer f.mu.Unlock()
	all := slices.Clone(f.list)
	f.list = slices.DeleteFunc(f.list, func(x formerNominee) bool { return time.Since(x.ended) > formerMemory })
	return all
}
