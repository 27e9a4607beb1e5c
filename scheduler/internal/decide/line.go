package decide

import (
	"cmp"
	"errors"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	fwk "k8s.io/kube-scheduler/framework"

	"example.com/preemption"
	"example.com/preemption/kube"
)

// The library has a waiter step aside for the pods that were nominated before it. kube-scheduler does not keep that order,
// so the preemptors do.

// A place is a single pod's place in the line of a node's nominees.
type place struct {
	node  string
	since time.Time // zero if an earlier process has nominated the pod
	waits bool      // its last attempt has only waited there
	aside bool      // and has left it without a nomination
}

// notePlace records where the attempt leaves the pod.
func (a *attempt) notePlace(result *fwk.PostFilterResult) {
	if result == nil || result.NominatingInfo == nil || a.decision.Pod == nil {
		return
	}
	next := place{node: result.NominatedNodeName, since: a.turn.place.since}
	if a.wait != nil {
		next.node, next.waits, next.aside = a.decision.Node, true, a.wait.aside
	}
	if next.node != cmp.Or(a.turn.place.node, a.decision.Pod.Status.NominatedNodeName) {
		next.since = time.Now()
	}
	p := a.turn.preemptor
	p.mu.Lock()
	defer p.mu.Unlock()
	p.place = next
}

// nominatedSince returns when any profile has nominated a pod, or zero.
func (d *Decider) nominatedSince(pod *v1.Pod) time.Time {
	for _, profile := range d.profiles() {
		if p := profile.preemptors.find(pod.UID); p != nil {
			return p.turn().place.since
		}
	}
	return time.Time{}
}

// compareInLine orders two nominees of a node.
func (d *Decider) compareInLine(x, y *v1.Pod) int {
	return cmp.Or(d.nominatedSince(x).Compare(d.nominatedSince(y)), x.CreationTimestamp.Compare(y.CreationTimestamp.Time), compareNames(x, y))
}

// inLine calls ask while the library's cluster has the preemptor among the nominees of a node, and has those in order.
func (a *attempt) inLine(preemptor *preemption.Pod, node string, ask func(nominee *preemption.Pod) error) (err error) {
	c, nominee := a.state.cluster, *preemptor
	a.state.name(&nominee)
	line := append(slices.Clone(c.NominatedTo(node)), &nominee)
	slices.SortFunc(line, func(p, q *preemption.Pod) int { return a.compareInLine(kube.PodOf(p), kube.PodOf(q)) })
	for _, p := range line { // a new nomination goes to the end
		err = errors.Join(err, c.Nominate(p, ""), c.Nominate(p, node))
	}
	if err == nil {
		err = ask(&nominee)
	}
	return errors.Join(err, c.RemovePod(nominee.Namespace, nominee.Name))
}
