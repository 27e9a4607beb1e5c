//go:build unix

package simulation

import (
	"fmt"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	featuregatetesting "k8s.io/component-base/featuregate/testing"
	"k8s.io/kubernetes/pkg/features"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"

	"example.com/preemption/internal/testkit/promises"
	"example.com/preemption/internal/testkit/size"
)

// The large scenes are left out, because the first alone takes minutes here.
func TestPromises(t *testing.T) {
	scenes := promises.ShortScenes()
	if size.Full() {
		scenes = promises.Scenes()
	}
	promises.Check(t, scenes, playTableScene)
}

// playTableScene gives the plugin no arguments. The scores are kube-scheduler's own, because those lead a victim's replacement back.
func playTableScene(t *testing.T, s *promises.Scene) (outcome promises.Outcome) {
	if len(s.Gangs()) > 0 {
		featuregatetesting.SetFeatureGateDuringTest(t, utilfeature.DefaultFeatureGate, features.GenericWorkload, true)
	}
	_, profile := trouble{}.profiles(t)
	profile = withoutArgs(profile)
	profile.Plugins.PreScore, profile.Plugins.Score = config.PluginSet{}, config.PluginSet{}

	table := &tablePlay{scene: s, workloadOfBatch: map[*promises.Batch]*workload{}}
	stage(t, trouble{}, 0, profile, table.populate, func(p *play) {
		begun := time.Since(p.began)
		p.locked(table.plan)
		time.Sleep(s.Length)
		p.locked(func() { outcome = table.outcome(begun) })
		if s.Judge(outcome) != nil {
			p.locked(func() { t.Log(p.story()) })
		}
	})
	return outcome
}

// A tablePlay has a workload for each batch of a scene.
type tablePlay struct {
	*play
	scene           *promises.Scene
	workloadOfBatch map[*promises.Batch]*workload
}

func (p *tablePlay) populate(stage *play) {
	p.play = stage
	for _, n := range p.scene.Nodes {
		p.addNode(&node{name: n.Name, milliCPU: promises.NodeMilliCPU, labels: n.Labels(), hangs: n.Hangs})
	}
	for _, b := range p.scene.Gangs() {
		p.addGroup(&workload{name: b.Group, priority: b.Priority}, int32(b.Size()))
	}
	served := map[string]bool{}
	for _, b := range p.scene.Batches {
		w := &workload{name: b.Name, kind: b.Kind, priority: b.Priority, milliCPU: b.MilliCPU, graceSeconds: int64(b.Grace.Seconds()),
			scheduler: v1.DefaultSchedulerName, complete: func(pod *v1.Pod) { completeTablePod(pod, b) }}
		if b.Group != "" {
			w.group = &b.Group
		}
		p.workloadOfBatch[b] = w
		if b.Kind == "ReplicaSet" && !served[b.Owner] { // with a Service, kube-scheduler's default spread applies
			served[b.Owner] = true
			p.publishNew(&v1.Service{Namespace: namespace, Name: b.Owner, Spec: v1.ServiceSpec{Selector: map[string]string{promises.OwnerLabel: b.Owner}}})
		}
		for _, i := range b.RunsOn {
			p.addOldPod(w, p.nodes[i], promises.Age(i))
		}
	}
}

func completeTablePod(pod *v1.Pod, b *promises.Batch) {
	selector := func(t *promises.Term) *metav1.LabelSelector {
		ofOwners := metav1.LabelSelectorRequirement{Key: promises.OwnerLabel, Operator: metav1.LabelSelectorOpIn, Values: t.Owners}
		return &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{ofOwners}}
	}
	pod.Labels[promises.OwnerLabel] = b.Owner
	pod.OwnerReferences[0].Name, pod.OwnerReferences[0].UID = b.Owner, types.UID(b.Owner)
	spec := &pod.Spec
	spec.TerminationGracePeriodSeconds = new(int64(b.Grace.Seconds()))
	if b.Zone != "" {
		spec.NodeSelector = map[string]string{promises.ZoneLabel: b.Zone}
	}
	if b.HostPort != 0 {
		spec.Containers[0].Ports = []v1.ContainerPort{{HostPort: b.HostPort}}
	}
	if t := b.Avoids; t != nil {
		terms := []v1.PodAffinityTerm{{TopologyKey: t.Key, LabelSelector: selector(t)}}
		spec.Affinity = &v1.Affinity{PodAntiAffinity: &v1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: terms}}
	}
	if t := b.Spreads; t != nil {
		spec.TopologySpreadConstraints = []v1.TopologySpreadConstraint{
			{TopologyKey: t.Key, MaxSkew: 1, WhenUnsatisfiable: v1.DoNotSchedule, LabelSelector: selector(t)},
		}
	}
}

// plan sets the timers of the scene, which begins now.
func (p *tablePlay) plan() {
	for _, b := range p.scene.Batches {
		w := p.workloadOfBatch[b]
		p.planForEach(w, b.Deleted, func(pod *v1.Pod) {
			if p.node(pod.Spec.NodeName).hangs {
				p.end(pod.Name, never)
			} else {
				p.end(pod.Name, b.Grace.Seconds())
			}
		})
		p.planForEach(w, b.Finishes, func(pod *v1.Pod) { p.removePod(pod.Name) })
		p.after(b.Arrives+reactionTime, func() {
			for range b.Pending {
				p.addPod(w)
			}
		})
	}
	for _, at := range p.scene.Restarts {
		p.after(at, func() { p.restart() })
	}
}

// planForEach acts on a workload's pods at a time, unless that is zero.
func (p *tablePlay) planForEach(w *workload, at time.Duration, do func(*v1.Pod)) {
	if at == 0 {
		return
	}
	p.after(at, func() {
		for _, pod := range p.podsOf(w, func(pod *v1.Pod) bool { return pod.DeletionTimestamp == nil }) {
			do(pod)
		}
	})
}

// outcome reads the bindings from the pods' histories, whose times count from before the scene.
func (p *tablePlay) outcome(begun time.Duration) promises.Outcome {
	o := promises.Outcome{Victims: len(p.victims)}
	for b, w := range p.workloadOfBatch {
		for i := range w.created {
			if seconds, isBound := firstNote(p.history[fmt.Sprintf("%s-%02d", w.name, i+1)], "bound to"); isBound {
				o.Started(b, time.Duration(seconds*float64(time.Second))-begun)
			}
		}
	}
	return o
}
