package scheduler

import (
	"fmt"
	"maps"
	"math"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
	"k8s.io/kubernetes/pkg/scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/names"

	"example.com/preemption"
)

type scorer struct {
	pluginKind
	weight int64
}

// scorersOf leaves out the scores for images, volume capacity and devices.
func scorersOf(profile *config.KubeSchedulerProfile) (scorers []scorer) {
	for _, name := range []string{
		names.TaintToleration, names.NodeAffinity, names.NodeResourcesFit, names.PodTopologySpread, names.InterPodAffinity, names.NodeResourcesBalancedAllocation,
	} {
		if p, on := enabled(profile, profile.Plugins.Score, name); on {
			scorers = append(scorers, scorer{kindOf(profile, name), int64(max(p.Weight, 1))})
		}
	}
	return scorers
}

// Best returns those of the feasible nodes that have the highest score, in their order.
// kube-scheduler picks one of them at random.
func (p *Profile) Best(view preemption.View, pod *preemption.Pod, feasible []*preemption.Node) ([]*preemption.Node, error) {
	if len(feasible) < 2 {
		return feasible, nil
	}
	snapshot, err := p.upstream.snapshots.of(view)
	if err != nil {
		return nil, err
	}
	object, err := podOf(pod)
	if err == nil {
		err = p.addOwner(object)
	}
	if err != nil {
		return nil, err
	}
	infos, totals := make([]fwk.NodeInfo, len(feasible)), make([]int64, len(feasible))
	for i, n := range feasible {
		infos[i] = snapshot.byKey[n].info
	}
	for _, s := range p.scorers {
		scores, status := s.run(p.upstream.handle(snapshot), object, infos)
		if !status.IsSuccess() && !status.IsSkip() {
			return nil, fmt.Errorf("scoring pod %s with %s: %w", pod, s.name, status.AsError())
		}
		for i := range scores {
			if s.name == names.NodeResourcesBalancedAllocation && p.options.Release.Before(preemption.Release136) {
				scores[i].Score = balanceWith(pod, infos[i])
			}
			totals[i] += s.weight * scores[i].Score
		}
	}
	var best []*preemption.Node
	top := slices.Max(totals)
	for i, n := range feasible {
		if totals[i] == top {
			best = append(best, n)
		}
	}
	return best, nil
}

func (s scorer) run(h handle, pod *v1.Pod, nodes []fwk.NodeInfo) (fwk.NodeScoreList, *fwk.Status) {
	built, err := s.factory(silent, s.args, h)
	if err != nil {
		return nil, fwk.AsStatus(err)
	}
	state, plugin := framework.NewCycleState(), built.(fwk.ScorePlugin)
	if status := built.(fwk.PreScorePlugin).PreScore(silent, state, pod, nodes); !status.IsSuccess() {
		return nil, status
	}
	scores := make(fwk.NodeScoreList, len(nodes))
	for i, n := range nodes {
		score, status := plugin.Score(silent, state, pod, n)
		if !status.IsSuccess() {
			return nil, status
		}
		scores[i] = fwk.NodeScore{Name: n.Node().Name, Score: score}
	}
	if e := plugin.ScoreExtensions(); e != nil {
		return scores, e.NormalizeScore(silent, state, pod, scores)
	}
	return scores, nil
}

// balanceWith scores the balance of cpu and memory with the pod, as releases before 1.36
// do. Later ones score how the pod changes that balance.
func balanceWith(pod *preemption.Pod, n fwk.NodeInfo) int64 {
	used, all := n.GetRequested(), n.GetAllocatable()
	if all.GetMilliCPU() == 0 || all.GetMemory() == 0 {
		return fwk.MaxScore
	}
	cpu := min(float64(used.GetMilliCPU()+pod.Requests[preemption.CPU])/float64(all.GetMilliCPU()), 1)
	memory := min(float64(used.GetMemory()+pod.Requests[preemption.Memory])/float64(all.GetMemory()), 1)
	return int64((1 - math.Abs(cpu-memory)/2) * float64(fwk.MaxScore))
}

// addOwner supplies the selector for the default topology spread. The owner may not exist
// yet, so the labels that its pods share stand for it.
func (p *Profile) addOwner(pod *v1.Pod) error {
	owner := metav1.GetControllerOfNoCopy(pod)
	if owner == nil {
		return nil
	}
	meta, selector := metav1.ObjectMeta{Namespace: pod.Namespace, Name: owner.Name}, &metav1.LabelSelector{MatchLabels: maps.Clone(pod.Labels)}
	apps := p.upstream.informers.Apps().V1()
	switch owner.Kind {
	case "ReplicaSet":
		return apps.ReplicaSets().Informer().GetStore().Add(&appsv1.ReplicaSet{ObjectMeta: meta, Spec: appsv1.ReplicaSetSpec{Selector: selector}})
	case "StatefulSet":
		for _, own := range []string{appsv1.StatefulSetPodNameLabel, appsv1.PodIndexLabel, appsv1.ControllerRevisionHashLabelKey} {
			delete(selector.MatchLabels, own)
		}
		return apps.StatefulSets().Informer().GetStore().Add(&appsv1.StatefulSet{ObjectMeta: meta, Spec: appsv1.StatefulSetSpec{Selector: selector}})
	}
	return nil
}
