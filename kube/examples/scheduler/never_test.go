package main

import (
	"net/http"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption/kube/internal/fixture"
)

func neverPreempting(pod *v1.Pod) *v1.Pod {
	pod.Spec.PreemptionPolicy = new(v1.PreemptNever)
	return pod
}

// politeWorker returns a member of a gang that never preempts. It needs a whole node.
func politeWorker(node, name string, gangSize int) *v1.Pod {
	return neverPreempting(member(fixture.PodOn(node, name, 9, "cpu", "4"), gangSize))
}

// failBindingsOf runs the scheduler for a second, in which the bindings of these pods fail.
func (s *store) failBindingsOf(t *testing.T, pods ...string) {
	s.status = func(a action, pod string) int {
		if a == binds && slices.Contains(pods, pod) {
			return http.StatusServiceUnavailable
		}
		return http.StatusOK
	}
	s.runFor(t, time.Second)
	s.status = accept
}

func (s *store) cordon(name string) {
	node := fixture.NodeWith(name, "cpu", "4", "pods", "9")
	node.Spec.Unschedulable = true
	s.tracker.OnAdd(node, false)
}

// The pods are sent to node a, or to a and b, and their bindings fail. A higher pod then takes a quarter of node a.
func TestPodsThatNeverPreemptGiveUpNodesThatTheyCannotUse(t *testing.T) {
	db := func(node string) *v1.Pod { return fixture.PodOn(node, "db-"+node, 99, "cpu", "4") }
	for name, row := range map[string]struct {
		pods    []*v1.Pod
		pending []string
	}{
		"a pod": {
			[]*v1.Pod{neverPreempting(fixture.PodOn("", "api", 9, "cpu", "4")), db("b"), db("c")}, []string{"api"},
		},
		"a gang": {
			[]*v1.Pod{politeWorker("", "w0", 2), politeWorker("", "w1", 2), db("c")}, []string{"w0", "w1"},
		},
		"the spare member of a gang that runs": {
			[]*v1.Pod{politeWorker("", "w0", 2), politeWorker("b", "w1", 2), politeWorker("c", "w2", 2)}, []string{"w0"},
		},
		"a gang whose old member hangs": {
			[]*v1.Pod{politeWorker("", "w0", 2), politeWorker("", "w1", 2), endingIn(0, politeWorker("c", "old", 2))}, []string{"w0", "w1"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newStore(t, row.pods...)
				s.failBindingsOf(t, row.pending...)
				if nominees := s.nominees(); len(nominees) != len(row.pending) {
					t.Fatalf("after the failure the nominees are %v, want %v", nominees, row.pending)
				}

				s.put(fixture.PodOn("a", "dns", 99, "cpu", "1"), fixture.PodOn("", "low", 1, "cpu", "1"))
				s.runFor(t, 10*time.Second)
				if s.boundAt["low"] == 0 {
					t.Error("a low pod is pending beside three idle cpus")
				}
				for _, name := range row.pending {
					pod := s.pods[name]
					if node, why := pod.Status.NominatedNodeName, s.reasonOf(pod); node != "" || why == "" {
						t.Errorf("an autoscaler overlooks %s, which has the nomination %q and the reason %q", name, node, why)
					}
				}
			})
		})
	}
}

// The first member is bound when the other bindings fail. Then one of their nodes is cordoned for ten seconds, and a
// lower pod is pending.
func TestAHalfBoundGangThatNeverPreemptsKeepsItsNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStore(t, politeWorker("", "w0", 3), politeWorker("", "w1", 3), politeWorker("", "w2", 3))
		s.failBindingsOf(t, "w1", "w2")
		node := s.pods["w1"].Status.NominatedNodeName
		s.cordon(node)
		s.put(fixture.PodOn("", "low", 1, "cpu", "1"))
		s.runFor(t, 10*time.Second)
		s.openNode(node)
		s.runFor(t, 10*time.Second)
		if s.boundAt["w1"] == 0 || s.boundAt["w2"] == 0 {
			t.Errorf("the gang is still half bound: %v", s.boundAt)
		}
	})
}
