package kube_test

import (
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption"
)

// The static pod is the youngest of three, and so kube-scheduler's victim.
func TestAStaticPodIsAVictimOnlyForKubeScheduler(t *testing.T) {
	fill := func(l *lab) {
		mirror := l.pod("Node", "n0-proxy", 4, time.Hour)
		mirror.Annotations = map[string]string{v1.MirrorPodAnnotationKey: "1"}
		l.node(12, mirror, l.pod("ReplicaSet", "web-0", 4, 3*time.Hour), l.pod("ReplicaSet", "web-1", 4, 2*time.Hour))
	}
	inLab(t, "by default", func(l *lab) {
		fill(l)
		l.arrive(1, time.Minute)
		l.want("web-1")
	})
	inLab(t, "as kube-scheduler", func(l *lab) {
		fill(l)
		l.imitateKubeScheduler()
		l.arrive(1, time.Minute)
		l.want("n0-proxy")
	})
}

// The PDB allows nothing. If it covered web, the pod of higher priority would go.
func TestAPDBWithAnInvalidSelectorCoversNoPod(t *testing.T) {
	for value, want := range map[string]string{"two words": "web-01", "billing": "billing-0"} {
		for name, prepare := range map[string]func(*lab){"by default": func(*lab) {}, "as kube-scheduler": (*lab).imitateKubeScheduler} {
			inLab(t, value+" "+name, func(l *lab) {
				l.webs(2)
				billing := l.pod("ReplicaSet", "billing-0", 4, time.Minute)
				billing.Namespace, *billing.Spec.Priority = "other", 500
				l.node(4, billing)
				term := metav1.LabelSelectorRequirement{Key: "app", Operator: metav1.LabelSelectorOpNotIn, Values: []string{value}}
				l.budget(&policyv1.PodDisruptionBudget{
					ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "old"},
					Spec:       policyv1.PodDisruptionBudgetSpec{Selector: &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{term}}},
				})
				prepare(l)
				l.withCluster(func(c *preemption.Cluster) {
					if warned := len(c.Warnings()) > 0; l.objects.AsKubeScheduler && warned != (want == "web-01") {
						l.t.Errorf("the warnings are %v", c.Warnings())
					}
				})
				l.arrive(1, time.Minute)
				l.want(want)
			})
		}
	}
}
