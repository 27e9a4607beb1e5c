package controlplane_test

import (
	"strings"
	"testing"
	"time"

	"example.com/preemption/internal/testkit/controlplane"
)

func TestDeploymentIsScheduled(t *testing.T) {
	plane := controlplane.Start(t)
	if !strings.HasPrefix(plane.Version, "v1.") {
		t.Errorf("Version = %q", plane.Version)
	}
	plane.StartControllers(t, "deployment", "replicaset")
	scheduler := plane.StartScheduler(t, controlplane.Scheduler{})
	plane.Kubectl(t, `{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "a"},
		"status": {"allocatable": {"pods": "10"}}}`, "create", "-f", "-")
	plane.Kubectl(t, "", "create", "deployment", "web", "--image=none")
	controlplane.Await(t, 2*time.Minute, "the pod to be bound", func() bool {
		return plane.Kubectl(t, "", "get", "pods", "-o", "jsonpath={.items[*].spec.nodeName}") == "a"
	})
	if scheduler.Stop(); !scheduler.Exited() {
		t.Error("the scheduler still runs after Stop")
	}
}
