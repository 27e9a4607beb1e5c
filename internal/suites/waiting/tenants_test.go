package waiting

import (
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/cycles"
)

// Among tenants a job that is restarted on a full site takes the room of its own pod, and evicts nobody.
func TestARestartAmongTenantsEvictsNobody(t *testing.T) {
	elastic := []*preemption.PodGroup{{Name: "elastic", DisruptionMode: preemption.DisruptAll, MinCount: 1}}
	s := stream{cycles.New(t, preemption.ClusterState{Nodes: nodes(6, 2), PodGroups: elastic}, cycles.Settings{})}
	s.Backlog = batch("batch", "")
	s.deploy("web", 1000, 5, false)
	wantAtMost(s, s.restartLater(500, 30), 35)
	if s.Victims > 0 {
		t.Errorf("%d pods are evicted, want none", s.Victims)
	}
}
