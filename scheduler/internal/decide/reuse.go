package decide

import (
	"maps"
	"reflect"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"
)

// kube-scheduler binds a batch of replicas so fast that reading all nominees for each would take most of the time. So a replica
// gets the closure of the one before it, unless that may have to close more by now.

// reuseTime bounds how long a domain stays closed in vain. It is well below patience, so a pod that is refused for a nomination
// which has just ended is still woken.
const reuseTime = 100 * time.Millisecond

// A lastClosure is that of a single pod.
type lastClosure struct {
	closure
	pod   *v1.Pod // nil if there is none
	notes int     // from presentNominees
	found time.Time
}

// findOrReuse is findClosure for the first call of Filter in a cycle.
func (d *Decider) findOrReuse(pods []*v1.Pod) closure {
	if len(pods) > 1 {
		return d.findClosure(pods)
	}
	pod, last, notes := pods[0], &d.lastClosure, d.present.countNotes()
	if last.pod != nil && last.notes == notes && time.Since(last.found) < reuseTime && areReplicas(last.pod, pod) {
		c := last.closure
		if domains := c.domains[last.pod.UID]; domains != nil {
			c.domains = map[types.UID]closedDomains{pod.UID: domains}
		}
		return c
	}
	c := d.findClosure(pods)
	if *last = (lastClosure{}); c.isFinal {
		*last = lastClosure{c, pod, notes, time.Now()}
	}
	return c
}

func areReplicas(a, b *v1.Pod) bool {
	return a.Namespace == b.Namespace && a.Spec.NodeName == b.Spec.NodeName && corev1helpers.PodPriority(a) == corev1helpers.PodPriority(b) &&
		maps.Equal(a.Labels, b.Labels) && reflect.DeepEqual(a.Spec.Affinity, b.Spec.Affinity)
}

// closesAll reports whether each of a closure's nominees has closed its node to the pod. A spread that has not may do so after
// the next replica.
func (s *state) closesAll(c closure, pod *v1.Pod) bool {
	domains := c.domains[pod.UID]
	for uid := range c.by {
		x := s.nominees[uid]
		if domains == nil || x == nil || s.nodes[x.node] == nil || !domains.Has(s.nodes[x.node].node.Labels) {
			return false
		}
	}
	return true
}
