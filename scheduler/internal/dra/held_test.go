package dra

import (
	"testing"

	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
)

func TestAClaimWithoutAllocationCountsWhatItAsksFor(t *testing.T) {
	type exactly = resourcev1.ExactDeviceRequest
	for name, c := range map[string]struct {
		request resourcev1.DeviceRequest
		want    int64
	}{
		"a count":   {resourcev1.DeviceRequest{Exactly: &exactly{DeviceClassName: "gpu", Count: 3}}, 3},
		"no count":  {resourcev1.DeviceRequest{Exactly: &exactly{DeviceClassName: "gpu"}}, 1},
		"all":       {resourcev1.DeviceRequest{Exactly: &exactly{DeviceClassName: "gpu", AllocationMode: resourcev1.DeviceAllocationModeAll}}, 8},
		"a monitor": {resourcev1.DeviceRequest{Exactly: &exactly{DeviceClassName: "gpu", Count: 3, AdminAccess: new(true)}}, 0},
		"a choice":  {resourcev1.DeviceRequest{FirstAvailable: []resourcev1.DeviceSubRequest{{DeviceClassName: "gpu", Count: 4}, {DeviceClassName: "gpu"}}}, 4},
	} {
		claim := &resourcev1.ResourceClaim{}
		claim.Spec.Devices.Requests = []resourcev1.DeviceRequest{c.request}
		pod := &v1.Pod{Spec: v1.PodSpec{ResourceClaims: []v1.PodResourceClaim{{Name: "c", ResourceClaimName: new("c")}}}}
		get := func(string, string) (*resourcev1.ResourceClaim, error) { return claim, nil }
		if got := HeldBy(pod, get, nil)["gpu"].Held; got != c.want {
			t.Errorf("%s: the pod holds %d devices, want %d", name, got, c.want)
		}
	}
}
