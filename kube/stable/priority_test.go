package stable_test

import (
	"testing"

	v1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption"
	"example.com/preemption/kube/stable"
)

func TestPodWithAClassAndNoPriority(t *testing.T) {
	classes := stable.NewPriorityClasses([]*schedulingv1.PriorityClass{{Name: "high", Value: 1000}})
	created := metav1.Unix(1, 0)
	stored := metav1.ObjectMeta{UID: "u", ResourceVersion: "7", CreationTimestamp: created}
	for _, c := range []struct {
		name    string
		meta    metav1.ObjectMeta
		classes *stable.PriorityClasses
		want    int32
	}{
		{name: "stored", meta: stored, classes: classes, want: 0},
		{name: "stored, in a scheduler that reads no classes", meta: stored, want: 0},
		{name: "new", classes: classes, want: 1000},
		{name: "handwritten", meta: metav1.ObjectMeta{UID: "u", CreationTimestamp: created}, classes: classes, want: 1000},
		{name: "exported without its UID", meta: metav1.ObjectMeta{ResourceVersion: "7", CreationTimestamp: created}, classes: classes, want: 1000},
		{name: "from a fake client", meta: metav1.ObjectMeta{UID: "u", ResourceVersion: "7"}, classes: classes, want: 1000},
	} {
		t.Run(c.name, func(t *testing.T) {
			object := &v1.Pod{ObjectMeta: c.meta, Spec: v1.PodSpec{PriorityClassName: "high"}}
			p, err := stable.Pod(preemption.Release134, object, c.classes)
			if err != nil {
				t.Fatal(err)
			}
			if p.Priority != c.want {
				t.Errorf("priority %d, want %d", p.Priority, c.want)
			}
		})
	}
}
