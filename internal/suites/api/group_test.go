package api_test

import (
	"strings"
	"testing"

	"example.com/preemption"
)

func TestCompositeGroupsConvertButAreNotElastic(t *testing.T) {
	g := (*preemption.CompositePodGroup)(&preemption.PodGroup{Name: "job", MinCount: 2})
	_, err := preemption.NewCluster(preemption.ClusterState{CompositePodGroups: []*preemption.CompositePodGroup{g}})
	if err == nil || !strings.Contains(err.Error(), "minimum count is 2") {
		t.Errorf("error %v", err)
	}
}
