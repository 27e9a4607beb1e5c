package simulation

// The library knows agents, static pods, rollouts, backlogs and training jobs. These scenes show that its rules for them reach the
// plugin without arguments. Their expected values are model-labelled.

import (
	"slices"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"
)

func ofKind(kind, name string, priority int32) *workload {
	w := service(name, priority, 1000, 30)
	w.kind = kind
	return w
}

// oneNodeEach gives each pod a node, the youngest last. It returns the arrival of some urgent pods, one in two minutes.
func (p *play) oneNodeEach(urgentPods int, pods ...*workload) func() {
	for _, w := range pods {
		p.fill("main", w)
	}
	urgent := ofKind("Job", "urgent", preemptorPriority)
	return func() {
		for i := range urgentPods {
			p.in(float64(120*i), func() { p.addPod(urgent) })
		}
	}
}

// An agent's replacement is the youngest pod, so kube-scheduler evicts it at each visit.
func TestThePluginEvictsASpareReplicaInsteadOfAnAgent(t *testing.T) {
	scene(func(p *play) func() {
		web := ofKind("ReplicaSet", "web", 10)
		return p.oneNodeEach(2, web, web, web, web, ofKind("DaemonSet", "agent", 10))
	}).wantWithoutArgs(t, 2, "agent")
}

// Deleting the mirror of a static pod frees nothing.
func TestThePluginEvictsNoStaticPod(t *testing.T) {
	scene(func(p *play) func() {
		return p.oneNodeEach(1, ofKind("Job", "batch", 20), ofKind("Node", "proxy", 10))
	}).wantWithoutArgs(t, 1, "proxy")
}

// The only pod of the new revision is not ready. It is no last replica, because both revisions are one workload.
func TestThePluginTakesNoReadyReplicaForARolloutsFirstPod(t *testing.T) {
	scene(func(p *play) func() {
		old := ofKind("ReplicaSet", "web-old", 10)
		begin := p.oneNodeEach(1, old, old, ofKind("ReplicaSet", "web-new", 10))
		for name, hash := range map[string]string{"web-old-01": "old", "web-old-02": "old", "web-new-01": "new"} {
			p.updatePod(name, func(pod *v1.Pod) { pod.Labels[appsv1.DefaultDeploymentUniqueLabelKey] = hash })
		}
		p.updatePod("web-new-01", func(pod *v1.Pod) {
			podutil.UpdatePodCondition(&pod.Status, &v1.PodCondition{Type: v1.PodReady, Status: v1.ConditionFalse})
		})
		return begin
	}).wantWithoutArgs(t, 1, "web-old")
}

// A Job runs two pods, and five more have never had room. That is no loss for which the only pod of checkout should go.
func TestThePluginTakesNoServiceDownForABacklog(t *testing.T) {
	scene(func(p *play) func() {
		sweep := ofKind("Job", "sweep", 10)
		begin := p.oneNodeEach(2, ofKind("ReplicaSet", "checkout", 10), sweep, sweep)
		for range 5 {
			p.addPod(sweep)
		}
		return begin
	}).wantWithoutArgs(t, 2, "checkout")
}

// A training job fails with its first victim, so the next victims are its other pods, and not those of an older one.
func TestThePluginEndsOnlyOneTrainingJob(t *testing.T) {
	scene(func(p *play) func() {
		jobs := []*workload{ofKind("PyTorchJob", "older", 10), ofKind("PyTorchJob", "younger", 10)}
		return p.oneNodeEach(3, slices.Concat(slices.Repeat(jobs[:1], 3), slices.Repeat(jobs[1:], 3))...)
	}).wantWithoutArgs(t, 3, "older")
}
