package predict

import (
	"fmt"

	"example.com/preemption"
)

// blameOrphan adds the cause to the error of a simulation that has stopped at a StatefulSet's pod,
// because a pod without a controller has its name. The name alone is no reason to refuse a question,
// since the StatefulSet may never get to that pod.
func (m *Model) blameOrphan(err error) error {
	p := m.lastAdmitted
	if p == nil || p.Owner.Kind != "StatefulSet" {
		return err
	}
	namesake := m.situation.Cluster.Pod(p.Namespace, p.Name)
	if namesake == nil || namesake.Owner != (preemption.Owner{}) {
		return err
	}
	return fmt.Errorf("%w: it has no controller, as after kubectl delete --cascade=orphan, and its adoption by %s is "+
		"not modelled; use a dump from before the deletion, or ask again once the pod is adopted", err, m.index.KeyOf(p))
}
