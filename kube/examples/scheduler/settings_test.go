package main

import (
	"net/http"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"example.com/preemption/kube/internal/fixture"
)

func (s *scheduler) wantPlan(t *testing.T, pod, want string) {
	t.Helper()
	if got := s.planFor(t, pod).summary(); got != want {
		t.Errorf("pod %s: %s, want %s", pod, got, want)
	}
}

func jobPod(node, name string, priority int32, cpu string) *v1.Pod {
	pod := fixture.PodOn(node, name, priority, "cpu", cpu)
	pod.OwnerReferences = []metav1.OwnerReference{{Kind: "Job", Name: "job-on-" + node, Controller: new(true)}}
	return pod
}

func TestOrderOfNodes(t *testing.T) {
	for want, pods := range map[string][]*v1.Pod{
		"[default/lower-1 default/lower-2]": {jobPod("a", "higher", 2, "4"), jobPod("b", "lower-1", 1, "2"), jobPod("b", "lower-2", 1, "2")},
		"[default/single]":                  {jobPod("a", "first", 1, "2"), jobPod("a", "second", 1, "2"), jobPod("b", "single", 1, "4")},
		"[default/owned]":                   {fixture.PodOn("a", "bare", 1, "cpu", "4"), replica("b", "owned", "", "4")},
	} {
		offline(t, append(pods, fixture.PodOn("", "urgent", 9, "cpu", "4"))...).wantPlan(t, "urgent", "preempt b "+want)
	}
}

// A reprieve would spare the most important pod, and evict the two others.
func TestGangTakesTheFewestVictims(t *testing.T) {
	s := offline(t, jobPod("a", "large", 1, "2"), jobPod("a", "small-1", 1, "1"), jobPod("a", "small-2", 1, "1"),
		jobPod("b", "highest", 99, "4"), member(fixture.PodOn("", "urgent", 9, "cpu", "2"), 1))
	s.wantPlan(t, "urgent", "preempt a [default/large]")
}

func TestBurstTakesItsVictimsFromDifferentJobs(t *testing.T) {
	s := offline(t, jobPod("a", "a1", 1, "2"), jobPod("a", "a2", 1, "2"), jobPod("b", "b1", 1, "2"), jobPod("b", "b2", 1, "2"),
		fixture.PodOn("", "first", 9, "cpu", "2"))
	victim := ""
	s.serve(func(a action, pod string) int {
		if a == deletes {
			victim = pod
		}
		return http.StatusOK
	})
	s.pass(t.Context())
	s.tracker.OnDelete(jobPod("a", victim, 1, "2"))
	s.pass(t.Context())
	s.tracker.OnAdd(fixture.PodOn("", "second", 9, "cpu", "2"), false)
	s.wantPlan(t, "second", "preempt b [default/b2]")
}

// Only queues need a limit for this.
func TestLowerPodThatIsLeavingStaysTheCheapestVictim(t *testing.T) {
	leaving, urgent := jobPod("b", "leaving", 1, "4"), fixture.PodOn("", "urgent", 9, "cpu", "4")
	leaving.DeletionTimestamp, urgent.CreationTimestamp.Time = new(metav1.Now()), time.Now().Add(-time.Hour)
	offline(t, jobPod("a", "running", 2, "4"), leaving, urgent).wantPlan(t, "urgent", "preempt b []")
}

func TestReservedNodeIsForItsNamespace(t *testing.T) {
	for namespace, want := range map[string]string{"default": "fits a []", "other": "fits b []"} {
		s, node := offline(t, fixture.PodOn("", "web", 1, "cpu", "4")), fixture.NodeWith("a", "cpu", "4", "pods", "9")
		node.Labels = map[string]string{"example.com/reserved-for": namespace}
		s.tracker.OnUpdate(nil, node)
		s.wantPlan(t, "web", want)
	}
}

func TestQueueReclaimsItsGuarantee(t *testing.T) {
	queues, err := parseQueues("x=4,y=4")
	if err != nil {
		t.Fatal(err)
	}
	in := func(queue, node, name string, priority int32) *v1.Pod {
		pod := fixture.PodOn(node, name, priority, "cpu", "4")
		pod.Labels = map[string]string{queueLabel: queue}
		return pod
	}
	s := offlineWith(t, options{queues: queues}, in("x", "a", "own", 5), in("x", "b", "borrowed", 1), in("y", "", "claimant", 1))
	s.wantPlan(t, "claimant", "preempt b [default/borrowed]")
}

// underBudget makes the pods ready, and returns a PDB over them that allows one eviction.
func underBudget(pods ...*v1.Pod) *policyv1.PodDisruptionBudget {
	labels, n := map[string]string{"app": "web"}, int32(len(pods))
	for _, pod := range pods {
		pod.Labels = labels
		pod.Status = v1.PodStatus{Phase: v1.PodRunning, Conditions: []v1.PodCondition{{Type: v1.PodReady, Status: v1.ConditionTrue}}}
	}
	return &policyv1.PodDisruptionBudget{
		Namespace: "default", Name: "web",
		Spec:   policyv1.PodDisruptionBudgetSpec{Selector: &metav1.LabelSelector{MatchLabels: labels}, MinAvailable: new(intstr.FromInt32(n - 1))},
		Status: policyv1.PodDisruptionBudgetStatus{DisruptionsAllowed: 1, CurrentHealthy: n, DesiredHealthy: n - 1, ExpectedPods: n},
	}
}

func TestLateStatusOfAPDBAllowsNoSecondEviction(t *testing.T) {
	bothWays(t, func(t *testing.T, o options) {
		a, b := replica("a", "web", "-a", "4"), replica("b", "web", "-b", "4")
		pdb := underBudget(a, b)
		s := offlineWith(t, o, a, b, fixture.PodOn("", "first", 9, "cpu", "4"), fixture.PodOn("", "second", 9, "cpu", "4"))
		s.tracker.OnAdd(pdb, true)
		s.wantPlan(t, "first", "preempt a [default/web-a]")
		s.tracker.OnUpdate(pdb, pdb.DeepCopy())
		s.wantPlan(t, "second", "unhelpful")
	})
}

// The victim has used up its PDB, and has two minutes to stop.
func TestUpdateWithoutTheMarkCostsNoSecondVictim(t *testing.T) {
	bothWays(t, func(t *testing.T, o options) {
		web := replica("a", "web", "", "4")
		pdb := underBudget(web)
		s := offlineWith(t, o, web, fixture.PodOn("b", "other", 2, "cpu", "4"), fixture.PodOn("", "urgent", 9, "cpu", "4"))
		s.tracker.OnAdd(pdb, true)
		s.wantPlan(t, "urgent", "preempt a [default/web]")

		deleted, spent := web.DeepCopy(), pdb.DeepCopy()
		deleted.DeletionTimestamp = &metav1.Time{Time: time.Now().Add(2 * time.Minute)}
		spent.Status.DisruptionsAllowed, spent.Status.CurrentHealthy = 0, 0
		for _, update := range []any{web.DeepCopy(), deleted, spent} {
			s.tracker.OnUpdate(nil, update)
			s.wantPlan(t, "urgent", "waiting a []")
		}
	})
}
