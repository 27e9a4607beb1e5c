package relocate_test

import (
	"testing"

	"example.com/preemption"
	"example.com/preemption/relocate"
)

// Two empty nodes are in different racks, and the job needs both. kube-scheduler knows no gangs before 1.37.
func TestAGroupsDomainHoldsOnlyWhereItIsAGang(t *testing.T) {
	for _, test := range []struct {
		release                  preemption.Release
		asKubeScheduler, hasPlan bool
	}{
		{preemption.Release136, true, true},
		{preemption.Release137, true, false},
		{preemption.Release136, false, false},
	} {
		state := preemption.ClusterState{
			Release: test.release, AsKubeScheduler: test.asKubeScheduler,
			PodGroups: []*preemption.PodGroup{{Name: "train", DisruptionMode: preemption.DisruptAll, Within: "rack"}},
		}
		job := &preemption.Gang{Name: "train"}
		for _, name := range []string{"a", "b"} {
			state.Nodes = append(state.Nodes, &preemption.Node{
				Name: name, Labels: map[string]string{"rack": name}, Allocatable: preemption.Resources{"gpu": 8, preemption.PodCount: 9},
			})
			job.Members = append(job.Members, &preemption.Pod{Name: name, Group: "train", Requests: preemption.Resources{"gpu": 8}})
		}
		cluster, err := preemption.NewCluster(state)
		if err != nil {
			t.Fatal(err)
		}
		mover := relocate.Mover{Movable: func(*preemption.Pod) bool { return true }}
		if plan, err := mover.Plan(t.Context(), cluster, job); err != nil || (plan != nil) != test.hasPlan {
			t.Errorf("%+v: got the plan %v and the error %v", test, plan, err)
		}
	}
}
