package dra

import (
	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/dynamic-resource-allocation/resourceclaim"
	"k8s.io/utils/ptr"

	"example.com/preemption/internal/claimed"
)

// A Getter returns a claim by its namespace and name.
type Getter func(namespace, name string) (*resourcev1.ResourceClaim, error)

// ClaimsOf returns those claims in a pod's spec that exist.
func ClaimsOf(pod *v1.Pod, get Getter) (claims []*resourcev1.ResourceClaim) {
	for i := range pod.Spec.ResourceClaims {
		if name, _, _ := resourceclaim.Name(pod, &pod.Spec.ResourceClaims[i]); name != nil { // after an error it is nil
			if claim, err := get(pod.Namespace, *name); err == nil {
				claims = append(claims, claim)
			}
		}
	}
	return claims
}

// Sizes say how many devices each driver has on each node.
type Sizes map[driverOnNode]int64

type driverOnNode struct{ driver, node string }

// SizesOf leaves out partitions, because those overlap.
func SizesOf(published []*resourcev1.ResourceSlice) Sizes {
	sizes := make(Sizes, len(published))
	for _, slice := range published {
		var whole int64
		for i := range slice.Spec.Devices {
			if len(slice.Spec.Devices[i].ConsumesCounters) == 0 {
				whole++
			}
		}
		if node := slice.Spec.NodeName; node != nil {
			sizes[driverOnNode{slice.Spec.Driver, *node}] += whole
		}
	}
	return sizes
}

// HeldBy counts the devices of a pod's claims by their drivers. If a claim has no allocation yet, as while its pod is being
// bound, the devices that it asks for are counted by their classes. The sizes are only needed for a pod that has devices.
func HeldBy(pod *v1.Pod, get Getter, sizes func() Sizes) map[string]claimed.Devices {
	claims := ClaimsOf(pod, get)
	if len(claims) == 0 {
		return nil
	}
	held := map[string]claimed.Devices{}
	for _, claim := range claims {
		for _, got := range ptr.Deref(claim.Status.Allocation, resourcev1.AllocationResult{}).Devices.Results {
			if !ptr.Deref(got.AdminAccess, false) { // a monitor keeps nobody from its devices
				held[got.Driver] = claimed.Devices{Held: held[got.Driver].Held + 1, OfNode: sizes()[driverOnNode{got.Driver, pod.Spec.NodeName}]}
			}
		}
		for _, request := range claim.Spec.Devices.Requests {
			if class, count := wantedBy(request); claim.Status.Allocation == nil && count > 0 {
				held[class] = claimed.Devices{Held: held[class].Held + count}
			}
		}
	}
	return held
}

// wantedBy assumes that a request gets its first choice, and that a request for all devices gets the usual number of a node.
func wantedBy(r resourcev1.DeviceRequest) (class string, count int64) {
	const ofUsualNode = 8
	var mode resourcev1.DeviceAllocationMode
	switch {
	case len(r.FirstAvailable) > 0:
		class, mode, count = r.FirstAvailable[0].DeviceClassName, r.FirstAvailable[0].AllocationMode, r.FirstAvailable[0].Count
	case r.Exactly != nil && !ptr.Deref(r.Exactly.AdminAccess, false):
		class, mode, count = r.Exactly.DeviceClassName, r.Exactly.AllocationMode, r.Exactly.Count
	default:
		return "", 0
	}
	if mode == resourcev1.DeviceAllocationModeAll {
		return class, ofUsualNode
	}
	return class, max(count, 1)
}
