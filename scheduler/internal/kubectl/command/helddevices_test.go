package command

import (
	"fmt"
	"strings"
	"testing"
)

// sliceDoc publishes so many devices of a driver on a node.
func sliceDoc(node, driver string, count int) string {
	var devices []string
	for i := range count {
		devices = append(devices, fmt.Sprintf("{name: d%d}", i))
	}
	return doc("resource.k8s.io/v1 ResourceSlice", node, fmt.Sprintf(
		"spec: {driver: %s, nodeName: %s, pool: {name: %[2]s, resourceSliceCount: 1}, devices: [%s]}", driver, node, strings.Join(devices, ", ")))
}

// holderDoc is a node, and a pod that uses all its cores and has claimed some of its devices.
func holderDoc(name, node, driver string, count int, access string) string {
	var results []string
	for i := range count {
		results = append(results, fmt.Sprintf("{request: r, driver: %s, pool: %s, device: d%d, %s}", driver, node, i, access))
	}
	return nodeDoc(node) + readyDoc(podDoc(name+"-"+node, "Job", node, 1, 4, "resourceClaims: [{name: c, resourceClaimName: "+name+"}]")) +
		doc("resource.k8s.io/v1 ResourceClaim", name, "spec: {devices: {requests: [{name: r, exactly: {deviceClassName: gpu}}]}}, "+
			"status: {allocation: {devices: {results: ["+strings.Join(results, ", ")+"]}}}")
}

// The preemptor lacks only CPUs. A notebook holds two GPUs, on the second of equally good nodes.
func TestThePluginSparesClaimedDevices(t *testing.T) {
	class := doc("resource.k8s.io/v1 DeviceClass", "gpu", "spec: {extendedResourceName: example.com/gpu}")
	onlyClaims := holderDoc("notebook", "b1", "gpu", 2, "") + podDoc("p", "Job", "", 100, 4, "")
	notebook := class + sliceDoc("b1", "gpu", 8) + onlyClaims
	train := holderDoc("train", "a1", "gpu", 8, "")
	requesting := func(name, node, count string) string {
		return strings.Replace(filledBy(name, "Job", node), "cpu: 4", "cpu: 4, example.com/gpu: "+count, 1)
	}
	timeSliced := strings.Replace(requesting("slices", "c1", "4"), "allocatable: {", "allocatable: {example.com/gpu: 80, ", 1)
	plugin := "explain p" + withPluginArgs(t, "")
	runCases(t, []commandCase{
		{"kube-scheduler", train + sliceDoc("a1", "gpu", 8) + notebook, "", "explain p -o name", 0, "^pod/train-a1\n"},
		{"a claim", train + sliceDoc("a1", "gpu", 8) + notebook, "", plugin, 0, "^pod/notebook-b1\n"},
		{"a dump without slices", train + onlyClaims, "", plugin, 0, "^pod/notebook-b1\n"},
		{"an extended resource", requesting("train", "a1", "8") + notebook, "", plugin, 0, "^pod/notebook-b1\n"},
		{"a node that offers it itself", notebook + timeSliced, "", plugin, 0, "^pod/slices-c1\n"},
		{"a monitor", notebook + holderDoc("watch", "c1", "gpu", 8, "adminAccess: true") + sliceDoc("c1", "gpu", 8), "", plugin, 0, "^pod/watch-c1\n"},
		{"12 of 64 CPUs", notebook + holderDoc("etl", "c1", "cpu", 12, "") + sliceDoc("c1", "cpu", 64), "", plugin, 0, "^pod/etl-c1\n"},
	})
}
