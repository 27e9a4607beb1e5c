package stable

import (
	"slices"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption"
	"example.com/preemption/internal/library"
)

// A pod is nominated, and the next decision gives its quota to a more urgent pod. The event that reports the nomination may
// still be on its way. If it brought the nomination back, both pods would start, and their queue would exceed its limit.
// So a tracker with queues remembers what has been decided, and lets no report of an older decision replace a newer one.

// notingNominations calls decide, and notes each nomination that it makes, moves or takes away.
func (t *Tracker) notingNominations(decide func()) {
	if len(t.cluster.Queues()) == 0 {
		clear(t.unreported)
		decide()
		return
	}
	note := func(k key, node string) {
		if t.isPending(k) {
			t.unreported[k] = append(t.unreported[k], node)
		}
	}
	ended := map[key]string{} // a move or an update ends a nomination too, so only those that stay ended count
	library.Rules.WatchNominations(t.cluster, func(p *preemption.Pod, node string, begins bool) {
		k := podKey(p)
		if !begins {
			ended[k] = node
			return
		}
		if ended[k] != node {
			note(k, node)
		}
		delete(ended, k)
	})
	defer library.Rules.WatchNominations(t.cluster, nil)
	decide()
	for k := range ended {
		note(k, "")
	}
}

// noteReport takes in the new version of a pod before the cluster gets it. Reports come in the order of the decisions,
// but a failed request has none. A nomination that was not decided here is somebody else's, and counts.
func (t *Tracker) noteReport(k key, old, latest metav1.Object) {
	decided := t.unreported[k]
	if len(decided) == 0 {
		return
	}
	was, pod := old.(*v1.Pod), latest.(*v1.Pod)
	reported := pod.Status.NominatedNodeName
	if pod.UID != was.UID || pod.Spec.NodeName != "" {
		delete(t.unreported, k)
		return
	}
	i := slices.Index(decided, reported)
	if i < 0 || reported == was.Status.NominatedNodeName {
		return
	}
	if i == len(decided)-1 {
		delete(t.unreported, k)
		return
	}
	t.unreported[k] = decided[i+1:]
	if known := t.cluster.Pod(k.namespace, k.name); known != nil && known.NodeName == "" {
		// An update leaves the nomination alone if the cluster's pod has the same NominatedNode already.
		reporting := *known
		reporting.NominatedNode = reported
		_ = t.cluster.Nominate(&reporting, decided[len(decided)-1]) // the cluster took the pod before
	}
}
