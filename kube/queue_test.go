package kube_test

import (
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"example.com/preemption"
	"example.com/preemption/kube"
	"example.com/preemption/kube/stable"
)

func TestQueuesOfPods(t *testing.T) {
	node := &v1.Node{Name: "n"}
	pod := func(name string, labels map[string]string, cpu string) *v1.Pod {
		requests := v1.ResourceList{v1.ResourceCPU: resource.MustParse(cpu)}
		return &v1.Pod{
			Namespace: "d", Name: name, Labels: labels,
			Spec: v1.PodSpec{NodeName: "n", Containers: []v1.Container{{Resources: v1.ResourceRequirements{Requests: requests}}}},
		}
	}
	objects := kube.Objects{
		Nodes:   []*v1.Node{node},
		Pods:    []*v1.Pod{pod("job", map[string]string{"team": "a"}, "2"), pod("dns", nil, "1")},
		Queues:  []*preemption.Queue{{Name: "a", Guarantee: preemption.Resources{preemption.CPU: 1000}}, {Name: "system"}},
		QueueOf: stable.QueueByLabel("team", "system"),
	}
	check := func(c *preemption.Cluster) {
		t.Helper()
		if a, system := c.QueueUse("a")[preemption.CPU], c.QueueUse("system")[preemption.CPU]; a != 2000 || system != 1000 {
			t.Errorf("a uses %d and system %d, want 2000 and 1000", a, system)
		}
	}
	state, err := objects.State(preemption.ReleaseNewest)
	if err != nil {
		t.Fatal(err)
	}
	c, err := preemption.NewCluster(state)
	if err != nil {
		t.Fatal(err)
	}
	check(c)

	// A tracker gets there too when the queues come last.
	tracker, err := kube.NewTracker(preemption.ReleaseNewest)
	if err != nil {
		t.Fatal(err)
	}
	tracker.OnAdd(node, true)
	tracker.OnAdd(objects.Pods[0], true)
	tracker.SetQueueOf(objects.QueueOf)
	tracker.OnAdd(objects.Pods[1], true)
	if err := tracker.Err(); err == nil || !strings.Contains(err.Error(), "its queue a is unknown") {
		t.Errorf("Err = %v, want that queue a is unknown", err)
	}
	for _, q := range objects.Queues {
		if err := tracker.SetQueue(q); err != nil {
			t.Fatal(err)
		}
	}
	if err := tracker.RemoveQueue("a"); err == nil || tracker.Err() != nil {
		t.Errorf("RemoveQueue of a queue with pods = %v, and Err = %v; want an error and none", err, tracker.Err())
	}
	tracker.Do(check)
}
