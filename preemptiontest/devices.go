package preemptiontest

import (
	"cmp"
	"math/big"
	"slices"
	"strings"

	"example.com/preemption"
	"example.com/preemption/internal/claimed"
)

// A deviceRule says that among equally many victims of equal priorities, those that hold fewer devices go first. The zero value
// stands for a decision to which the rule does not apply.
type deviceRule struct {
	state preemption.ClusterState
	nodes map[string]*preemption.Node
}

func deviceRuleOf(g groupRules, e *preemption.Evaluator) deviceRule {
	if !g.own || len(e.Orders) > 0 || e.Compare != nil {
		return deviceRule{}
	}
	r := deviceRule{g.state, make(map[string]*preemption.Node)}
	for _, n := range g.state.Nodes {
		r.nodes[n.Name] = n
	}
	return r
}

// held adds up the devices of the running pods, in eighths. A pod counts with the resource of which it has the most. If its node
// has more than 16 of that, they are shares of eight devices, and count only if the pod has no whole device.
func (r deviceRule) held(pods []*preemption.Pod) (eighths int64) {
	if r.nodes == nil {
		return 0
	}
	for _, p := range running(pods) {
		var whole, shares int64
		for name, amount := range p.Requests {
			all := max(r.nodes[p.NodeName].Allocatable[name], amount)
			if all == claimed.Unlimited {
				all = amount
			}
			switch share := big.NewInt(amount); {
			case !isDevice(name):
			case all <= 16:
				whole = max(whole, 8*amount)
			default:
				shares = max(shares, share.Mul(share, big.NewInt(64)).Div(share, big.NewInt(all)).Int64())
			}
		}
		eighths += cmp.Or(whole, shares)
	}
	return eighths
}

// prefers reports whether the rule surely takes some rivals rather than the chosen pods, which are equal in all criteria before the
// devices. The rule gives way to those that spare pods and nominees, so this is false wherever one of them might have a say.
func (r deviceRule) prefers(rivals, chosen []*preemption.Pod, rivalsStartedLater bool) bool {
	is, was := r.held(rivals), r.held(chosen)
	if r.nodes == nil || is > was || is == was && !rivalsStartedLater || len(running(chosen))+len(running(rivals)) < len(chosen)+len(rivals) {
		return false
	}
	if slices.ContainsFunc(r.state.Pods, func(p *preemption.Pod) bool { return p.NodeName == "" && p.NominatedNode != "" }) {
		return false
	}
	if slices.ContainsFunc(slices.Concat(rivals, chosen), func(p *preemption.Pod) bool { return p.Cost > 0 }) {
		return false
	}
	if is == was && countPinned(r.state.Pods) > 0 { // a spare replica may have gone in the place of a pinned pod, whatever its start
		return false
	}
	isSpecial := func(p *preemption.Pod) bool { return p.Unique || p.Pinned() }
	if !slices.ContainsFunc(r.state.Pods, func(p *preemption.Pod) bool { return p.Owner != preemption.Owner{} || isSpecial(p) }) {
		return true // no pod is more worth sparing than another
	}
	return !slices.ContainsFunc(rivals, func(p *preemption.Pod) bool {
		isTask := strings.HasSuffix(p.Owner.Kind, "Job") || p.Owner.Kind == "Workflow"
		isOwned := func(o *preemption.Pod) bool {
			return o.Namespace == p.Namespace && o.Owner == preemption.Owner{Kind: "Pod", Name: p.Name}
		}
		return !isTask || isSpecial(p) || slices.ContainsFunc(r.state.Pods, isOwned)
	})
}
