package preemption_test

import (
	"slices"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// These are the situations for which the tests of kube-scheduler 1.38 establish an answer. The first pod grows. Its
// node is cordoned and tainted, and an empty node stands beside it, none of which may matter.
func TestResizeExample(t *testing.T) {
	type pods = []*preemption.Pod
	pod := func(name string, priority int32, cpus int64) *preemption.Pod {
		return &preemption.Pod{Name: name, UID: name, NodeName: "own", Priority: priority, Requests: preemption.Resources{preemption.CPU: cpus}}
	}
	db := func(cpus int64) *preemption.Pod { return pod("db", 9, cpus) }
	never, nominee, leaving := db(3), pod("a", 9, 1), pod("a", 1, 1)
	never.PreemptionPolicy = preemption.PreemptNever
	nominee.NodeName, nominee.NominatedNode = "", "own"
	leaving.Termination = preemption.TerminatingByPreemption
	oneEach := map[string]preemption.Resources{"/db": {preemption.CPU: 1}, "/a": {preemption.CPU: 1}, "/b": {preemption.CPU: 1}}

	for _, c := range []struct {
		name        string
		cpus, slots int64
		pods        pods
		granted     map[string]preemption.Resources
		want        string
	}{
		{"one victim", 3, 9, pods{db(3), pod("a", 1, 2)}, nil, "preempt a"},
		{"two victims", 3, 9, pods{db(3), pod("a", 1, 1), pod("b", 1, 1)}, nil, "preempt a b"},
		{"a victim on a node without a free slot", 3, 2, pods{db(3), pod("a", 1, 2)}, nil, "preempt a"},
		{"no second slot is needed", 2, 2, pods{db(1), pod("a", 1, 1)}, nil, "fits"},
		{"a nominee lacks a slot", 10, 1, pods{db(8), nominee}, nil, "fits"},
		{"the pod or its node forbids preemption", 3, 9, pods{never, pod("a", 1, 2)}, nil, "ineligible"},
		{"it is alone", 3, 9, pods{db(3)}, nil, "fits"},
		{"the node is too small", 10, 9, pods{db(12), pod("a", 1, 1)}, nil, "unhelpful"},
		{"one of two deferred pods is evicted", 3, 9, pods{db(2), pod("a", 5, 2), pod("b", 1, 2)}, oneEach, "preempt b"},
		{"deferred pods count with what they hold", 6, 9, pods{db(4), pod("a", 1, 4), pod("b", 1, 4)}, oneEach, "fits"},
		{"a victim is terminating", 3, 9, pods{db(2), leaving, pod("b", 5, 1)}, nil, "waiting"},
		{"the caller adds the CPUs of a device", 6, 9, pods{db(3 + 2), pod("a", 1, 3)}, nil, "preempt a"},
	} {
		t.Run(c.name, func(t *testing.T) {
			own := &preemption.Node{
				Name: "own", Allocatable: preemption.Resources{preemption.CPU: c.cpus, preemption.PodCount: c.slots},
				Unschedulable: true, Taints: []preemption.Taint{{Key: "late", Effect: preemption.NoSchedule}},
			}
			empty := &preemption.Node{Name: "empty", Allocatable: preemption.Resources{preemption.CPU: 99, preemption.PodCount: 9}}
			cluster := fixture.NewCluster(t, preemption.ClusterState{Nodes: []*preemption.Node{empty, own}, Pods: c.pods})
			r, err := preemptForResize(t.Context(), preemption.Evaluator{}, cluster, c.pods[0], c.granted)
			if err != nil {
				t.Fatal(err)
			}
			var victims []string
			for _, p := range r.Delete {
				victims = append(victims, p.Name)
			}
			slices.Sort(victims)
			if got := strings.Join(append([]string{r.Outcome.String()}, victims...), " "); got != c.want {
				t.Fatalf("got %q, want %q", got, c.want)
			}

			if err := cluster.Commit(r); err != nil {
				t.Fatal(err)
			}
			if cluster.Pod("", "db") != c.pods[0] || slices.Contains(cluster.NominatedTo("own"), c.pods[0]) {
				t.Error("the commit has changed or nominated the growing pod")
			}
			if len(r.Delete) == 0 {
				return
			}
			again, err := preemptForResize(t.Context(), preemption.Evaluator{}, cluster, c.pods[0], c.granted)
			if err != nil || again.Outcome != preemption.OutcomeWaiting {
				t.Errorf("after the commit: %v, %v; want it to wait", again, err)
			}
		})
	}
}

func TestResizeExampleRefusesAPendingPod(t *testing.T) {
	cluster, pending := fixture.TwoEach(t)
	if r, err := preemptForResize(t.Context(), preemption.Evaluator{}, cluster, pending, nil); err == nil {
		t.Errorf("got %v, want an error", r)
	}
}
