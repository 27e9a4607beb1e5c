package decide

import (
	"context"

	v1 "k8s.io/api/core/v1"
	fwk "k8s.io/kube-scheduler/framework"

	"example.com/preemption/scheduler/internal/dra"
)

// A program may get its own Filter or SignPod from a type that it embeds beside the Decider. Go promotes only the shallowest
// method of a name, and none if two are equally deep. So the Decider's methods lie deep, or they would silently replace a
// program's own. That program's methods win if they are embedded up to seven levels down.
type (
	depth1   struct{ depth2 }
	depth2   struct{ depth3 }
	depth3   struct{ depth4 }
	depth4   struct{ depth5 }
	depth5   struct{ depth6 }
	depth6   struct{ promoted }
	promoted struct{ decider *Decider }
)

// Filter refuses a node whose resources do not suffice for the pod beside the lower pods that were nominated there before
// it. [Decider.Preempt] then evicts nobody. It has the pod wait if that is enough, and else lets it take the node. A
// nominee that is being deleted, or has a scheduling gate, does not count.
//
// Filter refuses nothing without [Policy.WaitForTerminating], in shadow mode, or if the profile has other PostFilter
// plugins than this one, DynamicResources and PreemptibleDevices. It also passes critical pods, pods that never preempt,
// members of pod groups, resizes, and pods for which an extender filters or preempts.
func (p *promoted) Filter(ctx context.Context, cycle fwk.CycleState, pod *v1.Pod, node fwk.NodeInfo) *fwk.Status {
	if dra.IsDryRun(ctx) { // that of PreemptibleDevices comes before the end of filtering
		return nil
	}
	return p.decider.filterNode(cycle, pod, node)
}

// SignPod lets kube-scheduler batch pods although the profile has [Decider.Filter]. It adds nothing to a signature, because
// a node is filtered again before it is reused. It refuses to sign unless [Options.InheritsFilter] reports true. It also
// refuses if the profile runs the plugin at PreFilter, PreScore or Score.
func (p *promoted) SignPod(context.Context, *v1.Pod) ([]fwk.SignFragment, *fwk.Status) {
	if r := p.decider.registration(); r.filter == nil || r.judgesNodes {
		return nil, fwk.NewStatus(fwk.Unschedulable, "the plugin judges nodes by its own rules, so it needs its own SignPod")
	}
	return nil, nil
}
