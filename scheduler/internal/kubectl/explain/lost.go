package explain

import (
	"cmp"
	"fmt"

	"example.com/preemption/simulate"
)

// cause says why a pod does not run at the end, and is "" if it runs or has departed. If the pod or its replacement is
// pending, whyPending is the cause of that.
func (e *ending) cause(p *simulate.PodReport, whyPending string) string {
	isGone := p.State == simulate.Lost || p.State == simulate.Terminating
	switch {
	case isGone && e.removals[p.Now] == nil: // it terminates in the dump, so a replacement would be a pod of its own
		return join("it is being deleted", p.Reason)
	case isGone:
		return join(e.loss(p), cmp.Or(p.Reason, "nothing replaces it"))
	case p.State == simulate.Pending && startsAndIsEvicted(p):
		return fmt.Sprintf("it starts, but is evicted for %s; its replacement does not run: %s", p.Evictions[0].By, whyPending)
	}
	return whyPending
}

// startsAndIsEvicted reports whether a pod that was pending or new has got a node and lost it again.
func startsAndIsEvicted(p *simulate.PodReport) bool {
	return p.Pod.NodeName == "" && len(p.Evictions) > 0
}

// loss says how a pod, or its last replacement, loses its node.
func (e *ending) loss(p *simulate.PodReport) string {
	subject := "it"
	switch {
	case p.Lives > 1:
		subject = "its replacement"
	case startsAndIsEvicted(p):
		subject = "it starts, but"
	}
	event := e.removals[p.Now]
	if event.Kind == simulate.Evicted {
		return fmt.Sprintf("%s is evicted from node %s for %s", subject, event.Node, event.By)
	}
	return fmt.Sprintf("%s is deleted (%s)", subject, event.Reason)
}
