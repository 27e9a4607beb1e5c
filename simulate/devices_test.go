package simulate_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/simulate"
)

// One job uses all cores of each node. The more GPUs a job has, the younger it is.
func TestJobsWithFewerGPUsGoFirst(t *testing.T) {
	for asKubeScheduler, want := range map[bool][]string{false: {"job-of-1", "job-of-2"}, true: {"job-of-4", "job-of-8"}} {
		state := preemption.ClusterState{AsKubeScheduler: asKubeScheduler}
		for _, gpus := range []int64{8, 1, 4, 2} {
			name, size := fmt.Sprint("job-of-", gpus), preemption.Resources{preemption.CPU: 4, preemption.PodCount: 110, "gpu": 8}
			state.Nodes = append(state.Nodes, &preemption.Node{Name: name, Allocatable: size})
			state.Pods = append(state.Pods, &preemption.Pod{
				Name: name, NodeName: name, Requests: preemption.Resources{preemption.CPU: 4, "gpu": gpus},
				Owner: preemption.Owner{Kind: "Job", Name: name}, Start: noon.Add(time.Duration(gpus-9) * time.Hour), GracePeriod: time.Minute,
			})
		}
		urgent := func(name string) *preemption.Pod {
			return &preemption.Pod{Name: name, Priority: 100, Requests: preemption.Resources{preemption.CPU: 4, "gpu": 1}}
		}
		r, err := simulate.Run(t.Context(), simulate.World{
			Cluster: fixture.NewCluster(t, state), Now: noon, Pending: []*preemption.Pod{urgent("first"), urgent("second")},
		})
		if err != nil {
			t.Fatal(err)
		}
		got := []string{r.Cluster().Pod("", "first").NodeName, r.Cluster().Pod("", "second").NodeName}
		if slices.Sort(got); !slices.Equal(got, want) {
			t.Errorf("AsKubeScheduler is %t: the pods take the places of %v, want %v", asKubeScheduler, got, want)
		}
	}
}
