package decide

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption"
	"example.com/preemption/kube"
)

// mixedPods returns one to four pods on a node, from a few workloads of all kinds.
func mixedPods(chance *rand.Rand, node string) (pods []*v1.Pod) {
	oneIn := func(n int) bool { return chance.IntN(n) == 0 }
	kinds := []string{"", "Job", "DaemonSet", "StatefulSet", "Workflow", "PyTorchJob", "Pod", "ReplicaSet", "ReplicaSet", "ReplicaSet", "ReplicaSet", "ReplicaSet", "ReplicaSet", "ReplicaSet"}
	for i := range 1 + chance.IntN(4) {
		pod := jobPod(fmt.Sprint("p", i), node)
		pod.Namespace, pod.Spec.Priority = "shop", new([]int32{-10, -5, 0, 0, 10}[chance.IntN(5)])
		owner := &pod.OwnerReferences[0]
		owner.Kind, owner.Name = kinds[chance.IntN(len(kinds))], fmt.Sprint("w", chance.IntN(2))
		switch {
		case owner.Kind == "":
			pod.OwnerReferences = nil
		case owner.Kind == "Pod":
			owner.Name = []string{"p0-a", "p0-b"}[chance.IntN(2)]
		case owner.Kind == "ReplicaSet" && !oneIn(4): // one of two revisions of a Deployment
			hash := fmt.Sprint("h", chance.IntN(2))
			owner.Name += "-" + hash
			pod.Labels = map[string]string{appsv1.DefaultDeploymentUniqueLabelKey: hash}
		}
		if !oneIn(8) {
			pod.Status.StartTime = new(metav1.Unix(1+chance.Int64N(5), 0))
		}
		if !oneIn(3) {
			pod.Status.Conditions = []v1.PodCondition{{Type: v1.PodReady, Status: v1.ConditionTrue}}
		}
		if oneIn(10) {
			pod.Annotations = map[string]string{"karpenter.sh/do-not-disrupt": "true"}
		}
		if oneIn(15) {
			pod.DeletionTimestamp = new(metav1.Unix(9, 0))
		}
		pods = append(pods, pod)
	}
	return pods
}

// The preemptor needs all of node a, or all of node b. SpareLastReplicas has to move it to the other node if and
// only if the plugin finds that this spares somebody.
func TestHarmAgreesWithTheLibrary(t *testing.T) {
	check := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	node := func(name string, cpu int64) *preemption.Node {
		return &preemption.Node{Name: name, Allocatable: preemption.Resources{preemption.CPU: cpu, preemption.PodCount: 9}}
	}
	urgent := &preemption.Pod{Name: "urgent", Priority: 100, Requests: preemption.Resources{preemption.CPU: 5}}
	moves := 0
	for seed := range uint64(10_000) {
		chance := rand.New(rand.NewPCG(seed, 0))
		on := map[string][]*v1.Pod{"a": mixedPods(chance, "a"), "b": mixedPods(chance, "b")}
		all := slices.Concat(on["a"], on["b"], mixedPods(chance, "small"), mixedPods(chance, ""))
		d := deciderSeeing(t, all...)
		state := preemption.ClusterState{Nodes: []*preemption.Node{node("a", 5), node("b", 5), node("small", 4)}, AsKubeScheduler: true}
		for _, object := range all {
			pod, err := kube.PodRequesting(object, preemption.Resources{preemption.CPU: 1}, nil)
			check(err)
			state.Pods = append(state.Pods, pod)
			if chance.IntN(15) == 0 {
				d.siblings.recent.add([]*v1.Pod{object})
			}
		}
		cluster, err := preemption.NewCluster(state)
		check(err)
		choose := func(spare bool, recent []*preemption.Pod) string {
			e := preemption.Evaluator{SpareLastReplicas: spare, RecentVictims: recent}
			r, err := e.Preempt(t.Context(), cluster, urgent)
			check(err)
			return r.Node.Name
		}
		costOn := func(node string) cost {
			c := costOf(on[node], 0)
			c.harm = d.harmBy(on[node])
			return c
		}
		grave := func(node string) int { return len(costOn(node).harm.outages) + len(costOn(node).harm.unique) }
		first, unshared := choose(false, d.siblings.recent.list()), choose(false, nil)
		if grave(first) > grave(unshared) { // with the rule, a burst is not shared at that price
			first = unshared
		}
		was, other := costOn(first), costOn(map[string]string{"a": "b", "b": "a"}[first])
		moved := choose(true, d.siblings.recent.list()) != first
		if moved != other.spares(was) {
			t.Fatalf("seed %d: the library moves from %+v to %+v: %t", seed, was, other, moved)
		}
		if moved {
			moves++
		}
	}
	if moves < 100 {
		t.Errorf("only %d decisions have moved, which is too few to test the rule", moves)
	}
}
