package situation

import (
	"fmt"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
)

// HasFinished is the error for a question about a pod that has succeeded or failed.
func HasFinished(p *v1.Pod) error {
	err := fmt.Errorf("pod %s/%s is not pending: it has finished", p.Namespace, p.Name)
	if p.Status.Phase != v1.PodFailed {
		return err
	}
	if reason := failureReason(&p.Status); reason != "" {
		return fmt.Errorf("%w, and failed with %s", err, reason)
	}
	return fmt.Errorf("%w, and failed", err)
}

// failureReason returns the pod's own reason, or else that of its first failed container, or "".
func failureReason(status *v1.PodStatus) string {
	message := strings.Join(strings.Fields(status.Message), " ")
	if status.Reason != "" && message != "" {
		return fmt.Sprintf("%s (%s)", status.Reason, message)
	}
	if status.Reason != "" {
		return status.Reason
	}
	// Init containers come last, because a sidecar is killed once the main containers have ended.
	for _, c := range slices.Concat(status.ContainerStatuses, status.InitContainerStatuses) {
		if end := c.State.Terminated; end != nil && end.ExitCode != 0 && end.Reason != "" {
			return fmt.Sprintf("%s in container %s", end.Reason, c.Name)
		}
	}
	return ""
}
