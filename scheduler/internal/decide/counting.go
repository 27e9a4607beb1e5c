package decide

import (
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/names"

	"example.com/preemption"
	"example.com/preemption/internal/library"
	"example.com/preemption/internal/waiting"
	"example.com/preemption/kube"
)

// The library decides as if a pod's nominated siblings had started. The profile's filters have to
// confirm that decision, so they are told of the same nominees.

// mayCount reports whether the pod counts nominees at all.
func (a *attempt) mayCount() bool {
	// A pod that has lost its room would evict in vain again whenever a sibling retries a failing eviction.
	if a.guard == nil || a.policy.Shadow || a.turn.preemptor.lostRoom || a.whyLeft() != "" {
		return false
	}
	if len(a.promised) > 0 { // the library counts only for a pod that fits nowhere
		return false
	}
	// The library does not know the profile's default spreads.
	a.profile.once.Do(func() { a.profile.look(a.ctx) })
	isSpread := slices.Contains(a.profile.plugins, names.PodTopologySpread) && !a.cycle.GetSkipFilterPlugins().Has(names.PodTopologySpread)
	return a.profile.listed && (!isSpread || a.profile.spreads(a.pod))
}

// countNominees asks the library whom it will count.
func (a *attempt) countNominees(preemptor *preemption.Pod) error {
	e, c := preemption.Evaluator{}, a.state.cluster
	library.Rules.SetOwnRules(&e, a.mayCount())
	a.counted = e.CountedNominees(a.ctx, c, preemptor)
	own := a.turn.nominatedNode(a.decision.Pod)
	if len(a.counted) == 0 || len(c.NominatedTo(own)) == 0 {
		return nil
	}
	// The choice of victims does not see the pod's own nomination, which may be what keeps its siblings from starting.
	return a.inLine(preemptor, own, func(nominee *preemption.Pod) error {
		a.counted = e.CountedNominees(a.ctx, c, nominee)
		return nil
	})
}

// countingView has the library's filters count the same nominees outside a decision.
type countingView struct {
	*preemption.Cluster
	waiting.Counted[*preemption.Pod]
}

func (a *attempt) view() preemption.View {
	if len(a.counted) == 0 {
		return a.state.cluster
	}
	counted := make(waiting.Counted[*preemption.Pod], len(a.counted))
	for _, p := range a.counted {
		counted[p] = true
	}
	return &countingView{a.state.cluster, counted}
}

// cycleOn returns the cycle for a test of one node, with the counted nominees of the others. The test adds the node's own.
func (a *attempt) cycleOn(node string) fwk.CycleState {
	if len(a.counted) == 0 {
		return a.cycle
	}
	cycle := skipping(a.cycle, sets.New(a.profile.plugins...).Delete(names.PodTopologySpread, names.InterPodAffinity))
	for _, p := range a.counted {
		x := a.state.nominees[types.UID(p.UID)]
		if x == nil || x.node == node {
			continue
		}
		if err := a.addTo(cycle, kube.PodOf(p), x.node); err != nil {
			klog.FromContext(a.ctx).Error(err, "The filters cannot count a nominee", "pod", klog.KObj(a.pod), "nominee", p)
		}
	}
	cycle.SetSkipFilterPlugins(a.cycle.GetSkipFilterPlugins())
	return cycle
}

func (a *attempt) addTo(cycle fwk.CycleState, nominee *v1.Pod, name string) error {
	node, err := a.handle.SnapshotSharedLister().NodeInfos().Get(name)
	if err != nil {
		return err
	}
	info, err := framework.NewPodInfo(nominee)
	if err != nil {
		return err
	}
	return a.handle.RunPreFilterExtensionAddPod(a.ctx, cycle, a.pod, info, node).AsError()
}

// skipping returns a copy of a cycle in which these plugins take no part either.
func skipping(cycle fwk.CycleState, plugins sets.Set[string]) fwk.CycleState {
	clone := cycle.Clone()
	clone.SetSkipFilterPlugins(cycle.GetSkipFilterPlugins().Union(plugins))
	return clone
}
