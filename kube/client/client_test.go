package client_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"

	"example.com/preemption"
	"example.com/preemption/kube"
	"example.com/preemption/kube/client"
	"example.com/preemption/kube/internal/fixture"
	stable "example.com/preemption/kube/stable/client"
)

type nominate func(context.Context, kubernetes.Interface, *preemption.Pod, string) error

func inBothPackages(t *testing.T, test func(*testing.T, nominate)) {
	t.Run("kube", func(t *testing.T) { test(t, client.Nominate) })
	t.Run("stable", func(t *testing.T) { test(t, stable.Nominate) })
}

var urgent = &preemption.Pod{Namespace: "default", Name: "urgent", UID: "uid-urgent"}

func TestNominateSetsAndClearsTheNode(t *testing.T) {
	inBothPackages(t, func(t *testing.T, nominate nominate) {
		server := fake.NewClientset(fixture.PodOn("", "urgent", 9))
		for _, node := range []string{"a", ""} {
			if err := nominate(t.Context(), server, urgent, node); err != nil {
				t.Fatal(err)
			}
			stored, err := server.CoreV1().Pods("default").Get(t.Context(), "urgent", metav1.GetOptions{})
			if err != nil {
				t.Fatal(err)
			}
			if got := stored.Status.NominatedNodeName; got != node {
				t.Errorf("the pod is nominated to %q, want %q", got, node)
			}
		}
	})
}

func TestNominateReportsAMissingPodUnlessItClears(t *testing.T) {
	inBothPackages(t, func(t *testing.T, nominate nominate) {
		server := fake.NewClientset()
		err := nominate(t.Context(), server, urgent, "a")
		if !errors.Is(err, preemption.ErrStale) || !apierrors.IsNotFound(err) {
			t.Errorf("setting returns %v, want ErrStale with the server's answer", err)
		}
		if err := nominate(t.Context(), server, urgent, ""); err != nil {
			t.Errorf("clearing returns %v", err)
		}
	})
}

func TestNominatePassesOtherErrorsOn(t *testing.T) {
	inBothPackages(t, func(t *testing.T, nominate nominate) {
		denial := apierrors.NewForbidden(v1.Resource("pods"), "urgent", errors.New("no permission"))
		server := fake.NewClientset()
		refuse(server, "patch", denial)
		for _, node := range []string{"a", ""} {
			err := nominate(t.Context(), server, urgent, node)
			if !errors.Is(err, denial) || errors.Is(err, preemption.ErrStale) {
				t.Errorf("for node %q the error is %v, want only the denial", node, err)
			}
		}
	})
}

func refuse(server *fake.Clientset, verb string, err error) {
	server.PrependReactor(verb, "pods", func(clienttesting.Action) (bool, runtime.Object, error) { return true, nil, err })
}

// requests returns the verbs of all requests, and the body of the last patch.
func requests(server *fake.Clientset) (verbs, patch string) {
	for _, action := range server.Actions() {
		verbs = strings.TrimSpace(verbs + " " + action.GetVerb())
		if p, ok := action.(clienttesting.PatchAction); ok {
			patch = string(p.GetPatch())
		}
	}
	return verbs, patch
}

func TestEvict(t *testing.T) {
	denial := errors.New("denied")
	for _, tt := range []struct {
		name, refused string
		stored        metav1.ObjectMeta
		verbs, patch  string
		want          error
	}{
		{"it succeeds", "", metav1.ObjectMeta{Name: "victim"}, "patch delete", "default-scheduler: preempting to accommodate a higher priority pod", nil},
		{"the mark is refused", "patch", metav1.ObjectMeta{Name: "victim"}, "patch get", "", denial},
		{"the deletion is refused", "delete", metav1.ObjectMeta{Name: "victim"}, "patch delete get patch", `"status":"False"`, denial},
		{"the server refuses everything", "*", metav1.ObjectMeta{Name: "victim"}, "patch get", "", denial},
		{"the victim is gone", "", metav1.ObjectMeta{Name: "other"}, "patch get", "", nil},
		{"another pod has its name", "patch", metav1.ObjectMeta{Name: "victim", UID: "successor"}, "patch get", "", nil},
		{"it terminates already", "delete", metav1.ObjectMeta{Name: "victim", DeletionTimestamp: new(metav1.Unix(1, 0))}, "patch delete get", "", nil},
	} {
		t.Run(tt.name, func(t *testing.T) {
			tt.stored.UID += "uid" // Only the successor's differs from the victim's.
			server := fake.NewClientset(&v1.Pod{ObjectMeta: tt.stored})
			refuse(server, tt.refused, denial)
			err := client.Evict(t.Context(), server, &preemption.Pod{Name: "victim", UID: "uid"}, urgent)
			if verbs, patch := requests(server); !errors.Is(err, tt.want) || verbs != tt.verbs || !strings.Contains(patch, tt.patch) {
				t.Errorf("the requests are %q with the last patch %s, and the error is %v", verbs, patch, err)
			}
		})
	}
}

func TestTheConversionReadsTheDecisionThatEvictHasStored(t *testing.T) {
	for _, preemptor := range []*preemption.Pod{urgent, nil} {
		server := fake.NewClientset(&v1.Pod{Name: "victim", UID: "uid", DeletionTimestamp: new(metav1.Unix(1, 0))})
		refuse(server, "delete", errors.New("it stays"))
		err := client.Evict(t.Context(), server, &preemption.Pod{Name: "victim", UID: "uid", EvictedFor: "12ab"}, preemptor)
		object, getErr := server.CoreV1().Pods("").Get(t.Context(), "victim", metav1.GetOptions{})
		if err != nil || getErr != nil {
			t.Fatal(err, getErr)
		}
		if victim, err := kube.Pod(object, nil); err != nil || victim.EvictedFor != "12ab" {
			t.Errorf("the conditions are %v, and the error is %v", object.Status.Conditions, err)
		}
	}
}

// The pod has one condition, which dates from 1970. The time of a condition is that of its status's last change.
func TestMarkUnschedulable(t *testing.T) {
	for _, tt := range []struct {
		name      string
		old       v1.PodCondition
		refusal   error
		keepsTime bool
	}{
		{"another reason", v1.PodCondition{Type: v1.PodScheduled, Status: v1.ConditionFalse, Message: "no room"}, nil, true},
		{"another type, on a changed pod", v1.PodCondition{Type: v1.PodReady, Status: v1.ConditionFalse}, apierrors.NewConflict(v1.Resource("pods"), "p", nil), false},
		{"another status, on a deleted pod", v1.PodCondition{Type: v1.PodScheduled, Status: v1.ConditionUnknown}, apierrors.NewNotFound(v1.Resource("pods"), "p"), false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			tt.old.LastTransitionTime = metav1.Unix(1, 0)
			server := fake.NewClientset()
			refuse(server, "patch", tt.refusal)
			err := client.MarkUnschedulable(t.Context(), server, &preemption.Pod{Object: &v1.Pod{Status: v1.PodStatus{Conditions: []v1.PodCondition{tt.old}}}}, "no room")
			if _, patch := requests(server); err != nil || patch == "" || strings.Contains(patch, "1970-") != tt.keepsTime {
				t.Errorf("the patch is %s, and the error is %v", patch, err)
			}
		})
	}
	if client.MarkUnschedulable(t.Context(), fake.NewClientset(), urgent, "no room") == nil {
		t.Error("a pod that was not converted is accepted")
	}
}

func TestWatchFailsForAnUnknownReleaseOrAnEndedContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	for _, release := range []preemption.Release{99, preemption.ReleaseNewest} {
		_, err := client.Watch(ctx, fake.NewClientset(), release)
		_, stableErr := stable.Watch(ctx, fake.NewClientset(), release)
		if valid := release != 99; err == nil || stableErr == nil || errors.Is(stableErr, context.Canceled) != valid {
			t.Errorf("%v: the errors are %v and %v", release, err, stableErr)
		}
	}
}
