package decide

import (
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework"

	"example.com/preemption"
	"example.com/preemption/scheduler/internal/statustext"
)

// A pod that only Filter keeps off a node evicts nobody. It waits if the library finds that this is enough. In every other
// case, even after an error, it overtakes the lower nominees.

// waitOrOvertake is the whole attempt of such a pod.
func (a *attempt) waitOrOvertake() {
	if a.withinLimit() {
		a.decision.Reason = a.decide()
	}
	if a.wait != nil {
		a.confirmWait()
	}
	a.overtakes = a.wait == nil
}

// askBeforeOvertaking takes the place of chooseOrWait.
func (a *attempt) askBeforeOvertaking(e preemption.Evaluator, preemptor *preemption.Pod) (c choice, err error) {
	refusals := e.Statuses
	e.Statuses = func(n *preemption.Node) (preemption.Status, bool) {
		if a.isPromised(n.Name) {
			return preemption.Status{}, true
		}
		return refusals(n)
	}
	e.WaitFor = a.waitFor()
	ask := func(p *preemption.Pod) (err error) {
		c.Result, err = e.Preempt(a.ctx, a.state.cluster, p)
		return err
	}
	if own := a.turn.nominatedNode(a.decision.Pod); a.state.cluster.Node(own) != nil {
		err = a.inLine(preemptor, own, ask)
	} else {
		err = ask(preemptor)
	}
	return c, err
}

func (a *attempt) isPromised(node string) bool {
	_, found := slices.BinarySearch(a.promised, node)
	return found
}

// overtake opens one node to the pod's next cycle. The nomination keeps the lower pod from starting there meanwhile, only to
// be evicted.
func (a *attempt) overtake() (*fwk.PostFilterResult, *fwk.Status) {
	node := a.promised[0]
	if own := a.turn.nominatedNode(a.decision.Pod); a.isPromised(own) {
		node = own
	} else if r := a.choice.Result; r != nil && r.Node != nil && a.isPromised(r.Node.Name) {
		node = r.Node.Name
	}
	d := &a.decision
	d.Outcome, d.Node, d.Victims, d.Violations = Ineligible, "", nil, 0
	// An activation during the cycle only leads to the back-off queue, so the hold has a second one follow.
	a.turn.end(phaseIdle, hold{overtakesOn: node, until: a.guard.now})
	a.handle.Activate(klog.FromContext(a.ctx), map[string]*v1.Pod{string(a.pod.UID): a.pod})
	message := statustext.Overtakes(node, a.turn.preemptor.endOfWaits)
	return framework.NewPostFilterResultWithNominatedNode(node), fwk.NewStatus(fwk.Unschedulable, message)
}
