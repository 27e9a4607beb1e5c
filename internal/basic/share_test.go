package basic_test

import (
	"fmt"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/basic"
	"example.com/preemption/internal/testkit/fixture"
)

func pod(name, node string, priority int32, cpu int64) *preemption.Pod {
	return &preemption.Pod{Name: name, UID: name, NodeName: node, Priority: priority, Requests: preemption.Resources{preemption.CPU: cpu}}
}

func names(pods []*preemption.Pod) (list []string) {
	for _, p := range pods {
		list = append(list, p.Name)
	}
	return list
}

// The nodes n1 and n2 have 4 CPUs each.
func TestSplit(t *testing.T) {
	inJob := func(p *preemption.Pod) *preemption.Pod {
		p.Group = "job"
		return p
	}
	terminating := pod("a", "n1", 1, 4)
	terminating.Termination = preemption.TerminatingOther
	critical := pod("critical", "n2", 1000, 4)
	for name, c := range map[string]struct {
		running []*preemption.Pod
		members []int64
		want    []string // for each member, what it evicts and what it waits for
	}{
		"a node each": {[]*preemption.Pod{pod("a", "n1", 1, 4), pod("b", "n2", 1, 4)}, []int64{4, 4}, []string{"[a] []", "[b] []"}},
		"one node for two": {
			[]*preemption.Pod{pod("a", "n1", 1, 1), pod("b", "n1", 2, 1), pod("c", "n1", 3, 1), pod("d", "n1", 4, 1), critical},
			[]int64{2, 2}, []string{"[b a] []", "[d c] []"},
		},
		"one victim for two":   {[]*preemption.Pod{pod("a", "n1", 1, 4), critical}, []int64{2, 2}, []string{"[a] []", "[] [a]"}},
		"a terminating victim": {[]*preemption.Pod{terminating, critical}, []int64{4}, []string{"[] [a]"}},
		"a member is left out": {[]*preemption.Pod{pod("a", "n1", 1, 4), critical}, []int64{5, 4}, []string{"[] []", "[a] []"}},
		"an atomic victim": {
			[]*preemption.Pod{inJob(pod("a", "n1", 1, 4)), inJob(pod("b", "n2", 1, 4))}, []int64{4, 4}, []string{"[a b] []", "[] [b]"},
		},
		"a pod without requests": {[]*preemption.Pod{pod("a", "n1", 1, 4), critical}, []int64{0, 4}, []string{"[] []", "[a] []"}},
		"no plan":                {[]*preemption.Pod{critical}, []int64{5}, []string{"[] []"}},
	} {
		room := preemption.Resources{preemption.CPU: 4, preemption.PodCount: 9}
		cluster := fixture.NewCluster(t, preemption.ClusterState{
			Release: preemption.Release137, Pods: c.running,
			Nodes:     []*preemption.Node{{Name: "n1", Allocatable: room}, {Name: "n2", Allocatable: room}},
			PodGroups: []*preemption.PodGroup{{Name: "job", Priority: 1, DisruptionMode: preemption.DisruptAll}},
		})
		g := &preemption.Gang{Name: "workers", Priority: 100, MinCount: 1}
		for i, cpu := range c.members {
			g.Members = append(g.Members, pod(fmt.Sprint("w", i), "", 100, cpu))
		}
		r, err := new(preemption.Evaluator).PreemptGroup(t.Context(), cluster, g, preemption.GivenPlacement{})
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, share := range basic.Split(cluster, r) {
			got = append(got, fmt.Sprint(names(share.Delete), names(share.Terminating)))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
