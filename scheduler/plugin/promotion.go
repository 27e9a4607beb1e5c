package plugin

import (
	"context"

	v1 "k8s.io/api/core/v1"
	fwk "k8s.io/kube-scheduler/framework"

	"example.com/preemption/scheduler/decide"
)

// Filter and SignPod lie deep, so that they replace no method that a program embeds beside the Plugin. Package decide
// explains that. They lie one level deeper than there, or a program that embeds both types would have no Filter at all.
//
// There is no PreFilter, because its Skip would also skip a program's own Filter.
type (
	depth1   struct{ depth2 }
	depth2   struct{ depth3 }
	depth3   struct{ depth4 }
	depth4   struct{ depth5 }
	depth5   struct{ depth6 }
	depth6   struct{ depth7 }
	depth7   struct{ promoted }
	promoted struct{ decider *decide.Decider }
)

// Filter keeps a pod out of the room of lower pods that were nominated to the node before it. It refuses nothing without
// [Args.WaitForTerminating]. [decide.Decider.Filter] lists the other exceptions.
func (p promoted) Filter(ctx context.Context, state fwk.CycleState, pod *v1.Pod, node fwk.NodeInfo) *fwk.Status {
	return p.decider.Filter(ctx, state, pod, node)
}

// SignPod lets kube-scheduler batch pods although the profile has [Plugin.Filter]. For a program that embeds the Plugin, it
// signs only if InheritsFilter is set, and the profile does not run that program at PreFilter, PreScore or Score.
func (p promoted) SignPod(ctx context.Context, pod *v1.Pod) ([]fwk.SignFragment, *fwk.Status) {
	return p.decider.SignPod(ctx, pod)
}
