package kube_test

import (
	"fmt"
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
					Namespace: "default", Name: "old",
					Spec: policyv1.PodDisruptionBudgetSpec{Selector: &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{term}}},
				})
				prepare(l)
				l.withCluster(func(c *preemption.Cluster) {
					if warned := len(c.Warnings()) > 0; l.imitates && warned != (want == "web-01") {
						l.t.Errorf("the warnings are %v", c.Warnings())
					}
				})
				l.arrive(1, time.Minute)
				l.want(want)
			})
		}
	}
}

// The sweep's pending pods have never run. So its youngest pod goes, and not the only pod of a training of 70 hours.
func TestABacklogIsNoLoss(t *testing.T) {
	for name, c := range map[string]struct {
		kind    string
		pending int
		gates   []v1.PodSchedulingGate
	}{
		"of a Job":          {kind: "Job", pending: 5},
		"of gated replicas": {kind: "ReplicaSet", pending: 2, gates: []v1.PodSchedulingGate{{Name: "example.com/queue"}}},
		"without a backlog": {kind: "Job"},
	} {
		inLab(t, name, func(l *lab) {
			l.node(4, l.pod("Job", "training-0", 4, 70*time.Hour))
			for i := range 3 {
				l.node(4, l.pod(c.kind, fmt.Sprint("sweep-", i), 4, time.Duration(5-i)*time.Minute))
			}
			for i := range c.pending {
				p := l.pod(c.kind, fmt.Sprint("sweep-p", i), 4, 0)
				p.Spec.SchedulingGates = c.gates
				l.put(p)
			}
			l.arrive(1, time.Minute)
			l.want("sweep-2")
		})
	}
}

func TestABurstIsSharedAmongServices(t *testing.T) {
	inLab(t, "three pods", func(l *lab) {
		for i := range 6 {
			l.node(4, l.pod("ReplicaSet", fmt.Sprint("search-", i), 4, time.Duration(90-i)*time.Hour))
		}
		l.webs(3)
		l.arrive(3, time.Minute)
		l.want("web-02", "search-5", "search-4")
	})
}

func TestRunsThatFailWithAnyPodAreNotSpared(t *testing.T) {
	inLab(t, "a burst ends two trainings", func(l *lab) {
		for i := range 8 {
			l.node(4, l.pod("PyTorchJob", fmt.Sprintf("run%d-%d", i/2, i%2), 4, time.Duration(40-i/2*10)*time.Hour))
		}
		l.arrive(4, time.Minute)
		l.want("run2-0", "run2-1", "run3-0", "run3-1")
	})
	inLab(t, "the new workflow goes", func(l *lab) {
		l.node(4, l.pod("Workflow", "new-0", 4, time.Minute))
		l.node(4, l.pod("Workflow", "long-0", 4, 14*time.Hour))
		l.node(4, l.pod("Workflow", "long-1", 4, 15*time.Hour))
		l.arrive(1, time.Minute)
		l.want("new-0")
	})
}

// All executors would end with their driver.
func TestExecutorsGoBeforeTheirDriver(t *testing.T) {
	inLab(t, "a Job owns the driver", func(l *lab) {
		l.node(4, l.pod("Job", "etl-driver", 4, 10*time.Minute))
		l.node(4, l.pod("Pod", "etl-driver-0", 2, 5*time.Minute), l.pod("Pod", "etl-driver-1", 2, 5*time.Minute))
		l.node(4, l.pod("Pod", "etl-driver-2", 2, 4*time.Minute), l.pod("Pod", "etl-driver-3", 2, 4*time.Minute))
		l.arrive(1, time.Minute)
		l.want("etl-driver-2", "etl-driver-3")
	})
}
