package dra

import (
	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/dynamic-resource-allocation/resourceclaim"
	"k8s.io/utils/ptr"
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

// HeldBy counts the devices of a pod's claims by their drivers. If a claim has no allocation yet, as while its pod is being
// bound, the devices that it asks for are counted by their classes.
func HeldBy(pod *v1.Pod, get Getter) map[string]int64 {
	claims := ClaimsOf(pod, get)
	if len(claims) == 0 {
		return nil
	}
	held := map[string]int64{}
	for _, claim := range claims {
		for _, got := range ptr.Deref(claim.Status.Allocation, resourcev1.AllocationResult{}).Devices.Results {
			if !ptr.Deref(got.AdminAccess, false) { // a monitor keeps nobody from its devices
				held[got.Driver]++
			}
		}
		for _, request := range claim.Spec.Devices.Requests {
			if wanted := request.Exactly; claim.Status.Allocation == nil && wanted != nil && !ptr.Deref(wanted.AdminAccess, false) {
				held[wanted.DeviceClassName] += max(wanted.Count, 1) // a request for all devices has no count
			}
		}
	}
	return held
}
