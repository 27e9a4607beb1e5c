package ledger

import (
	"errors"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"

	"example.com/preemption/kube/stable/ledger"
)

func TestOneForEachScheduler(t *testing.T) {
	ours, other := informers.NewSharedInformerFactory(fake.NewSimpleClientset(), 0), informers.NewSharedInformerFactory(fake.NewSimpleClientset(), 0)
	if first := For(t.Context(), ours); For(t.Context(), ours) != first || For(t.Context(), other) == first {
		t.Error("want one ledger for each scheduler")
	}
}

func TestShrinkingTo(t *testing.T) {
	for name, c := range map[string]struct {
		uid          types.UID
		spec, status int32
		want         bool
	}{
		"it shrinks":                 {"db", 2, 6, true},
		"it may have grown since":    {"db", 2, 2, false},
		"it grows":                   {"db", 6, 2, false},
		"another has taken its name": {"other", 2, 6, false},
	} {
		factory := informers.NewSharedInformerFactory(fake.NewSimpleClientset(), 0)
		l := For(t.Context(), factory)
		set := &appsv1.StatefulSet{Namespace: "ns", Name: "db", UID: c.uid}
		set.Spec.Replicas, set.Status.Replicas = &c.spec, c.status
		if err := errors.Join(l.Enable(), factory.Apps().V1().StatefulSets().Informer().GetStore().Add(set)); err != nil {
			t.Fatal(err)
		}
		var source ledger.ShrinkingSource = l.source
		replicas, shrinking := source.ShrinkingTo("ns", &metav1.OwnerReference{Name: "db", UID: "db"})
		if shrinking != c.want || shrinking && replicas != c.spec {
			t.Errorf("%s: %d, %t", name, replicas, shrinking)
		}
	}
}
