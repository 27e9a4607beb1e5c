package stable_test

import (
	"slices"
	"testing"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption"
	"example.com/preemption/kube/internal/fixture"
	"example.com/preemption/kube/stable"
)

// Two containers trade sizes. component-helpers 0.34 counts 4 cpus, and 0.37 counts 3. The answer
// must not depend on which one is linked.
func TestResizeFollowsTheRelease(t *testing.T) {
	p := podOn("n", "p", 0, "cpu", "2")
	p.Spec.Containers = append(p.Spec.Containers, fixture.Container("other", "cpu", "1"))
	p.Status.ContainerStatuses = []v1.ContainerStatus{
		{Name: "main", Resources: &v1.ResourceRequirements{Requests: list("cpu", "1")}},
		{Name: "other", Resources: &v1.ResourceRequirements{Requests: list("cpu", "2")}},
	}
	var got []int64
	for _, release := range preemption.Releases() {
		converted, err := stable.Pod(release, p, nil)
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, converted.Requests[preemption.CPU])
	}
	if want := []int64{3000, 4000, 4000, 4000, 4000, 3000, 3000}; !slices.Equal(got, want) {
		t.Errorf("from 1.32 on: %v, want %v", got, want)
	}
}
