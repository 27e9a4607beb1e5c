package workload

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"

	"example.com/preemption"
	"example.com/preemption/kube"
	"example.com/preemption/scheduler/internal/kubectl/situation"
	"example.com/preemption/simulate"
)

// OnlyStarting reports whether all members that hold a controller up at the end of a simulation may only be starting.
func (x *Index) OnlyStarting(w *simulate.Workload, end *preemption.Cluster) bool {
	s, starting := x.situation, false
	for _, m := range w.Members {
		p := end.Pod(w.Namespace, m.Name)
		if p == nil {
			continue
		}
		terminating := p.Termination != preemption.NotTerminating
		unready := p.NotReady && (situation.Unready(kube.PodOf(p)) || s.IsUnreachable(p.NodeName))
		switch {
		case len(w.Slots) == 0 && !w.Update.Recreate && (m.Outdated || terminating): // a rolling Deployment waits only for new pods
		case unready && s.MayBeStarting(p):
			starting = true
		case unready || terminating || p.NodeName == "":
			return false
		}
	}
	return starting && !x.pastDeadline(Key{w.Namespace, w.Owner})
}

func (x *Index) pastDeadline(key Key) bool {
	d, ok := x.objects[key].(*appsv1.Deployment)
	return ok && slices.ContainsFunc(d.Status.Conditions, func(c appsv1.DeploymentCondition) bool { return c.Reason == "ProgressDeadlineExceeded" })
}
