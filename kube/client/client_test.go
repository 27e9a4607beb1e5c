package client_test

import (
	"context"
	"errors"
	"testing"

	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"

	"example.com/preemption"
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
		server.PrependReactor("patch", "pods", func(clienttesting.Action) (bool, runtime.Object, error) { return true, nil, denial })
		for _, node := range []string{"a", ""} {
			err := nominate(t.Context(), server, urgent, node)
			if !errors.Is(err, denial) || errors.Is(err, preemption.ErrStale) {
				t.Errorf("for node %q the error is %v, want only the denial", node, err)
			}
		}
	})
}
