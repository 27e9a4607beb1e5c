package preemption

import "example.com/preemption/internal/unpublished"

type (
	pluginRules struct{} // has the methods that internal/ownrules calls
	pluginDoor  = unpublished.Door[pluginRules]
)

// A ruleChoice is what internal/ownrules or [Cluster.Schedule] has asked of an evaluator. The zero value leaves the rules to the
// cluster.
type ruleChoice struct{ own, unrevised, avoidsDevices bool }

// modeIn returns the mode of a decision. The cluster's own mode still says how groups, PDBs and nodes are read, and it keeps two
// more rules:
//
//   - kube-scheduler places a pod that fits or waits, and would not clear the nomination of one that it overtakes. See the
//     plugin's TestWaitTakesNoRoomFromALowerNominee.
//   - Pending pods count as no loss. The plugin remembers its victims instead, and its cluster lacks the pending pods that
//     kubectl's has. See kubectl's TestSimulationForgetsAVictimAfterAnHour.
func (e *Evaluator) modeIn(c *Cluster) mode {
	if e.choice.own {
		return c.mode() | ownRules
	}
	return c.mode()
}

// applyChoice completes the rules of an evaluator that has a ruleChoice.
func (r *ruleSet) applyChoice(c *Cluster) {
	if r.choice.unrevised {
		r.revisions &= breaksTies
	}
	if r.mode.follows(staticPodsStay) && !c.follows(staticPodsStay) && len(c.inGroup[lowStaticPods]) > 0 {
		r.narrowEligible(func(_ *Pod, v *Victim, _ *Node) bool { return !v.Pods[0].isStatic() })
		r.ofRunning = unknownVerdict
	}
}
