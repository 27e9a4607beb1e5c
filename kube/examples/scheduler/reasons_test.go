package main

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption/kube/internal/fixture"
)

func TestANodeThatComesWhileReasonsAreWrittenGoesToTheHigherPod(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		low := pendingReplicas("db", 20, 1, "5")
		for _, pod := range low {
			pod.Labels = map[string]string{"statefulset.kubernetes.io/pod-name": pod.Name} // so none is skipped
		}
		s, node := offline(t, low...), fixture.NodeWith("c", "cpu", "5", "pods", "9")
		s.addPods(fixture.PodOn("", "api", 9, "cpu", "5"))
		r := s.serveSlowly(func(_ action, pod string) int {
			if pod == low[3].Name {
				s.tracker.OnAdd(node, false)
			}
			return http.StatusOK
		})
		s.runFor(t, 10*time.Second)
		if r.count(binds, "api") != 1 || r.count(binds, "db") > 0 || r.count(patches, "db") != len(low) {
			t.Errorf("the bindings are %v, and %d low pods have a reason; want only api, and all", r[binds], r.count(patches, "db"))
		}
	})
}

func TestDeniedPatchesAreRepeatedSlowlyAndStarveNoCondition(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStore(t, slices.Concat(pendingReplicas("denied", 60, 9, "5"), pendingReplicas("low", 10, 1, "5"))...)
		s.status = func(_ action, pod string) int {
			if strings.HasPrefix(pod, "denied") {
				return http.StatusForbidden
			}
			return http.StatusOK
		}
		s.runFor(t, time.Minute)
		if s.requests > 400 || len(s.markedAt) != 10 {
			t.Errorf("%d requests for %d conditions, want at most 400 for 10", s.requests, len(s.markedAt))
		}
		s.status = accept
		s.runFor(t, 10*time.Second)
		if len(s.markedAt) != 70 {
			t.Errorf("%d of 70 pods have a condition once the patches are allowed", len(s.markedAt))
		}
	})
}

func TestALostConditionDoesNotWaitForThoseOfLowerPods(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStore(t, pendingReplicas("batch", 500, 1, "5")...)
		s.put(fixture.PodOn("", "api", 9, "cpu", "5"))
		s.status = func(action, string) int {
			s.status = accept
			s.put(s.pods["api"]) // so the first patch meets a conflict
			return http.StatusOK
		}
		s.runFor(t, 2*time.Second)
		if s.reasonOf(s.pods["api"]) == "" {
			t.Error("the high pod has no condition")
		}
	})
}

func TestAPodThatChangesInEveryPassGetsItsCondition(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStore(t, pendingReplicas("web", 500, 1, "1m")...)
		s.put(fixture.PodOn("", "api", 9, "cpu", "5"))
		s.status = func(a action, _ string) int {
			if a == binds {
				s.put(s.pods["api"])
			}
			return http.StatusOK
		}
		s.runFor(t, 2*time.Second)
		if s.reasonOf(s.pods["api"]) == "" {
			t.Error("the pod has no condition")
		}
	})
}

func TestALaggingInformerCausesNoStreamOfPatches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStore(t, pendingReplicas("web", 50, 9, "5")...)
		s.lag = 30 * time.Second
		s.runFor(t, time.Minute)
		if s.requests > 110 || len(s.markedAt) != 50 {
			t.Errorf("%d requests for %d conditions, want about two for each of 50", s.requests, len(s.markedAt))
		}
	})
}

// The node is too small for the pods, but it changes the number of nodes in their reason.
func TestANewNodeRewritesOneReasonOfEqualPods(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStore(t, pendingReplicas("train", 100, 9, "5")...)
		s.runFor(t, time.Minute)
		s.requests = 0
		s.tracker.OnAdd(fixture.NodeWith("d", "cpu", "4", "pods", "9"), false)
		s.runFor(t, time.Minute)
		if s.requests != 2 {
			t.Errorf("%d requests, want one patch and its event", s.requests)
		}
	})
}

func TestACompleteGangIsNoLongerSaidToLackPods(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		train := asGang(4, pendingReplicas("train", 4, 5, "3"))
		s := newStore(t, train[:3]...)
		s.runFor(t, time.Second)
		before := s.reasonOf(train[0])
		s.put(train[3])
		s.runFor(t, 2*retry)
		if after := s.reasonOf(train[0]); !strings.Contains(before, "lacks 1") || strings.Contains(after, "lacks 1") {
			t.Errorf("the reason is first %q, and then %q", before, after)
		}
	})
}

// Two replicas exclude each other from the only zone. The first has evicted there.
func TestAReasonCountsTheNominees(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, web := newStore(t), pendingReplicas("web", 2, 9, "5")
		for _, pod := range web {
			node := fixture.NodeWith("for-"+pod.Name, "cpu", "5", "pods", "9")
			node.Labels = map[string]string{"zone": "z"}
			s.tracker.OnAdd(node, false)
			pod.Labels = map[string]string{"app": "web"}
			terms := []v1.PodAffinityTerm{{TopologyKey: "zone", LabelSelector: &metav1.LabelSelector{MatchLabels: pod.Labels}}}
			pod.Spec.Affinity = &v1.Affinity{PodAntiAffinity: &v1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: terms}}
			s.put(pod, fixture.PodOn(node.Name, "batch-"+pod.Name, 1, "cpu", "5"))
		}
		s.runFor(t, 10*time.Second)
		if why := s.reasonOf(web[1]); !strings.Contains(why, "anti-affinity") {
			t.Errorf("the reason %q does not name the anti-affinity", why)
		}
	})
}

// Each refusal takes 3 ms, so every pass decides for longer than it may write reasons.
func TestSlowRefusalsLeaveTimeForConditions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		onEachDecision(t, func() { time.Sleep(3 * time.Millisecond) })
		s := newStore(t, differentPods(400, 9)...)
		s.runFor(t, 45*time.Second)
		if len(s.markedAt) != 400 {
			t.Errorf("%d of 400 pods have a condition", len(s.markedAt))
		}
	})
}

// kube/writing-a-scheduler.md states this price.
func TestConditionsShareTheRequestsWithABurstOfBindings(t *testing.T) {
	for bindings, want := range map[int]time.Duration{0: 9 * time.Second, 1000: 17 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			api := pendingReplicas("api", 200, 9, "5")
			s := newStore(t, slices.Concat(api, pendingReplicas("web", bindings, 1, "1m"))...)
			s.runFor(t, 35*time.Second)
			if last := s.markedAt[api[199].Name].Round(time.Second); last != want || len(s.boundAt) != bindings {
				t.Errorf("the last condition comes after %v beside %d bindings, want %v beside %d", last, len(s.boundAt), want, bindings)
			}
		})
	}
}

// An autoscaler has removed the last node, and adds one only for a pod with a condition.
func TestPodsGetAConditionInAClusterWithoutNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const noNodes = "no nodes available to schedule pods"
		incomplete := member(fixture.PodOn("", "incomplete", 1, "cpu", "1"), 3)
		incomplete.Labels[gangLabel] = "other"
		s := newStore(t, fixture.PodOn("", "web", 1, "cpu", "1"), member(fixture.PodOn("", "worker", 1, "cpu", "1"), 1), incomplete)
		for _, node := range []string{"a", "b", "c"} {
			s.tracker.OnDelete(fixture.NodeWith(node))
		}
		s.runFor(t, time.Second)
		for name, want := range map[string]string{"web": noNodes, "worker": noNodes, "incomplete": "gang other lacks 2 pods"} {
			if got := s.reasonOf(s.pods[name]); got != want {
				t.Errorf("the reason of %s is %q, want %q", name, got, want)
			}
		}

		s.openNode("a")
		s.runFor(t, time.Second)
		if len(s.boundAt) != 2 {
			t.Errorf("the bindings on the first node are %v, want web and worker", s.boundAt)
		}
	})
}
