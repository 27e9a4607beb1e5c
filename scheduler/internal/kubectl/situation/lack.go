package situation

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/dynamic-resource-allocation/resourceclaim"
	"k8s.io/utils/ptr"

	"example.com/preemption"
	"example.com/preemption/kube"
)

// Asking the allocator about every node costs more than a decision. But a node that had the devices for one pod also has
// them for the next pod with the same needs, unless a pod has been bound there since.

// deviceChecks remembers what has been asked.
type deviceChecks struct {
	nodes      []string // those with devices, and then each again when a pod is bound to it
	hasDevices map[string]bool
	checked    map[string]int // how many of the nodes, by the needs of a pod
	claims     map[string]*resourcev1.ResourceClaim
}

func (l *Ledger) newDeviceChecks() *deviceChecks {
	x := &deviceChecks{hasDevices: map[string]bool{}, checked: map[string]int{}, claims: map[string]*resourcev1.ResourceClaim{}}
	objects := l.situation.Contents.Plugins
	for _, slice := range objects.ResourceSlices {
		if node := ptr.Deref(slice.Spec.NodeName, ""); node != "" && !x.hasDevices[node] {
			x.nodes, x.hasDevices[node] = append(x.nodes, node), true
		}
	}
	for _, claim := range objects.ResourceClaims {
		x.claims[claim.Namespace+"/"+claim.Name] = claim
	}
	return x
}

// UncheckedNodes returns the nodes on which a pod may lack devices, and takes them as checked.
func (l *Ledger) UncheckedNodes(p *preemption.Pod) []string {
	x := l.deviceChecks()
	needs := x.needsOf(p)
	from := x.checked[needs]
	x.checked[needs] = len(x.nodes)
	return x.nodes[from:]
}

// CheckAgain records that a pod has been bound to a node.
func (l *Ledger) CheckAgain(node string) {
	if x := l.deviceChecks(); x.hasDevices[node] {
		x.nodes = append(x.nodes, node)
	}
}

// needsOf returns a text that is equal for pods that ask for the same devices.
func (x *deviceChecks) needsOf(p *preemption.Pod) string {
	var needs []string
	for _, name := range slices.Sorted(maps.Keys(p.Requests)) {
		if strings.Contains(name, "/") { // a DeviceClass may provide it
			needs = append(needs, fmt.Sprint(name, "=", p.Requests[name]))
		}
	}
	pod := kube.PodOf(p)
	for i := range pod.Spec.ResourceClaims {
		needs = append(needs, x.describe(pod, &pod.Spec.ResourceClaims[i]))
	}
	return strings.Join(needs, "\n")
}

func (x *deviceChecks) describe(pod *v1.Pod, c *v1.PodResourceClaim) string {
	name, _, _ := resourceclaim.Name(pod, c) // nil if the claim is yet to be created
	if claim := x.claims[pod.Namespace+"/"+ptr.Deref(name, "")]; claim != nil {
		return claim.Spec.String() + claim.Status.Allocation.String()
	}
	return pod.Namespace + "/" + c.String()
}
