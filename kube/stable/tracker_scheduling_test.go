package stable_test

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption"
	"example.com/preemption/kube/stable"
)

func trackerOf(t *testing.T, objects ...metav1.Object) *stable.Tracker {
	t.Helper()
	tracker, err := stable.NewTracker(preemption.ReleaseNewest)
	if err != nil {
		t.Fatal(err)
	}
	for _, o := range objects {
		tracker.OnAdd(o, false)
	}
	return tracker
}

func TestPendingAndAssume(t *testing.T) {
	node, low, gated, foreign := nodeWith("n", "pods", "9"), podOn("", "low", 1), podOn("", "gated", 9), podOn("", "foreign", 9)
	gated.Spec.SchedulingGates, foreign.Spec.SchedulerName = []v1.PodSchedulingGate{{Name: "wait"}}, "other"
	deleted := podOn("", "deleted", 9)
	deleted.DeletionTimestamp = &metav1.Time{}
	tracker := trackerOf(t, node, low, podOn("", "high", 5), podOn("n", "bound", 9), gated, foreign, deleted)
	expect := func(when, want string) []*preemption.Pod {
		t.Helper()
		pending := tracker.Pending(v1.DefaultSchedulerName)
		if got := fmt.Sprint(pending); got != want || tracker.Err() != nil {
			t.Fatalf("%s: pending %s, %v; want %s", when, got, tracker.Err(), want)
		}
		return pending
	}
	pod := expect("at first", "[default/high default/low]")[1]
	select {
	case <-tracker.Changed():
	default:
		t.Error("no change is reported")
	}

	namesake := &preemption.Pod{Namespace: "default", Name: "low", UID: "earlier"}
	if !errors.Is(tracker.Assume(namesake, "n"), preemption.ErrStale) || !errors.Is(tracker.Assume(pod, "gone"), preemption.ErrStale) {
		t.Error("an earlier pod of that name or an unknown node is not stale")
	}
	if err := tracker.Assume(pod, "n"); err != nil {
		t.Fatal(err)
	}
	tracker.Forget(namesake, &preemption.Pod{Name: "unknown"})
	tracker.OnUpdate(nil, low.DeepCopy())
	expect("assumed, and reported pending once more", "[default/high]")
	if err := tracker.Assume(pod, "n"); !errors.Is(err, preemption.ErrStale) {
		t.Errorf("assumed twice: %v", err)
	}
	tracker.Forget(pod)
	expect("forgotten", "[default/high default/low]")

	if err := tracker.Assume(pod, "n"); err != nil {
		t.Fatal(err)
	}
	tracker.OnDelete(node)
	expect("its node is gone", "[default/high default/low]")
	tracker.Do(func(c *preemption.Cluster) {
		if len(c.Nodes()) > 0 {
			t.Error("the assumed pod keeps its node in the cluster")
		}
	})
	tracker.OnAdd(node, false)
	expect("its node is back", "[default/high default/low]")

	if err := tracker.Assume(pod, "n"); err != nil {
		t.Fatal(err)
	}
	successor := podOn("", "low", 5)
	successor.UID, successor.CreationTimestamp = "later", metav1.Unix(1, 0)
	tracker.OnUpdate(low, successor)
	expect("replaced by a pod of equal priority that is newer", "[default/high default/low]")
}

// imitationOf returns a tracker that takes the PDBs' statuses as they are, so Forget has to refund what Commit has charged.
func imitationOf(t *testing.T, objects ...metav1.Object) *stable.Tracker {
	tracker := trackerOf(t, objects...)
	if err := tracker.ImitateKubeScheduler(); err != nil {
		t.Fatal(err)
	}
	return tracker
}

func TestForgetUndoesAnEviction(t *testing.T) {
	budget := &policyv1.PodDisruptionBudget{
		Namespace: "default", Name: "all",
		Spec:   policyv1.PodDisruptionBudgetSpec{Selector: &metav1.LabelSelector{}},
		Status: policyv1.PodDisruptionBudgetStatus{DisruptionsAllowed: 2},
	}
	tracker := imitationOf(t, nodeWith("n", "cpu", "2", "pods", "9"), budget,
		podOn("n", "a", 0, "cpu", "1"), podOn("n", "b", 0, "cpu", "1"), podOn("", "urgent", 9, "cpu", "2"))
	preemptForUrgent(t, tracker)
	tracker.Forget(&preemption.Pod{Namespace: "default", Name: "b", UID: "uid-b"})
	// These events say nothing new about the pods or the PDB.
	tracker.OnUpdate(budget, budget)
	tracker.OnUpdate(nil, nodeWith("n", "cpu", "3", "pods", "9"))
	tracker.OnAdd(&schedulingv1.PriorityClass{Name: "high"}, false)
	tracker.Do(func(c *preemption.Cluster) {
		a, b, pdb := c.Pod("default", "a"), c.Pod("default", "b"), c.DisruptionBudgets()[0]
		if a.Termination != preemption.TerminatingByPreemption || b.Termination != preemption.NotTerminating {
			t.Errorf("a terminates: %v, b: %v; want only a", a.Termination, b.Termination)
		}
		if pdb.Allowed != 1 || fmt.Sprint(pdb.Disrupted) != "[a]" {
			t.Errorf("the PDB allows %d and lists %v; want 1 and a", pdb.Allowed, pdb.Disrupted)
		}
	})
}

func TestForgetRefundsManyPodsAtOnce(t *testing.T) {
	const pods = 300
	tracker := imitationOf(t, nodeWith("n", "cpu", "300", "pods", "999"), podOn("", "urgent", 9, "cpu", "300"), &policyv1.PodDisruptionBudget{
		Namespace: "default", Name: "all",
		Spec:   policyv1.PodDisruptionBudgetSpec{Selector: &metav1.LabelSelector{}},
		Status: policyv1.PodDisruptionBudgetStatus{DisruptionsAllowed: 10, DisruptedPods: map[string]metav1.Time{"drained": {}}},
	})
	for i := range pods {
		tracker.OnAdd(podOn("n", fmt.Sprint("worker-", i), 0, "cpu", "1"), false)
	}
	custom := &preemption.PodDisruptionBudget{Namespace: "default", Name: "without-an-object", Selector: &preemption.Selector{}}
	tracker.Do(func(c *preemption.Cluster) { _ = c.SetBudget(custom) })
	tracker.Forget(preemptForUrgent(t, tracker)[3:]...)
	tracker.SetPodHook(readLabels) // It converts only the pods again.
	tracker.Do(func(c *preemption.Cluster) {
		if pdb := c.DisruptionBudgets()[0]; pdb.Allowed != 7 || len(pdb.Disrupted) != 4 {
			t.Errorf("the PDB allows %d and lists %v; want 7, and three victims beside the drained pod", pdb.Allowed, pdb.Disrupted)
		}
	})
}

func preemptForUrgent(t *testing.T, tracker *stable.Tracker) (victims []*preemption.Pod) {
	tracker.Do(func(c *preemption.Cluster) {
		r, err := new(preemption.Evaluator).Preempt(t.Context(), c, c.Pod("default", "urgent"))
		if err == nil {
			err = c.Commit(r)
		}
		if err != nil {
			t.Fatal(err)
		}
		victims = r.Delete
	})
	return victims
}

// The pod "low" becomes a victim before informers report its binding.
func TestForgetOfAnAssumedVictim(t *testing.T) {
	for _, test := range []struct{ failures, node string }{
		{"eviction", "n"}, {"binding", ""}, {"eviction binding", ""}, {"binding eviction", ""},
	} {
		tracker := trackerOf(t, nodeWith("n", "cpu", "4", "pods", "9"), podOn("", "low", 0, "cpu", "4"))
		pending := tracker.Pending(v1.DefaultSchedulerName)[0]
		if err := tracker.Assume(pending, "n"); err != nil {
			t.Fatal(err)
		}
		tracker.OnAdd(podOn("", "urgent", 9, "cpu", "4"), false)
		podOfRequest := map[string]*preemption.Pod{"binding": pending, "eviction": preemptForUrgent(t, tracker)[0]}
		for request := range strings.FieldsSeq(test.failures) {
			tracker.Forget(podOfRequest[request])
		}
		tracker.Do(func(c *preemption.Cluster) {
			if p := c.Pod("default", "low"); p.NodeName != test.node || p.Termination != preemption.NotTerminating {
				t.Errorf("failed %s: the pod is on %q with the termination %v, want it on %q with none", test.failures, p.NodeName, p.Termination, test.node)
			}
		})
	}
}

// A finalizer keeps the pod after its deletion.
func TestADeletedNomineeLosesItsRoom(t *testing.T) {
	for _, inStatus := range []string{"n", ""} { // the status may not show the nomination yet
		job := podOn("", "job", 9)
		job.Status.NominatedNodeName = inStatus
		tracker := trackerOf(t, nodeWith("n", "pods", "9"), job)
		nominees := func() (count int) {
			tracker.Do(func(c *preemption.Cluster) { count = len(c.NominatedTo("n")) })
			return count
		}
		tracker.Do(func(c *preemption.Cluster) {
			if err := c.Nominate(c.Pod(job.Namespace, job.Name), "n"); err != nil {
				t.Fatal(err)
			}
		})

		job = job.DeepCopy()
		job.Finalizers = []string{"example.com/keep"}
		tracker.OnUpdate(nil, job)
		if nominees() != 1 {
			t.Errorf("status %q: a pod that is not deleted has lost its room", inStatus)
		}
		job = job.DeepCopy()
		job.DeletionTimestamp = &metav1.Time{}
		tracker.OnUpdate(nil, job)
		if nominees() != 0 || tracker.Err() != nil {
			t.Errorf("status %q: the deleted pod keeps its room, or is an error: %v", inStatus, tracker.Err())
		}
	}
}

func TestTheFirstOfEqualDefaultClassesHolds(t *testing.T) {
	tracker := trackerOf(t, &v1.Pod{Name: "new"}, &schedulingv1.PriorityClass{GlobalDefault: true})
	for i := range 50 {
		tracker.OnAdd(&schedulingv1.PriorityClass{Name: fmt.Sprint(i), GlobalDefault: true, PreemptionPolicy: new(v1.PreemptNever)}, false)
		if tracker.Pending(v1.DefaultSchedulerName)[0].PreemptionPolicy == preemption.PreemptNever {
			t.Fatalf("the pod has the policy of one of the %d later classes", i+1)
		}
	}
}

func TestTrackerKeepsNothingOfDeletedObjects(t *testing.T) {
	objects := []metav1.Object{labelled(podOn("", "p", 0), "gang", "job"), nodeWith("n"), budget("1", "")}
	tracker := trackerOf(t, objects...)
	tracker.SetPodHook(readLabels)
	if err := tracker.SetQueue(&preemption.Queue{Name: "team"}); err != nil {
		t.Fatal(err)
	}
	tracker.SetQueueOf(func(*v1.Pod) string { return "team" })
	tracker.Do(func(c *preemption.Cluster) {
		if err := c.Nominate(c.Pod("default", "p"), "n"); err != nil {
			t.Fatal(err)
		}
	})
	if err := tracker.Assume(tracker.Pending(v1.DefaultSchedulerName)[0], "n"); err != nil {
		t.Fatal(err)
	}
	for _, o := range objects {
		tracker.OnDelete(o)
	}
	all := reflect.ValueOf(tracker).Elem()
	for _, part := range []reflect.Value{all, all.FieldByName("groups"), all.FieldByName("budgets").Elem()} {
		for field, value := range part.Fields() {
			if value.Kind() == reflect.Map && value.Len() > 0 && field.Name != "kinds" {
				t.Errorf("the map %s keeps %d entries", field.Name, value.Len())
			}
		}
	}
}
