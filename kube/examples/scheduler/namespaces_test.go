package main

import (
	"log/slog"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"

	"example.com/preemption"
	"example.com/preemption/kube/internal/fixture"
	"example.com/preemption/kube/stable/client"
)

// writtenTo makes one pass over a cluster of one node, and returns all statuses and events that it writes to a namespace.
func writtenTo(t *testing.T, namespace string, objects ...runtime.Object) (texts string) {
	server := fake.NewSimpleClientset(append(objects, fixture.NodeWith("a", "cpu", "4", "pods", "9"))...)
	tracker, err := client.Watch(t.Context(), server, preemption.Release137)
	if err != nil {
		t.Fatal(err)
	}
	s, err := schedulerOn(tracker, server, options{name: v1.DefaultSchedulerName}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	s.pass(t.Context())
	for _, request := range server.Actions() {
		switch {
		case request.GetNamespace() != namespace:
		case request.Matches("patch", "pods"):
			texts += string(request.(clienttesting.PatchAction).GetPatch())
		case request.Matches("create", "events"):
			texts += request.(clienttesting.CreateAction).GetObject().(*eventsv1.Event).Note
		}
	}
	return texts
}

func podIn(namespace, node, name string, priority int32) *v1.Pod {
	pod := fixture.PodOn(node, name, priority, "cpu", "4")
	pod.Namespace, pod.Labels = namespace, map[string]string{"app": name}
	if node != "" {
		pod.Status.Conditions = []v1.PodCondition{{Type: v1.PodReady, Status: v1.ConditionTrue}}
	}
	return pod
}

func TestVictimIsNotToldWhoItsPreemptorIs(t *testing.T) {
	texts := writtenTo(t, "shop", podIn("shop", "a", "web", 0), podIn("payroll", "", "bonus-run", 100))
	if !strings.Contains(texts, "preempting to accommodate") || strings.Contains(texts, "payroll") || strings.Contains(texts, "bonus") {
		t.Errorf("the victim's namespace is told: %s", texts)
	}
}

func TestOnlyItsOwnNamespaceIsToldOfAPDB(t *testing.T) {
	pdb := &policyv1.PodDisruptionBudget{
		Namespace: "payroll", Name: "salaries",
		Spec: policyv1.PodDisruptionBudgetSpec{
			MinAvailable: new(intstr.FromInt32(1)), Selector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "db"}},
		},
		Status: policyv1.PodDisruptionBudgetStatus{ExpectedPods: 1, CurrentHealthy: 1, DesiredHealthy: 1},
	}
	for _, namespace := range []string{"payroll", "shop"} {
		texts := writtenTo(t, namespace, podIn("payroll", "a", "db", 0), pdb, podIn(namespace, "", "urgent", 100))
		named := strings.Contains(texts, "payroll") || strings.Contains(texts, "salaries")
		if !strings.Contains(texts, "disruption budget") || named != (namespace == pdb.Namespace) {
			t.Errorf("a pod of %s is told: %s", namespace, texts)
		}
	}
}
