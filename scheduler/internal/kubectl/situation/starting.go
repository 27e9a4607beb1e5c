package situation

import (
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption"
	"example.com/preemption/kube"
)

// startLimit is a Deployment's default progress deadline.
const startLimit = 10 * time.Minute

// MayBeStarting reports whether a bound pod that is not ready is young, and shows no sign of trouble.
func (s *Situation) MayBeStarting(p *preemption.Pod) bool {
	object := kube.PodOf(p)
	young := !object.CreationTimestamp.IsZero() && s.Now.Sub(object.CreationTimestamp.Time) < startLimit
	if !young || p.NodeName == "" || p.Termination != preemption.NotTerminating {
		return false
	}
	containers := slices.Concat(object.Status.InitContainerStatuses, object.Status.ContainerStatuses)
	return !slices.ContainsFunc(containers, failing) && !s.IsUnreachable(p.NodeName) && s.CannotStart(p) == ""
}

func failing(c v1.ContainerStatus) bool {
	switch {
	case c.Ready:
		return false
	case c.RestartCount > 0: // a crash loop shows nothing else while the container runs
		return true
	case c.State.Waiting != nil:
		return !slices.Contains([]string{"", "ContainerCreating", "PodInitializing"}, c.State.Waiting.Reason)
	}
	return c.State.Terminated != nil && c.State.Terminated.ExitCode != 0
}
