package main

import (
	"testing"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption"
	"example.com/preemption/kube/internal/fixture"
)

func nominee(node string, pod *v1.Pod) *v1.Pod {
	pod.Status.NominatedNodeName = node
	return pod
}

func TestReplicaGoesToTheNodeWithTheFewest(t *testing.T) {
	bothWays(t, func(t *testing.T, o options) {
		web := func(node, suffix string) *v1.Pod { return replica(node, "web", suffix, "1") }
		pending, first := web("", ""), web("a", "-1")
		for _, tc := range []struct {
			name, want string
			pods       []*v1.Pod
		}{
			{"a replica runs on a", "b", []*v1.Pod{pending, first}},
			{"two against one", "b", []*v1.Pod{pending, first, web("a", "-2"), web("b", "-3")}},
			{"another service", "a", []*v1.Pod{pending, replica("a", "mail", "", "1")}},
			{"the replica terminates", "a", []*v1.Pod{pending, preempted(web("a", "-1"))}},
			{"b is full", "a", []*v1.Pod{pending, first, fixture.PodOn("b", "batch", 0, "cpu", "4")}},
			{"it has cleared a", "a", []*v1.Pod{nominee("a", web("", "")), first}},
			{"a lower pod has cleared b", "a", []*v1.Pod{pending, first, nominee("b", fixture.PodOn("", "lower", 0, "cpu", "4"))}},
		} {
			if got := offlineWith(t, o, tc.pods...).planFor(t, "web").assignments[0].Node.Name; got != tc.want {
				t.Errorf("%s: node %s, want %s", tc.name, got, tc.want)
			}
		}
	})
}

func TestReplicaInAQueueClearsNoNominationOnANodeThatItAvoids(t *testing.T) {
	s := offlineWith(t, options{queues: []*preemption.Queue{{Name: unlabelled}}}, replica("", "web", "", "1"),
		replica("a", "web", "-1", "1"), nominee("a", fixture.PodOn("", "lower", 0, "cpu", "3")))
	if p := s.planFor(t, "web"); p.summary() != "fits b []" || len(p.released) > 0 {
		t.Errorf("%s, and %v lose their nominations", p.summary(), p.released)
	}
}
