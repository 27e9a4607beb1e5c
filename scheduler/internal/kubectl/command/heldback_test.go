package command

import "testing"

func TestAGroupNamesWhatHoldsItsMembersBack(t *testing.T) {
	const question, noSlices = "explain podgroup/train", "does not try it: for member train-0, it claims devices.*ResourceSlices are not in the input"
	devices := claimKinds[0]
	claiming, gated := emptyNodes+devices.class+devices.pods(2), trainPods(1, hasGate, "train-0")
	leaving := allTerminating(trainPods(1, "", "train-0"))
	runCases(t, []commandCase{
		{"a basic group without ResourceSlices", claiming + basicGroup, "", question, ExitNotTried, noSlices},
		{"a gang without ResourceSlices", claiming + gangOfTwo, "", question, ExitNotTried, noSlices},
		{"a member has no node", claiming + gangOfTwo, "", "explain train-0 -o jsonpath={.state}:{.node}:{.fitNodes[0]}", ExitNotTried, "^not-tried::a1"},
		{"it would fit by itself", claiming + gangOfTwo, "", "explain train-0", ExitNotTried, "If it did: it fits on node a1"},
		{"it would fit nowhere", nodeDoc("a1") + basicGroup + trainPods(5, hasGate, "train-0"), "", "explain train-0", ExitNotTried, "If it did: preemption does not help"},
		{"a pod without a group", withoutGroup(claiming), "", "explain train-0 -o jsonpath={.node}", ExitNotTried, "^a1"},
		{"a gated member", emptyNodes + basicGroup + gated, "", "explain train-0 -o jsonpath={.node}", ExitNotTried, "^a1"},
		{"all members are gated", emptyNodes + basicGroup + gated, "", question, ExitNotTried, "try it: for member train-0, it has scheduling gates"},
		{
			"one member is gated", emptyNodes + gangOfTwo + gated + trainPods(1, "", "train-1"), "", question, ExitNotTried,
			"needs 2 pods before it is tried, and there are 1; for member train-0, it has scheduling gates",
		},
		{"the gang is too small as well", emptyNodes + gangOfTwo + gated, "", question, ExitNotTried, "needs 2 pods before it is tried.*scheduling gates"},
		{"its only pod is being deleted", emptyNodes + basicGroup + leaving, "", question, ExitNotTried, "none of its pods waits for a node"},
	})
}
