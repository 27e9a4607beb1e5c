package plugin

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

func ownedBy(kind, name string, p *v1.Pod) *v1.Pod {
	p.OwnerReferences = []metav1.OwnerReference{{Kind: kind, Name: name, Controller: new(true)}}
	return p
}

// replicas returns n pods of a service on one node. The cpu is what they request together.
func replicas(service, on string, n int, cpu, start int64) (pods []*v1.Pod) {
	for i := range n {
		pods = append(pods, ownedBy("ReplicaSet", service, pod(fmt.Sprint(service, "-", on, "-", i), on, 10, cpu/int64(n), start)))
	}
	return pods
}

// services fills one node for each name with a pod of that service. The first pod is the youngest.
func services(args Args, names ...string) setup {
	s := setup{args: args}
	for i, name := range names {
		on := fmt.Sprint("n", i+1)
		s.nodes, s.pods = append(s.nodes, node(on, 2000)), append(s.pods, replicas(name, on, 1, 2000, int64(1000-i))...)
	}
	return s
}

// Three preemptors are decided before the snapshot shows any victim as terminating.
func TestLastReplicasGoLastInABurst(t *testing.T) {
	for _, more := range []string{"", "crossCheck: Full", "nodes: Sample", "nodes: Sample, crossCheck: Full",
		"budgets: Respected, sparePinned: true", "evictInTurn: 1m, minRunTime: 1m"} {
		t.Run(more, func(t *testing.T) {
			args, err := parseArgs(&runtime.Unknown{Raw: []byte("{" + more + "}")})
			if err != nil {
				t.Fatal(err)
			}
			s := services(*args, "checkout", "cart", "cart", "search", "search")
			b := newPolicyBench(t, s)
			b.wantEvicts(urgent("a"), "n2", "cart-n2-0")
			b.wantEvicts(urgent("b"), "n4", "search-n4-0")
			b.wantEvicts(urgent("c"), "n1", "checkout-n1-0")
			b.wantAgreement()

			s.args.Shadow = true
			newPolicyBench(t, s).wantEvicts(urgent("a"), "n1", "checkout-n1-0")
		})
	}
}

// train is the younger job, so kube-scheduler evicts it.
func TestJobWithFewerGPUsIsEvicted(t *testing.T) {
	for more, want := range map[string][2]string{
		"": {"n1", "notebook"}, "crossCheck: Full": {"n1", "notebook"}, "nodes: Sample": {"n1", "notebook"}, "shadow: true": {"n2", "train"},
	} {
		t.Run(more, func(t *testing.T) {
			args, err := parseArgs(&runtime.Unknown{Raw: []byte("{" + more + "}")})
			if err != nil {
				t.Fatal(err)
			}
			s := setup{args: *args}
			for i, name := range []string{"notebook", "train"} {
				n, gpus := node(fmt.Sprint("n", i+1), 2000), *resource.NewQuantity(int64(1+7*i), resource.DecimalSI)
				job := ownedBy("Job", name, pod(name, n.Name, 10, 2000, int64(i+1)))
				n.Status.Allocatable["example.com/gpu"], job.Spec.Containers[0].Resources.Requests["example.com/gpu"] = gpus, gpus
				s.nodes, s.pods = append(s.nodes, n), append(s.pods, job)
			}
			b := newPolicyBench(t, s)
			b.wantEvicts(urgent("a"), want[0], want[1])
			b.wantAgreement()
		})
	}
}

// The two pods on n1 are equally good victims for kube-scheduler, so MoreImportantVictim tells it which to keep.
func TestLastReplicasInShadowMode(t *testing.T) {
	for _, c := range []struct{ kept, evicted, result string }{
		{"search-n1-0", "checkout-n1-0", "other_victims"},
		{"checkout-n1-0", "search-n1-0", "same"},
	} {
		b := newPolicyBench(t, setup{args: Args{Shadow: true}, nodes: []*v1.Node{node("n1", 4000), node("small", 100)},
			pods: slices.Concat(replicas("checkout", "n1", 1, 2000, 1), replicas("search", "n1", 1, 2000, 1), replicas("search", "small", 1, 100, 1))})
		b.plugin.MoreImportantVictim = func(x, _ victim) bool { return x.Pods()[0].GetPod().Name == c.kept }
		shadowDecisions.Reset()
		b.wantEvicts(urgent("a"), "n1", c.evicted)
		if want := "shadow_decisions_total " + c.result + " 1"; !slices.Contains(series(t, "test"), want) {
			t.Errorf("no series %q", want)
		}
	}
}

// The first victim terminates on n1. The pod needs either the rest there, or all pods of n2.
func TestResumedPreemptorSparesLastReplicas(t *testing.T) {
	job := []*v1.Pod{ownedBy("Job", "job", pod("job", "n2", 10, 2000, 2))}
	for name, c := range map[string]struct {
		rest, other []*v1.Pod
		want        string
	}{
		"a move would cause an outage": {replicas("search", "n1", 2, 1000, 2), replicas("checkout", "n2", 1, 2000, 2), "n1"},
		"a move avoids an outage":      {replicas("checkout", "n1", 1, 1000, 2), replicas("search", "n2", 2, 2000, 2), "n2"},
		"that takes too many pods":     {replicas("checkout", "n1", 1, 1000, 2), replicas("search", "n2", 4, 2000, 2), "n1"},
		"a Job is no substitute":       {replicas("checkout", "n1", 1, 1000, 2), job, "n1"},
	} {
		s := halfCleared()
		s.nodes = append(s.nodes, node("small", 100))
		s.pods = slices.Concat(s.pods[:1], c.rest, c.other, replicas("search", "small", 1, 100, 1))
		if got, status := newPolicyBench(t, s).schedule(nominatedTo("n1", urgent("a"))); got != c.want {
			t.Errorf("%s: node %q (%v), want %s", name, got, status, c.want)
		}
	}
}

// The pod needs checkout and one replica of search, or four of search. Each round evicts one pod.
func TestInterruptedEvictionsStillSpareTheLastReplica(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newPolicyBench(t, setup{args: Args{Budgets: BudgetsRespected}, nodes: []*v1.Node{node("n1", 4000)},
			pods: slices.Concat(replicas("checkout", "n1", 1, 1500, 2), replicas("search", "n1", 5, 2500, 1))})
		var evicted []string
		allowed := 0
		b.onRemoval(func(pod string) error {
			if len(evicted) == allowed {
				return errors.New("injected")
			}
			evicted = append(evicted, pod)
			return nil
		})
		for range 4 {
			allowed++
			b.tryFor(1, "library", nominatedTo("n1", urgent("a")))
		}
		if len(evicted) != 4 || slices.Contains(evicted, "checkout-n1-0") {
			t.Errorf("evicted %v, want four replicas of search", evicted)
		}
	})
}

// The youngest pod is a replica of web. It changes after the plugin has built its cluster for another preemptor.
func TestChangedAnnotationOrReadinessReachesTheDecision(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*v1.Pod)
		want   string
	}{
		"no change":          {func(*v1.Pod) {}, "n1"},
		"unique":             {func(p *v1.Pod) { p.Annotations = map[string]string{"karpenter.sh/do-not-disrupt": "true"} }, "n2"},
		"the only ready pod": {func(p *v1.Pod) { ready(p, "web") }, "n2"},
	} {
		s := services(Args{}, "web", "search", "search", "web")
		b := newPolicyBench(t, s)
		b.wantEvicts(pod("lowest", "", 1, 2000, 0), "")
		s.pods[0] = s.pods[0].DeepCopy()
		c.change(s.pods[0])
		b.replacePods(s.nodes, s.pods...)
		if got, status := b.schedule(urgent("a")); got != c.want {
			t.Errorf("%s: node %q (%v), want %s", name, got, status, c.want)
		}
	}
}
