package preemption

import (
	"testing"

	"example.com/preemption/internal/columnar"
)

// The node's two replicas are spare, and the pod needs the room of both. As an atomic group they are one victim.
func TestSpareBoundsFollowAGroup(t *testing.T) {
	replica := func(name, node string) *Pod {
		return &Pod{Name: name, NodeName: node, Group: "web", Owner: Owner{Kind: "ReplicaSet", Name: "web"}, Requests: Resources{CPU: 1}}
	}
	c, err := NewCluster(ClusterState{
		Nodes:     []*Node{{Name: "a", Allocatable: Resources{CPU: 2}}},
		Pods:      []*Pod{replica("web1", "a"), replica("web2", "a")},
		PodGroups: []*PodGroup{{Name: "web"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	demands := []columnar.Demand{{Dim: c.engine.dimension(CPU), Amount: 2}}
	for _, mode := range []DisruptionMode{0, DisruptAll, 0} {
		if err := c.SetPodGroup(&PodGroup{Name: "web", DisruptionMode: mode}); err != nil {
			t.Fatal(err)
		}
		if needsTwo := c.needingMoreSpares(0, demands)[0].Has(0); needsTwo == (mode == DisruptAll) {
			t.Errorf("with the mode %v, the node needs several victims: %v", mode, needsTwo)
		}
	}
}
