package stable_test

import (
	"testing"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption"
	"example.com/preemption/kube/stable"
)

const safeToEvict, doNotDisrupt = "cluster-autoscaler.kubernetes.io/safe-to-evict", "karpenter.sh/do-not-disrupt"

func TestWhichPodsAreUnique(t *testing.T) {
	for kind, byKind := range map[string]bool{
		"": false, "ReplicaSet": false, "ReplicationController": false, "CloneSet": false, "Pod": false,
		"DaemonSet": false, "Node": false, "Job": false, "PyTorchJob": false,
		"StatefulSet": true, "Workflow": true, "RayCluster": true, "JobRunner": true,
	} {
		for _, c := range []struct {
			annotations map[string]string
			want        bool
		}{
			{nil, byKind},
			{map[string]string{safeToEvict: "never", doNotDisrupt: "false"}, byKind},
			{map[string]string{safeToEvict: "on-completion"}, true},
			{map[string]string{doNotDisrupt: "4h"}, true},
			{map[string]string{safeToEvict: "true", doNotDisrupt: "1h30m"}, true},
			{map[string]string{doNotDisrupt: "0s"}, byKind},
			{map[string]string{doNotDisrupt: "-4h"}, byKind},
			{map[string]string{doNotDisrupt: "4"}, byKind},
			{map[string]string{doNotDisrupt: "4d"}, byKind},
			{map[string]string{safeToEvict: "false"}, true},
			{map[string]string{doNotDisrupt: "true"}, true},
			{map[string]string{safeToEvict: "true"}, false},
			{map[string]string{safeToEvict: "true", doNotDisrupt: "true"}, true},
		} {
			object := podOn("n", "p", 0)
			object.Annotations = c.annotations
			object.OwnerReferences = []metav1.OwnerReference{{Kind: "NoController", Name: "other"}}
			if kind != "" {
				object.OwnerReferences = append(object.OwnerReferences, metav1.OwnerReference{Kind: kind, Name: "w", Controller: new(true)})
			}
			pod, err := stable.Pod(preemption.ReleaseNewest, object, nil)
			if err != nil {
				t.Fatal(err)
			}
			if pinned := stable.Pinned(object); pod.Unique != c.want || pinned != (kind == "DaemonSet" || kind == "Node") {
				t.Errorf("controller %q, annotations %v: Unique is %t, and Pinned is %t", kind, c.annotations, pod.Unique, pinned)
			}
		}
	}
}

func TestTrackerFollowsReadinessAndAnnotations(t *testing.T) {
	object := podOn("", "p", 0)
	tracker := trackerOf(t, nodeWith("n", "pods", "9"), object)
	expect := func(when string, notReady, unique bool) {
		t.Helper()
		tracker.OnUpdate(nil, object.DeepCopy())
		tracker.Do(func(c *preemption.Cluster) {
			if p := c.Pod("default", "p"); p.NotReady != notReady || p.Unique != unique {
				t.Errorf("%s: NotReady is %t and Unique is %t", when, p.NotReady, p.Unique)
			}
		})
	}
	expect("pending", false, false)
	if err := tracker.Assume(tracker.Pending(v1.DefaultSchedulerName)[0], "n"); err != nil {
		t.Fatal(err)
	}
	expect("assumed", true, false)
	object.Spec.NodeName = "n"
	expect("bound", true, false)
	for _, status := range []v1.ConditionStatus{v1.ConditionTrue, v1.ConditionFalse, v1.ConditionUnknown, v1.ConditionTrue} {
		object.Status.Conditions = []v1.PodCondition{{Type: v1.PodReady, Status: status}}
		expect("Ready is "+string(status), status != v1.ConditionTrue, false)
	}
	object.Annotations = map[string]string{doNotDisrupt: "true"}
	expect("annotated", false, true)
	object.Annotations = nil
	expect("no longer annotated", false, false)
}
