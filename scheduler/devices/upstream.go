package devices

// This file has all that the plugin relies on without kube-scheduler's guarantee. See internal/simulation/upstream_test.go.

import (
	"strings"

	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework"
)

// inMemoryClaim is the only name under which the tracker of claims accepts one that the API server does not have.
const inMemoryClaim = "<extended-resources>"

// resolvable corrects the two refusals for lack of devices, by which DynamicResources says that no eviction can help.
func resolvable(status *fwk.Status) *fwk.Status {
	if message := status.Message(); message == "cannot allocate all claims" || strings.HasPrefix(message, "invalid resource pools") {
		return fwk.NewStatus(fwk.Unschedulable, message)
	}
	return status
}

// ruleOut tells the later PostFilter plugins that no eviction helps on a node. They all get the same map, which can be written to.
func ruleOut(statuses fwk.NodeToStatusReader, node string) {
	if all, writable := statuses.(*framework.NodeToStatus); writable {
		all.Set(node, fwk.NewStatus(fwk.UnschedulableAndUnresolvable, all.Get(node).Reasons()...).WithPlugin(all.Get(node).Plugin()))
	}
}
